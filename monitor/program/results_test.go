package program

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

func TestAResultBeginsInANewLine(t *testing.T) {
	const block = "\n\n------------- Consensus Achieved --------------\n"
	for name, end := range map[string]string{"none": "", "LF": "\n", "CRLF": "\r\n", "a space": " "} {
		t.Run(name, func(t *testing.T) {
			page := "127.0.0.1:" + strconv.Itoa(needs.Port(t))
			p := startQuickMonitor(t, "--web", page)
			for file, text := range map[string]string{"results.jsonl": `{"case":2}`, "results.txt": "cluster: 8"} {
				testfile.Write(t, filepath.Join(p.folder, file), text+end)
			}
			p.typed(t, "1")
			p.stdout.await(t, "running")
			defer p.reportOneDeath(t)()
			p.stdout.await(t, wantMenu)

			client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
			answer, err := client.Get("http://" + page + "/api/v1/results")
			if err != nil {
				t.Fatal(err)
			}
			defer answer.Body.Close()
			var list struct{ Results []struct{ Case int } }
			err = json.NewDecoder(answer.Body).Decode(&list)
			if got := list.Results; err != nil || len(got) != 2 || got[0].Case != 2 || got[1].Case != 1 {
				t.Errorf("the results are %v, error %v; want the cases 2 and 1", got, err)
			}
			text, err := os.ReadFile(filepath.Join(p.folder, "results.txt"))
			if want := "cluster: 8" + strings.TrimSuffix(end, "\n") + "\n" + block; !strings.HasPrefix(string(text), want) {
				t.Errorf("results.txt has %q, error %v; want it to begin with %q", text, err, want)
			}
		})
	}
}

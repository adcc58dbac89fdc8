package member_test

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// numberIn returns the number that a pattern's group matches in a file.
func numberIn(t *testing.T, file, pattern string) int {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile(pattern).FindSubmatch(text)
	if match == nil {
		t.Fatalf("%s has no %s", file, pattern)
	}
	number, err := strconv.Atoi(string(match[1]))
	if err != nil {
		t.Fatal(err)
	}
	return number
}

// memberProcess runs the calling test again as a process with one member, and returns the member's name and the
// process ID. In that process it returns no name, once the parent's test has ended.
func memberProcess(t *testing.T) (name string, pid int) {
	t.Helper()
	const child = "TEST_MEMBER_PROCESS"
	if os.Getenv(child) != "" {
		fmt.Println(join(t, member.Config{Name: "127.0.0.1:0"}).Name())
		if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
			t.Error(err)
		}
		return "", 0
	}
	process := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	process.Env = append(os.Environ(), child+"=on", "GOGC=100", "GOMEMLIMIT=off")
	in, err := process.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := process.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(in.Close(), process.Wait()); err != nil {
			t.Errorf("the member's process: %v", err)
		}
	})
	if name, err = bufio.NewReader(out).ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(name), process.Process.Pid
}

// Even without GOMEMLIMIT, the member must leave half of the manifests' memory limit to its program.
func TestOversizedCallsFitInThePod(t *testing.T) {
	needs.Seconds(t)
	name, pid := memberProcess(t)
	if name == "" {
		return
	}
	var body bytes.Buffer
	z := gzip.NewWriter(&body)
	_, err := z.Write(xmlrpc.AppendCall(nil, "acceptSyn", xmlrpc.StringValue(strings.Repeat("x", xmlrpc.DefaultMaxBody))))
	if err := errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	var calls sync.WaitGroup
	for range 40 {
		calls.Go(func() {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+name, bytes.NewReader(body.Bytes()))
			if err != nil {
				t.Error(err)
				return
			}
			r.Header = http.Header{"Content-Type": {"text/xml"}, "Content-Encoding": {"gzip"}}
			answer, err := new(http.Transport).RoundTrip(r)
			if err != nil {
				t.Error(err)
				return
			}
			defer answer.Body.Close()
			if answer.StatusCode != http.StatusRequestEntityTooLarge {
				t.Errorf("status %s, want 413", answer.Status)
			}
		})
	}
	calls.Wait()
	limit := numberIn(t, "../../deploy/kubernetes/node.yaml", `limits: \{memory: (\d+)Mi`)
	if peak := numberIn(t, fmt.Sprintf("/proc/%d/status", pid), `VmHWM:\s*(\d+) kB`) >> 10; peak > limit/2 {
		t.Errorf("the process has used %d MiB, want at most half of %d", peak, limit)
	}
}

package server

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/viewer"
)

// recorded runs a script in virtual time, and returns the run's folder.
func recorded(t *testing.T, script string) string {
	t.Helper()
	o := simtest.Options(t, 3)
	o.Protocol = "rr"
	return simtest.Run(t, o, "test.txt", script).Folder
}

const shortScript = "cluster 4 rr\nawait joined\nkill node4\nawait dead node4\nexpect dead node4\n"

func unpack(t *testing.T, text string) string {
	t.Helper()
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
	if err != nil {
		t.Fatal(err)
	}
	all, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(all)
}

// writeRun writes the story of a run.
func writeRun(ctx context.Context, w io.Writer, folder string) error {
	story, err := replay.OpenStory(folder)
	if err != nil {
		return err
	}
	return story.Write(ctx, w)
}

var element = regexp.MustCompile(`(?s)<script type="application/x-ndjson" id="record1">(.*?)</script>`)

func TestExportedPageHoldsTheWholeRun(t *testing.T) {
	folder := recorded(t, shortScript)
	path, err := Export(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	page := testfile.Read(t, path)
	found := element.FindSubmatch(page)
	if found == nil {
		t.Fatalf("no record in %s", path)
	}
	var stream bytes.Buffer
	if err := writeRun(t.Context(), &stream, folder); err != nil {
		t.Fatal(err)
	}
	if unpack(t, string(found[1])) != stream.String() {
		t.Error("the page's record is not the run's stream")
	}
	if first, _, _ := strings.Cut(stream.String(), "\n"); !strings.Contains(first, `"k":"run"`) {
		t.Errorf("the stream begins with %s", first)
	}
	last := regexp.MustCompile(`"k":"end-of-run","verdict":"pass","measures":.*"observers wrong, %".*\n$`)
	if !last.MatchString(stream.String()) {
		t.Errorf("the stream ends with %s", stream.String()[stream.Len()-100:])
	}
	for _, outside := range []string{` src="`, `<link rel="stylesheet"`, `@import`} {
		if strings.Contains(string(page), outside) {
			t.Errorf("the page has %s", outside)
		}
	}
}

// TestExportOfAnOlderRun exports a run that was recorded by an older version.
func TestExportOfAnOlderRun(t *testing.T) {
	folder := filepath.Join(testfile.Unzip(t, "../../replay/testdata/feff13d.zip"), "feff13d", "single-rr-8")
	path, err := Export(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	page := testfile.Read(t, path)
	stream := unpack(t, string(element.FindSubmatch(page)[1]))
	for _, want := range []string{
		`"k":"act","what":"kill","nodes":[7]`, `"k":"verdict","node":7,"failed":true`, `"k":"case","n":1,"what":"end"`,
		`"k":"end-of-run","verdict":"pass"`,
	} {
		if strings.Count(stream, want) != 1 {
			t.Errorf("the page's stream has %s %d times, want once", want, strings.Count(stream, want))
		}
	}
}

// TestSelfContainedPage checks that a page contains its assets, and that texts like </script> in them
// do no harm. Another test opens such a page in a browser.
func TestSelfContainedPage(t *testing.T) {
	assets := fstest.MapFS{
		"index.html": {Data: []byte(`<html><head>
<link rel="stylesheet" href="style.css">
<link rel="stylesheet" href="picture.css">
<link rel="stylesheet" href="course.css">
<script type="application/json" id="config">{}</script>
<script type="module" src="app.js"></script>
</head><body></body></html>`)},
		"app.js":      {Data: []byte("import { text } from './b.js';\ndocument.title = text + '$1';\n")},
		"b.js":        {Data: []byte("export const text = '</script><b>';\n")},
		"course.css":  {},
		"picture.css": {},
		"style.css":   {Data: []byte(`p { color: var(--c) }`)},
	}
	page, err := selfContained(assets, [][]byte{[]byte("one\n"), []byte("two\n")}, []string{"<a>", "b"})
	if err != nil {
		t.Fatal(err)
	}
	text := string(page)
	for _, want := range []string{"--c", `id="record2"`, `"name":"\u003ca\u003e"`, `"gzip":true`, `import 'app.js';`} {
		if !strings.Contains(text, want) {
			t.Errorf("no %s in %s", want, text)
		}
	}
	nonce := regexp.MustCompile(`script-src 'nonce-(\w{20,})'`).FindStringSubmatch(text)
	if nonce == nil || strings.Count(text, `nonce="`+nonce[1]+`"`) != 5 {
		t.Error("want the policy's number at the styles, the import map and the script")
	}
	var modules struct{ Imports map[string]string }
	found := regexp.MustCompile(`<script type="importmap"[^>]*>(.*?)</script>`).FindStringSubmatch(text)
	if found == nil || json.Unmarshal([]byte(found[1]), &modules) != nil {
		t.Fatalf("no import map in %s", text)
	}
	for name, want := range map[string]string{
		"app.js": "import { text } from 'b.js';\ndocument.title = text + '$1';\n", "b.js": string(assets["b.js"].Data),
	} {
		_, encoded, _ := strings.Cut(modules.Imports[name], ";base64,")
		if got, err := base64.StdEncoding.DecodeString(encoded); err != nil || string(got) != want {
			t.Errorf("%s is %q, %v; want %q", name, got, err, want)
		}
	}
	if got := unpack(t, element.FindStringSubmatch(text)[1]); got != "one\n" {
		t.Errorf("record 1 is %q", got)
	}
	assets["index.html"].Data = []byte(`<script type="application/json" id="config">{}</script>`)
	if _, err := selfContained(assets, nil, nil); err == nil || !strings.Contains(err.Error(), "index.html has 0 places") {
		t.Errorf("an index.html that loads no style: %v", err)
	}
}

func TestOpenServesPageAndStreams(t *testing.T) {
	first, second := recorded(t, shortScript), recorded(t, "cluster 5 rr\nawait joined\nexpect alive node1\n")
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended, addresses := make(chan error, 1), make(chan string, 1)
	go func() { ended <- Open(ctx, []string{first, second}, func(a string) { addresses <- a }) }()
	address := <-addresses
	page := get(t, address+"/")
	for _, want := range []string{`"ndjson":"runs/1.ndjson"`, `"ndjson":"runs/2.ndjson"`, filepath.Base(first)} {
		if !strings.Contains(page, want) {
			t.Errorf("no %s in the page", want)
		}
	}
	var stream bytes.Buffer
	if err := writeRun(ctx, &stream, second); err != nil {
		t.Fatal(err)
	}
	if got := get(t, address+"/runs/2.ndjson"); got != stream.String() {
		t.Error("the second stream is not that of the second run")
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if err := Open(t.Context(), []string{t.TempDir()}, nil); err == nil || !strings.Contains(err.Error(), "no records") {
		t.Errorf("a folder without records: %v", err)
	}
}

func get(t *testing.T, address string) string {
	t.Helper()
	answer, err := http.Get(address)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v: %s", address, answer.Status, err, text)
	}
	if p := answer.Header.Get("Content-Security-Policy"); p != viewer.Policy {
		t.Errorf("%s: policy %q", address, p)
	}
	return string(text)
}

// TestDamagedRecord opens a run with a damaged record and without a story. The page must show the
// events before the damage, and say where they end.
func TestDamagedRecord(t *testing.T) {
	folder := recorded(t, shortScript)
	if err := os.Remove(filepath.Join(folder, replay.StoryFile)); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(folder, "records", "node2-1.rec")
	record := testfile.Read(t, path)
	record[len(record)/2] ^= 0x40
	testfile.Write(t, path, record)
	if _, err := Export(t.Context(), folder); err == nil || !strings.Contains(err.Error(), "node2-1.rec") {
		t.Errorf("error %v: want one that names the record", err)
	}
	var stream bytes.Buffer
	if err := writeRun(t.Context(), &stream, folder); err == nil {
		t.Error("no error")
	}
	lines := strings.Split(strings.TrimSpace(stream.String()), "\n")
	var last struct{ K, Who, Text string }
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &last); err != nil {
		t.Fatal(err)
	}
	if len(lines) < 50 || last.K != "log" || !strings.Contains(last.Text, "node2-1.rec") {
		t.Errorf("%d lines, the last one is %+v", len(lines), last)
	}
}

func TestOnlyHere(t *testing.T) {
	h := onlyHere("127.0.0.1:7", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	for _, c := range []struct {
		host, origin string
		want         int
	}{
		{"127.0.0.1:7", "", http.StatusNoContent},
		{"localhost:7", "", http.StatusNoContent},
		{"127.0.0.1:7", "http://127.0.0.1:7", http.StatusNoContent},
		{"127.0.0.1:8", "", http.StatusMisdirectedRequest},
		{"evil.example:7", "", http.StatusMisdirectedRequest},
		{"", "", http.StatusMisdirectedRequest},
		{"127.0.0.1:7", "http://evil.example", http.StatusForbidden},
		{"127.0.0.1:7", "https://127.0.0.1:7", http.StatusForbidden},
		{"127.0.0.1:7", "http://localhost:7", http.StatusForbidden},
		{"127.0.0.1:7", "null", http.StatusForbidden},
	} {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.Host = c.host
		if c.origin != "" {
			r.Header.Set("Origin", c.origin)
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("host %q, origin %q: %d, want %d", c.host, c.origin, w.Code, c.want)
		}
	}
}

func TestOpenSaysWhatItTakes(t *testing.T) {
	for name, want := range map[string]string{"results.txt": "want a run's folder", "x.rec": "damaged recording"} {
		file := filepath.Join(t.TempDir(), name)
		testfile.Write(t, file, "------------- Consensus Achieved --------------\n")
		err := Open(t.Context(), []string{file}, func(string) { t.Fatalf("%s is shown", name) })
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
}

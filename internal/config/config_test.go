package config

import (
	"bytes"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

type nodeFlags struct {
	Config    string        `help:"JSON file." type:"path"`
	Host      string        `help:"Ignored."`
	Port      int           `help:"Port." default:"5000"`
	SeedHost  string        `help:"Seed." default:"node1"`
	SeedPort  int           `help:"Port of the seed." default:"5000"`
	Heartbeat time.Duration `help:"Interval." default:"1s"`
	Align     bool          `help:"Line up." default:"true" negatable:""`
}

func parse(t *testing.T, args ...string) (nodeFlags, string, int, bool) {
	t.Helper()
	var flags nodeFlags
	var out, errs bytes.Buffer
	code, done := Parse(&flags, "gossipnode", "A node.", args, &out, &errs)
	return flags, out.String() + errs.String(), code, done
}

func writeFile(t *testing.T, text string) string {
	t.Helper()
	return testfile.Temp(t, "config.json", text)
}

func TestPrecedence(t *testing.T) {
	path := writeFile(t, `{"host":"localhost","port":5001,"seed_host":"file","seed_port":5002,"heartbeat":"100ms","align":false}`)
	t.Setenv("GOSSIP_SEED_HOST", "environment")
	t.Setenv("GOSSIP_PORT", "6000")
	got, text, code, done := parse(t, "--config", path, "--port", "7000")
	if code != ExitOK || done {
		t.Fatalf("Parse = %d, %t: %s", code, done, text)
	}
	want := nodeFlags{Config: path, Port: 7000, SeedHost: "environment", SeedPort: 5002, Heartbeat: 100 * time.Millisecond}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}

// TestServiceLinksAreNoSettings sets the variables that Kubernetes sets for services called gossip
// and gossip-seed, and docker for a link called gossip.
func TestServiceLinksAreNoSettings(t *testing.T) {
	for name, value := range map[string]string{
		"GOSSIP_PORT": "tcp://10.0.0.1:5000", "GOSSIP_SEED_PORT": "udp://10.0.0.2:5001",
		"GOSSIP_SERVICE_HOST": "10.0.0.1", "GOSSIP_SERVICE_PORT": "5000", "GOSSIP_SERVICE_PORT_HTTP": "5000",
		"GOSSIP_PORT_5000_TCP": "tcp://10.0.0.1:5000", "GOSSIP_PORT_5000_TCP_PROTO": "tcp",
		"GOSSIP_PORT_5000_TCP_PORT": "5000", "GOSSIP_PORT_5000_TCP_ADDR": "10.0.0.1", "GOSSIP_NAME": "/node1/gossip",
	} {
		t.Setenv(name, value)
	}
	got, text, _, done := parse(t, "--config", writeFile(t, `{"seed_port":5002}`))
	if done || got.Port != 5000 || got.SeedPort != 5002 {
		t.Errorf("port %d and port of the seed %d, want the default 5000 and the file's 5002: %s", got.Port, got.SeedPort, text)
	}
	for _, value := range []string{"abc", "10.0.0.1:5000", "http://10.0.0.1:5000"} {
		t.Setenv("GOSSIP_PORT", value)
		if _, text, code, done := parse(t); !done || code != ExitWrongUse || !strings.Contains(text, value) {
			t.Errorf("GOSSIP_PORT=%s: exit %d, %q", value, code, text)
		}
	}
}

func TestConfigPathFromEnvironment(t *testing.T) {
	t.Setenv("GOSSIP_CONFIG", writeFile(t, `{"port":5009}`))
	got, text, _, done := parse(t)
	if done || got.Port != 5009 {
		t.Errorf("port %d, want 5009 from the file: %s", got.Port, text)
	}
}

func TestOriginalFiles(t *testing.T) {
	for name, want := range map[string]int{"config1": 5000, "config2": 5000, "monitor": 8000, "provider": 9000} {
		got, text, code, done := parse(t, "--config", filepath.Join("..", "..", "config_files", name+".json"))
		if done || code != ExitOK || got.Port != want || got.Host != "" {
			t.Errorf("%s: code %d, port %d (want %d), host %q (want none): %s", name, code, got.Port, want, got.Host, text)
		}
	}
}

func TestHelp(t *testing.T) {
	_, text, code, done := parse(t, "--help", "--port", "7")
	if code != ExitOK || !done || !strings.Contains(text, "--seed-host") || !strings.Contains(text, "$GOSSIP_SEED_HOST") {
		t.Errorf("--help: %d, %t: %s", code, done, text)
	}
}

func TestWrongUse(t *testing.T) {
	for _, c := range []struct {
		file string // "-" for none
		env  string
		args []string
		want []string // FILE stands for the file's path
	}{
		{file: "-", args: []string{"--prot", "7"}, want: []string{"--prot", "--port", "see gossipnode --help"}},
		{file: "-", args: []string{"--port", "0"}, want: []string{"--port: 0 is no port, want 1 to 65535"}},
		{file: "-", args: []string{"--port", "abc"}, want: []string{"--port", "abc"}},
		{file: "-", env: "65536", want: []string{"GOSSIP_PORT: 65536 is no port"}},
		{file: "-", env: "x", want: []string{"GOSSIP_PORT"}},
		{file: "-", args: []string{"--config", "/nowhere/at/all.json"}, want: []string{"all.json", needs.NoFolder()}},
		{file: `{"port":70000}`, want: []string{`FILE: field "port": 70000 is no port, want 1 to 65535`}},
		{file: `{"seed_port":-1}`, want: []string{`FILE: field "seed_port": -1 is no port`}},
		{file: ``, want: []string{"FILE is empty"}},
		{file: " \n", want: []string{"FILE is empty"}},
		{file: "{\n\"port\": 5000,\n", want: []string{"FILE: line 2, column 14: not JSON"}},
		{file: "{\n\"port\": 5000,\n]}", want: []string{"FILE: line 3, column 1: not JSON"}},
		{file: "{\"port\": 1}\n{}", want: []string{"FILE: line 2, column 1: not JSON"}},
		{file: "{\n\t// the first node\n}", want: []string{"FILE: line 2, column 2: not JSON"}},
		{file: `{"port": 1 /* of the first node */}`, want: []string{"line 1, column 12: not JSON"}},
		{file: "{\"port\": 1}\n# end", want: []string{"line 2, column 1: not JSON"}},
		{file: "{\"host\": \"Köln\", \n}", want: []string{"FILE: line 2, column 1: not JSON"}},
		{file: "{“port”: 1}", want: []string{"line 1, column 2: not JSON: invalid character '“'"}},
		{file: "{'port': 1}", want: []string{"line 1, column 2: not JSON"}},
		{file: "{\u00a0\"port\": 1}", want: []string{"line 1, column 2: not JSON: invalid character '\\u00a0'"}},
		{file: `{"seed_host": "C:\Users"}`, want: []string{"not JSON"}},
		{file: `{"seed_host": "C:\temp"}`, want: []string{`field "seed_host": `, `write \\ for each backslash`}},
		{file: "{\"seed_host\": \"K\xf6ln\"}", want: []string{"line 1, column 17: the byte 0xF6 is not UTF-8"}},
		{file: "port: 5000", want: []string{"FILE: line 1, column 1: not JSON"}},
		{file: `[1]`, want: []string{"FILE: holds an array, want a JSON object"}},
		{file: `{"port":"50x"}`, want: []string{`FILE: field "port": the text "50x", want a whole number`}},
		{file: `{"port":"70000"}`, want: []string{`FILE: field "port": 70000 is no port`}},
		{file: `{"port":1.5}`, want: []string{`FILE: field "port": the number 1.5, want a whole number`}},
		{file: `{"port":1e999}`, want: []string{`field "port"`, "out of range"}},
		{file: `{"port":null}`, want: []string{`field "port": null, want a whole number`}},
		{file: `{"port":[5000]}`, want: []string{`field "port": an array, want a whole number`}},
		{file: `{"seed_host":5}`, want: []string{`field "seed_host": the number 5, want a text`}},
		{file: `{"heartbeat":3}`, want: []string{`field "heartbeat": the number 3 has no unit: write "3s"`}},
		{file: `{"heartbeat":"soon"}`, want: []string{`field "heartbeat": the text "soon", want a duration text`}},
		{file: `{"align":"no"}`, want: []string{`field "align": the text "no", want true or false`}},
	} {
		t.Run(c.file+c.env+strings.Join(c.args, " "), func(t *testing.T) {
			args, path := c.args, ""
			if c.file != "-" {
				path = writeFile(t, c.file)
				args = append(args, "--config", path)
			}
			if c.env != "" {
				t.Setenv("GOSSIP_PORT", c.env)
			}
			_, text, code, done := parse(t, args...)
			if code != ExitWrongUse || !done {
				t.Errorf("Parse = %d, %t, want %d, true", code, done, ExitWrongUse)
			}
			if strings.Count(text, "\n") != 1 || !strings.HasPrefix(text, "gossipnode: ") {
				t.Errorf("want one line from gossipnode, got %q", text)
			}
			for _, w := range c.want {
				if w = strings.ReplaceAll(w, "FILE", path); !strings.Contains(text, w) {
					t.Errorf("%q\nlacks %q", text, w)
				}
			}
		})
	}
}

// Config files are read in the encodings in which editors save them.
func TestEncodings(t *testing.T) {
	const text = "{\r\n\"host\": \"Köln\",\r\n\"port\": 5001\r\n}\r\n"
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"UTF-8": text, "UTF-8 with a mark": "\ufeff" + text, "UTF-16": utf16} {
		if got, said, _, done := parse(t, "--config", writeFile(t, text)); done || got.Port != 5001 {
			t.Errorf("%s: port %d, want 5001: %s", name, got.Port, said)
		}
	}
}

func TestWholeNumbersAsJSONWritesThem(t *testing.T) {
	got, text, _, done := parse(t, "--config", writeFile(t, "\xef\xbb\xbf{\"port\":5e3,\"seed_port\":6000.0}"))
	if done || got.Port != 5000 || got.SeedPort != 6000 {
		t.Errorf("ports %d and %d, want 5000 and 6000: %s", got.Port, got.SeedPort, text)
	}
}

// The original reads three fields with Python's json, and never looks at the others.
func TestFilesThatTheOriginalReads(t *testing.T) {
	for fields, warning := range map[string]string{
		`"seed_port":"5001"`:                      "",
		`"seed_port":" 5001 "`:                    "",
		`"seed_port":5001,"host":null`:            "",
		`"seed_port":5001,"comment":"lab 3"`:      `unknown field "comment" is ignored`,
		`"seed_port":5001,"notes":{"a":[1,"\n"]}`: `unknown field "notes" is ignored`,
		`"seed_port":5001,"seedhost":"x"`:         `unknown field "seedhost" is ignored, did you mean "seed_host"?`,
		`"seed_port":5001,"Port":1`:               `unknown field "Port" is ignored, did you mean "port"?`,
		`"seed_port":null,"seed_port":5001`:       `field "seed_port" is there twice, and only its last value counts`,
	} {
		path := writeFile(t, "{"+fields+"}")
		if warning != "" {
			warning = "gossipnode: warning: config file " + path + ": " + warning + "\n"
		}
		got, said, _, done := parse(t, "--config", path)
		if done || got.SeedPort != 5001 || got.Port != 5000 || said != warning {
			t.Errorf("%s: %+v and %q, want the seed's port 5001 and %q", fields, got, said, warning)
		}
	}
}

// A field is written as its flag is, whatever Go type has the value.
func TestWordsAndOptionalNumbers(t *testing.T) {
	var got struct {
		Config    string
		LogLevel  slog.Level
		Seed      *uint64
		Threshold *float64
	}
	var said strings.Builder
	args := []string{"--config", writeFile(t, `{"log_level":"debug","seed":7,"threshold":2.5}`)}
	_, done := Parse(&got, "x", "", args, &said, &said)
	if done || got.LogLevel != slog.LevelDebug || *got.Seed != 7 || *got.Threshold != 2.5 {
		t.Errorf("%+v: %s", got, &said)
	}
}

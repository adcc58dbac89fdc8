package config

import (
	"bytes"
	"log/slog"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"
)

// everyKind has a flag of each kind that the commands have.
type everyKind struct {
	Port      int   `default:"5000"`
	Limit     int64 `default:"7"`
	Seed      *uint64
	Start     *int64
	Fail      *time.Duration
	Heartbeat time.Duration `default:"1s"`
	Align     bool          `default:"true" negatable:""`
	Quiet     bool          `short:"q"`
	Profile   string        `enum:"original,lan" default:"original"`
	LogLevel  slog.Level    `default:"warn"`
	Label     map[string]string
	Config    string `type:"path"`
	Command   string
}

func parseEvery(args ...string) (flags everyKind, said string, ok bool) {
	var out bytes.Buffer
	_, done := Parse(&flags, "x", "", args, &out, &out)
	return flags, out.String(), !done
}

// An empty variable counts as not set: the config file and the default come next.
func TestEmptyVariablesAreNotSet(t *testing.T) {
	want, said, ok := parseEvery()
	if !ok || want.Port != 5000 || !want.Align {
		t.Fatalf("%+v: %s", want, said)
	}
	for field := range reflect.TypeFor[everyKind]().Fields() {
		name := field.Name
		env := map[string]string{"LogLevel": "GOSSIP_LOG_LEVEL"}[name]
		if env == "" {
			env = "GOSSIP_" + strings.ToUpper(name)
		}
		for _, empty := range []string{"", " ", `""`} {
			t.Setenv(env, empty)
			if got, said, ok := parseEvery(); !ok || !reflect.DeepEqual(got, want) {
				t.Errorf("%s=%s: %+v: %s", env, empty, got, said)
			}
		}
	}
	t.Setenv("GOSSIP_LIMIT", "")
	if got, said, _ := parseEvery("--config", writeFile(t, `{"limit": 9}`)); got.Limit != 9 {
		t.Errorf("with an empty variable, limit %d, want the file's 9: %s", got.Limit, said)
	}
	t.Setenv("GOSSIP_LIMIT", "")
	if _, said, _ := parseEvery("--help-all"); !strings.Contains(said, "$GOSSIP_LIMIT") {
		t.Errorf("the help does not name an empty variable: %s", said)
	}
}

func TestValuesAsPeopleWriteThem(t *testing.T) {
	t.Setenv("GOSSIP_SEED", `"7"`) // as docker run --env-file reads SEED="7"
	const command = `"/opt/my tool" "$VERDICT_TEXT"`
	t.Setenv("GOSSIP_COMMAND", command)
	got, said, ok := parseEvery("--port", " 08001 ", "--heartbeat", "1.5 s", "--log-level", "WARNING", "--start", "-5", "--profile", "LAN")
	if !ok || got.Profile != "lan" || got.Port != 8001 || got.Heartbeat != 1500*time.Millisecond || *got.Start != -5 || *got.Seed != 7 {
		t.Errorf("%+v: %s", got, said)
	}
	if got.Command != command {
		t.Errorf("the command is %s, want %s", got.Command, command)
	}
	if got, said, ok := parseEvery("--limit", "0x10"); !ok || got.Limit != 16 {
		t.Errorf("0x10 is %d: %s", got.Limit, said)
	}
}

func TestMistakesAreNamed(t *testing.T) {
	for args, want := range map[string]string{
		"-port 5001":         "unknown flag -port, did you mean --port?",
		"–port 5001":         "unknown flag –port, did you mean --port?",
		"/port 5001":         "unknown flag /port, did you mean --port?",
		"port 5001":          "unknown flag port, did you mean --port?",
		"--Port=5001":        "unknown flag --Port, did you mean --port?",
		"--log_level warn":   "unknown flag --log_level, did you mean --log-level?",
		"-q --no-alin":       "unknown flag --no-alin, did you mean --no-align?",
		"--config port":      "port: " + syscall.ENOENT.Error(),
		"--port -5":          "--port: -5 is no port, want 1 to 65535",
		"--port 5,000":       `"5,000", want a whole number: write 5000`,
		"--port 5.000":       "write 5000",
		"--port :5000":       "write 5000",
		"--port “5000”":      "write 5000",
		"--port 1.5":         `"1.5", want a whole number (`,
		"--seed -7":          `"-7", want a whole number, 0 or more (`,
		"--heartbeat 3":      `"3" has no unit: write 3s for seconds or 3ms`,
		"--fail soon":        `"soon", want a duration such as 3s or 200ms`,
		"--log-level loud":   `"loud", want debug, info, warn or error`,
		"--heartbeat":        "--heartbeat: the value is missing",
		"--align no":         "unexpected argument no",
		"--profile original": "",
	} {
		_, said, ok := parseEvery(strings.Fields(args)...)
		if ok != (want == "") || !strings.Contains(said, want) || strings.Count(said, "\n") > 1 {
			t.Errorf("%s: %q, want %q", args, said, want)
		}
	}
}

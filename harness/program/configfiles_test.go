//go:build !light

package program

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/command"
	"gossiprpc/internal/config"
	"gossiprpc/internal/needs"
)

// edited runs a command line beside config_files with one or two files.
func edited(t *testing.T, line, monitor, provider string) result {
	t.Helper()
	t.Chdir(t.TempDir())
	err := errors.Join(os.Mkdir("config_files", 0o700),
		os.WriteFile("config_files/monitor.json", []byte(monitor), 0o600))
	if provider != "" {
		err = errors.Join(err, os.WriteFile("config_files/provider.json", []byte(provider), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	return tryHere(t, strings.Fields(line)...)
}

func TestIntervalsOfConfigFiles(t *testing.T) {
	open, own := script(t, "4 rr"), script(t, "4 rr fail=7s")
	const holds = "fail=30s in config_files/monitor.json applies to the whole cluster"
	for _, c := range []struct{ line, variable, provider, want, said string }{
		{"scenario " + open, "", "", "Fail:30s", holds},
		{"lab --speed=2", "", `{"fail":"30s"}`, "Fail:15s", holds},
		{"measure --repeat=1 " + open, "", "", "Fail:30s", holds},
		{"compare brr --nodes=4 --repeat=1 --conditions=pause", "", "", "Fail:30s", holds},
		{"scenario " + open, "", `{"profile":"lan"}`, "Gossip:200ms Fail:30s", holds},
		{"scenario " + open, "", `{"fail":"20s"}`, "Fail:30s", "fail=20s in config_files/provider.json: it has no"},
		{"scenario " + open, "9s", "", "Fail:9s", "FAIL=9s overrides it"},
		{"scenario --fail=8s " + open, "9s", "", "Fail:8s", "--fail=8s overrides it"},
		{"scenario --profile=lan " + open, "", "", "Fail:2s", "--profile=lan overrides it"},
		{"scenario " + own, "", "", "Fail:7s", "monitor.json: it has no effect, because the script's"},
		{"measure --repeat=1 " + own, "", "", "Fail:7s", "monitor.json: it has no effect, because the script's"},
	} {
		t.Setenv("FAIL", c.variable)
		r := edited(t, c.line+" --backend=local", "\ufeff{\"fail\":\"30s\"}\r\n", c.provider)
		if !strings.Contains(fmt.Sprint(r.clusters), c.want) || !strings.Contains(r.out, c.said) {
			t.Errorf("%+v: %v\n%s%s", c, r.err, r.out, r.clusters)
		}
	}
}

func TestBrokenConfigFiles(t *testing.T) {
	for _, text := range []string{"no JSON", " ", `{"fail":30}`, `{"fail":"1s"}`, `{"profile":"wan"}`} {
		for _, line := range []string{"scenario single --backend=docker", "demo --backend=sim"} {
			r := edited(t, line, "{}", text)
			if !wrongUse(r.err) || !strings.Contains(r.err.Error(), "config_files/provider.json") || r.out != "" {
				t.Errorf("%s with %s: %v, want a refusal that names the file\n%s", line, text, r.err, r.out)
			}
		}
	}
}

func TestEditsAreObeyedOrNamed(t *testing.T) {
	needs.Seconds(t)
	const text = `{"host":"localhost","port":8001,"log_level":"debug","web":":8080","key":"secret","fial":"30s"}`
	for backend, obeyed := range map[string]string{"local": "log_level web", "docker": "log_level", "sim": ""} {
		r := edited(t, "scenario --backend="+backend+" "+script(t, "4 rr"), text, `{"port":"9000.0"}`)
		for field := range strings.FieldsSeq("port log_level web key fial") {
			pair := regexp.MustCompile(`"` + field + `":[^,}]+`).FindString(text)
			passed := strings.Contains(fmt.Sprint(r.clusters), pair)
			named := strings.Contains(r.out, "note: "+field+" in config_files/monitor.json")
			if passed != strings.Contains(obeyed, field) || named == passed {
				t.Errorf("%s, %s: passed %t, named %t\n%s", backend, field, passed, named, r.out)
			}
		}
		if regexp.MustCompile("secret|host in|provider.json").MatchString(r.out) ||
			!strings.Contains(r.out, "mean fail?") {
			t.Errorf("%s: want no value, no field that is as shipped, and a hint:\n%s", backend, r.out)
		}
	}
}

func TestShippedFilesServeOutsideACheckout(t *testing.T) {
	const want = `config1.json:{"port":5000,"seed_host":"node2","seed_port":5000}`
	for _, backend := range []string{"local", "docker"} {
		if got := oneCluster(t, "lab --backend="+backend); !strings.Contains(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// A run must accept the intervals that a program accepts, and give the same reason for a value of the wrong type.
func TestHarnessReadsFilesLikeThePrograms(t *testing.T) {
	for _, field := range []string{
		`"profile":"LAN"`, `"profile":" lan "`, `"profile":1`, `"fail":"30 s"`, `"fail":30`, `"fail":"30"`,
		`"gossip":null`, `"heartbeat":["1s"]`,
	} {
		r := edited(t, "scenario --backend=local "+script(t, "4 rr"), "{"+field+"}", "")
		var flags struct {
			Config string
			command.Intervals
		}
		var said strings.Builder
		_, refused := config.Parse(&flags, "monitor", "", []string{"--config=config_files/monitor.json"}, &said, &said,
			config.IntervalVars(protocol.DefaultTiming(), protocol.LANTiming()))
		timing, _ := protocol.ProfileTiming(flags.Profile)
		want := fmt.Sprintf("%+v", timing.With(flags.Heartbeat, flags.Gossip, flags.Fail))
		if refused && !strings.Contains(said.String(), fmt.Sprint(r.err)) {
			t.Errorf("%s: %v, want the reason of %s", field, r.err, &said)
		} else if !refused && !strings.Contains(fmt.Sprint(r.clusters), want) {
			t.Errorf("%s: %v, %s; want %s", field, r.err, r.clusters, want)
		}
	}
}

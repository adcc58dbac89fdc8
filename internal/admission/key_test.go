package admission

import (
	"encoding/hex"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"gossiprpc/internal/machine"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// Processes of different versions must derive the same from a key. The expected values were computed
// with Python's hmac and base64.
func TestTheFormOfKeysStays(t *testing.T) {
	k := key([]byte("0123456789abcdef0123456789abcdef"))
	if got := k.text(); got != "gossipkey-gaytemzugu3doobzmfrggzdfmyydcmrtgq2tmnzyhfqwey3emvtp6gii" {
		t.Errorf("the text is %s", got)
	}
	authority, err := k.authority()
	if err != nil {
		t.Fatal(err)
	}
	seed := hex.EncodeToString(authority.PrivateKey.(interface{ Seed() []byte }).Seed())
	if seed != "1abe70f02a3dda050fb69b6a4c484c27aca5d5bd11a87abb564ff85d735c7fc4" {
		t.Errorf("the authority's seed is %s", seed)
	}
}

func TestTypingErrorsAreFound(t *testing.T) {
	text := key([]byte("0123456789abcdef0123456789abcdef")).text()
	for i := range len(text) {
		for _, typed := range append(strings.Split("abcdefghijklmnopqrstuvwxyz0123456789é", ""), "", "aa") {
			wrong := text[:i] + typed + text[i+1:]
			if _, err := parseKeys([]byte(wrong)); err == nil && wrong != text {
				t.Errorf("%s is accepted", wrong)
			}
		}
	}
}

func TestKeysAsPeopleSaveThem(t *testing.T) {
	want := []key{{1}, {2}}
	a, b := want[0].text(), want[1].text()
	for name, text := range map[string]string{
		"lines":      a + "\n" + b + "\n",
		"glued":      a + b + "\n",
		"comma":      a + ", " + b,
		"Notepad":    "\ufeff" + a + "\r\n\r\n" + b,
		"PowerShell": "\xff\xfe" + strings.Join(strings.Split(a+"\r\n"+b, ""), "\x00") + "\x00",
		"quotes":     `"` + a + `" “` + b + "”\u00a0",
		"comments":   "# since May\n" + a + " # new\n" + b,
		"capitals":   strings.ToUpper(a + " " + b),
	} {
		if got, err := parseKeys([]byte(text)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}

func writeKeys(t *testing.T, file string, keys ...string) string {
	t.Helper()
	testfile.Write(t, file, strings.Join(keys, "\n"))
	return file
}

func TestBadKeys(t *testing.T) {
	good, dir := NewKey(), t.TempDir()
	empty := writeKeys(t, filepath.Join(dir, "empty"))
	for want, s := range map[string]Settings{
		"could be guessed. Make one with gossiprpc key":  {Secret: "swordfish"},
		"GOSSIP_KEY: the key has 40 characters, want 66": {Secret: good[:40]},
		"key 2 has a typing error":                       {Secret: good + "," + good[:keyLength-1] + "0"},
		"holds 3 keys":                                   {Secret: strings.Repeat(good+" ", 3)},
		"GOSSIP_KEY: holds no key":                       {Secret: " "},
		"empty: holds no key":                            {KeyFile: empty, Secret: good},
		"--key-file: open":                               {KeyFile: filepath.Join(dir, "missing")},
		"want a regular file":                            {KeyFile: dir},
		"want the name of a file":                        {KeyFile: good},
		"key belongs in GOSSIP_KEY":                      {Key: good},
		"GOSSIP_KEY together with --tls-cert":            {Secret: good, Cert: "a.pem"},
		"--key-file k together with --tls-cert":          {KeyFile: "k", Cert: "a.pem"},
	} {
		_, err := New(s, slog.New(slog.DiscardHandler))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		} else if strings.Contains(err.Error(), good[:20]) || strings.Contains(err.Error(), "swordfish") {
			t.Errorf("the error has the key: %v", err)
		}
	}
}

func TestAReadableKeyFileGetsAWarning(t *testing.T) {
	file := writeKeys(t, filepath.Join(t.TempDir(), "the key"), NewKey())
	for mode, want := range map[os.FileMode]bool{0o600: false, 0o440: false, 0o640: true, 0o644: true, 0o444: true} {
		if err := os.Chmod(file, mode); err != nil {
			t.Fatal(err)
		}
		log, lines := logged()
		if _, err := New(Settings{KeyFile: file}, log); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(lines()[0], "chmod 600 '"+file+"'") != (want && runtime.GOOS != "windows") {
			t.Errorf("mode %v: logged %q", mode, lines())
		}
	}
}

func (s served) heartbeat(t *testing.T, c *xmlrpc.Client) error {
	_, err := wire.Do(t.Context(), c, s.server[0], machine.Heartbeat{Node: "node1:5000"})
	return err
}

func TestBothSidesSayThatTheKeysDiffer(t *testing.T) {
	a, b := NewKey(), NewKey()
	for name, c := range map[string]struct {
		caller, server         Settings
		callerSays, serverSays error
	}{
		"another key":         {Settings{Secret: a}, Settings{Secret: b}, errOtherKey, errOtherKey},
		"signs too early":     {Settings{Secret: b + "," + a}, Settings{Secret: a}, errOtherKey, errOtherKey},
		"caller without":      {Settings{}, Settings{Secret: a}, errNoKeyHere, errNoKeyThere},
		"server without":      {Settings{Secret: a}, Settings{}, errNoKeyThere, errNoKeyHere},
		"not among originals": {Settings{}, Settings{Secret: a, Plain: "127.0.0.2"}, errNoKeyHere, errNoKeyThere},
	} {
		t.Run(name, func(t *testing.T) {
			s, gate := serve(t, gateOf(t, c.server)), gateOf(t, c.caller)
			var lines func() []string
			gate.log, lines = logged()
			caller := client(t, gate, "127.0.0.1")
			// A connection can be reset before its reason has been read.
			for i := 0; i < 5 || i < 500 && (lines()[0] == "" || s.lines()[0] == ""); i++ {
				if s.heartbeat(t, caller) == nil || s.calls.Load() > 0 {
					t.Fatal("a call was admitted")
				}
			}
			for want, got := range map[string][]string{
				"peer=" + string(s.server[0]) + ` why="` + c.callerSays.Error() + `"`: lines(),
				`caller=127.0.0.1 why="` + c.serverSays.Error() + `"`:                 s.lines(),
			} {
				if !slices.Equal(got, []string{want}) {
					t.Errorf("logged %q, want %q", got, want)
				}
			}
		})
	}
}

func TestAKeyLetsOriginalsIn(t *testing.T) {
	gate := gateOf(t, Settings{Secret: NewKey(), Plain: "127.0.0.1"})
	s := serve(t, gate)
	if err := s.send(t, "127.0.0.1", machine.Heartbeat{Node: "127.0.0.1:5000"}); err != nil {
		t.Errorf("a call from an original: %v", err)
	}
	if s.send(t, "127.0.0.1", machine.Heartbeat{Node: "node1:5000"}) == nil {
		t.Error("an original spoke for another host")
	}
	if err := serve(t, gateOf(t, Settings{})).heartbeat(t, client(t, gate, "127.0.0.1")); err != nil {
		t.Errorf("a call to an original: %v", err)
	}
}

// holder is a process with a key file and a clock that a test can change.
type holder struct {
	*Gate
	ahead atomic.Int64
}

func newHolder(t *testing.T, keys ...string) *holder {
	file := writeKeys(t, filepath.Join(t.TempDir(), "key"), keys...)
	h := &holder{Gate: gateOf(t, Settings{Host: "holder", KeyFile: file})}
	h.keys.now = func() time.Time { return time.Now().Add(time.Duration(h.ahead.Load())) }
	return h
}

func (h *holder) change(t *testing.T, keys ...string) {
	writeKeys(t, h.settings.KeyFile, keys...)
	h.ahead.Add(int64(lookEvery))
}

func TestNoCallIsLostWhileTheKeyChanges(t *testing.T) {
	old, next := NewKey(), NewKey()
	for first := range 2 {
		both := []*holder{newHolder(t, old), newHolder(t, old)}
		s, connected := serve(t, both[0].Gate), client(t, both[1].Gate, "127.0.0.1")
		for step, keys := range [][]string{{old, next}, {"half writ"}, {next, old}, {next}} {
			for _, h := range []*holder{both[first], both[1-first]} {
				h.change(t, keys...)
				for _, c := range []*xmlrpc.Client{connected, client(t, both[1].Gate, "127.0.0.1")} {
					if err := s.heartbeat(t, c); err != nil {
						t.Errorf("step %d: %v", step, err)
					}
				}
			}
		}
	}
}

func TestARemovedKeyEndsItsConnections(t *testing.T) {
	old := NewKey()
	for i, side := range []string{"server", "caller"} {
		both := []*holder{newHolder(t, old), newHolder(t, old)}
		s, c := serve(t, both[0].Gate), client(t, both[1].Gate, "127.0.0.1")
		if err := s.heartbeat(t, c); err != nil {
			t.Fatal(err)
		}
		both[i].change(t, NewKey())
		if s.heartbeat(t, c) == nil || s.calls.Load() != 1 {
			t.Errorf("a call arrived after the %s had removed the key", side)
		}
	}
}

func TestClocksDoNotMatterWithAKey(t *testing.T) {
	const year = 365 * 24 * time.Hour
	k := NewKey()
	for _, ahead := range []time.Duration{-50 * year, 3 * year} {
		right, wrong := newHolder(t, k), newHolder(t, k)
		wrong.ahead.Add(int64(ahead))
		for server, caller := range map[*holder]*holder{right: wrong, wrong: right} {
			if err := serve(t, server.Gate).heartbeat(t, client(t, caller.Gate, "127.0.0.1")); err != nil {
				t.Errorf("with a clock that is %v ahead: %v", ahead, err)
			}
		}
	}
}

package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/contestant"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/support/tools"
)

const joins = "printf 'up %s\\n' $MEMBERS; read\n"

// contest starts two members of the contestant with these files.
func contest(t *testing.T, b *Backend, files map[string]string) (*cluster.Cluster, error) {
	t.Helper()
	folder, content := t.TempDir(), fstest.MapFS{contestant.Description: {Data: []byte("{}")}}
	for name, text := range files {
		content[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(folder, content); err != nil {
		t.Fatal(err)
	}
	found, err := contestant.Find(folder)
	if err != nil {
		t.Fatal(err)
	}
	b.OwnImage = b.image()
	s := specOf(2, t.TempDir())
	s.Protocol, _ = catalog.ByName("swim")
	c, err := Contestant{On: b, Folder: found}.Start(t.Context(), s)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c.(*cluster.Cluster), nil
}

// TestSignalsReachDaemons starts a server that leaves its parent, its session and its environment.
func TestSignalsReachDaemons(t *testing.T) {
	b, ctx := backend(t), t.Context()
	c, err := contest(t, b, map[string]string{"start": "(env -i setsid sleep 600 <&- >&- 2>&- &)\n" + joins})
	if err != nil {
		t.Fatal(err)
	}
	want := func(act string, err error, states string) {
		t.Helper()
		var got string
		if err = cmp.Or(err, live.Poll(ctx, "the daemon", func() (_ bool, err error) {
			got, err = tools.Output(ctx, "docker", "exec", b.Prefix+"node1", "bash", "-c",
				`cat /proc/[0-9]*/stat 2>/dev/null | grep -F '(sleep)' | cut -d' ' -f3`)
			return got == states, err
		})); err != nil {
			t.Fatalf("after %s the daemons have the states %q, want %q: %v", act, got, states, err)
		}
	}
	want("the start", nil, "S")
	want("pause", c.Pause(ctx, "node1"), "T")
	want("resume", c.Resume(ctx, "node1"), "S")
	want("kill", c.Kill(ctx, "node1"), "")
	want("restart", c.Restart(ctx, "node1"), "S")
	want("pause and interrupt", errors.Join(c.Pause(ctx, "node1"), c.Interrupt(ctx, "node1")), "")
	want("restart", c.Restart(ctx, "node1"), "S")
	if err := live.Poll(ctx, "the opinions of the last life", func() (bool, error) {
		view, err := c.View(ctx, "node1")
		return view[c.Address("node2")] == harness.Alive, err
	}); err != nil {
		t.Error(err)
	}
}

// TestMemberGetsWhatItsFolderNames has members that print what they find, and end. The error has their last output.
func TestMemberGetsWhatItsFolderNames(t *testing.T) {
	const rights = `echo "$(id -un) $((0x$(grep CapEff /proc/$$/status | cut -f2) >> 14 & 1))"` // 14 is IPC_LOCK
	for want, files := range map[string]map[string]string{
		"app_user 0": {"start": rights},
		"root 0":     {"start": rights, contestant.Description: `{"user":"root"}`},
		"root 1":     {"start": rights, contestant.Description: `{"user":"root","capabilities":["IPC_LOCK"]}`},
		"one two":    {"start": "echo $(cat 'a b/c/d' inputs/1)", "a b/c/d": "one\n", "inputs/1": "two\n"},

		"it has printed nothing": {"start": "exit 3"},
	} {
		t.Run(want, func(t *testing.T) {
			if _, err := contest(t, backend(t), files); !strings.HasSuffix(fmt.Sprint(err), "    "+want) {
				t.Errorf("%v\nwant the last line %q", err, want)
			}
		})
	}
}

// TestUnplugLetsNoIPv6Pass gives two members a second network, which has IPv6.
func TestUnplugLetsNoIPv6Pass(t *testing.T) {
	b, ctx := backend(t), t.Context()
	docker := func(ctx context.Context, args ...string) string {
		t.Helper()
		out, err := tools.Output(ctx, "docker", args...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	network := b.Prefix + "six"
	docker(ctx, "network", "create", "--label", Label+"="+b.Prefix, "--ipv6",
		"--subnet", "fd67:6f73:7369::/64", network)
	t.Cleanup(func() { docker(context.Background(), "network", "rm", network) })
	c, err := contest(t, b, map[string]string{"start": joins})
	if err != nil {
		t.Fatal(err)
	}
	for _, number := range []string{"1", "2"} {
		docker(ctx, "network", "connect", "--ip6", "fd67:6f73:7369::1"+number, network, b.Prefix+"node"+number)
	}
	want := func(act string, err error, want string) {
		t.Helper()
		got := docker(ctx, "exec", b.Prefix+"node1", "bash", "-c",
			`timeout 2 bash -c ': </dev/tcp/fd67:6f73:7369::12/5000' 2>&1; echo status $?`)
		if err != nil || !strings.Contains(got, want) {
			t.Errorf("after %s: %v, %q, want %q", act, err, got, want)
		}
	}
	want("the start", nil, refused)
	want("unplug", c.Unplug(ctx, "node2"), silent)
	want("restart", c.Restart(ctx, "node2"), refused)
}

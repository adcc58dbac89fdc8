package ipv6

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"testing"

	"gossiprpc/gossipnode/member"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/authority"
	"gossiprpc/internal/shell"
)

// TestMain runs a member of the library in place of the tests, if the arguments are "member HOST SEED".
func TestMain(m *testing.M) {
	if len(os.Args) != 4 || os.Args[1] != "member" {
		os.Exit(m.Run())
	}
	cluster, err := member.Join(context.Background(), member.Config{
		Name: net.JoinHostPort(os.Args[2], "5000"), Seeds: os.Args[3:], Access: member.Access{SecretFile: "key"},
	})
	if err != nil {
		log.Fatal(err)
	}
	for e := range cluster.Events() {
		log.Println(e.Name, e.State)
	}
}

func inBothNetworks(t *testing.T, test func(*testing.T, *network)) {
	t.Helper()
	t.Run("IPv6 only", func(t *testing.T) { test(t, newNetwork(t, false)) })
	t.Run("both families", func(t *testing.T) { test(t, newNetwork(t, true)) })
}

// certificate issues a certificate for a host, and returns the flags that use it.
func (n *network) certificate(file, host string) string {
	n.t.Helper()
	ca, err := authority.Open(n.folder)
	if err == nil {
		err = ca.Issue(file, host)
	}
	if err != nil {
		n.t.Fatal(err)
	}
	return fmt.Sprintf(" --tls-ca ca.pem --tls-cert %s.pem --tls-key %[1]s-key.pem", file)
}

// TestMonitorFindsADeath spells the addresses in many ways.
func TestMonitorFindsADeath(t *testing.T) {
	inBothNetworks(t, func(t *testing.T, n *network) {
		// Machine 6 has no certificate. A node with an IPv4 name calls IPv6 peers from another address, so only a cluster
		// of one family can verify its senders.
		access, fifth := " --verify-sender", "2001:db8::5"
		if n.dual {
			access, fifth = " --allow 192.0.2.0/24", "192.0.2.5"
		}
		access += " --allow '2001:db8::/125,[::1]' --tls-plain '[2001:DB8:0::6]'"
		servers := " --profile lan --provider 'http://[2001:DB8::1]:9000'"
		node := "gossipnode --monitor '[2001:db8::0002]:8000' --seed-host 2001:db8:0::3" + servers
		n.start(1, "provider --version brr --advertise 2001:db8::1 --bind '[::]' --record provider-1.rec"+
			access+n.certificate("1", "2001:db8::1")).await("listening")
		monitor := n.start(2, "monitor --advertise '[2001:db8::2]' --metrics '[::1]:9100' --web '[::1]:8080' "+
			"--web-host ::1 --record monitor-1.rec"+servers+access+n.certificate("2", "2001:db8::2"))
		monitor.await("web UI on http://[::1]:8080")
		n.write("node.json", `{"advertise": "2001:DB8:0:0:0:0:0:3", "bind": "[2001:db8::3]", "connect": true}`)
		victim := n.start(3, node+" --config node.json --record node3-1.rec"+access+n.certificate("3", "2001:db8::3"))
		unnamed := n.start(4, node+" --record node4-1.rec"+access+n.certificate("4", "host4"))
		n.start(5, node+" --advertise "+fifth+access+n.certificate("5", fifth))
		n.start(6, node+" --advertise 2001:db8::6 --call-from '[2001:db8::6]'").await("knows 3 others")
		unnamed.await("as host4:5000")
		monitor.awaitPage(9100, "/metrics", `gossip_monitor_node_observers{node="[2001:db8::3]:5000"} 3`)
		monitor.awaitPage(8080, "/", "200 OK")

		victim.kill()
		n.start(9, node+" --advertise 2001:db8::9"+n.certificate("9", "2001:db8::9"))
		monitor.await("refused caller=2001:db8::9")
		if !n.dual {
			n.start(7, node+" --advertise 2001:db8::8"+n.certificate("7", "2001:db8::8"))
			monitor.await("2001:db8::8 does not resolve to 2001:db8::7")
		}
		monitor.await("[2001:db8::3]:5000: failed")
		monitor.awaitPage(9100, "/metrics", `gossip_monitor_nodes{verdict="alive"} 3`)
		monitor.enter("forget 2001:db8::3:5000")
		monitor.await("want [2001:db8::3]:5000")
		monitor.enter("forget [2001:DB8:0::3]")
		monitor.await("[2001:db8::3]:5000: forgotten")
		if s, err := replay.Folder(t.Context(), io.Discard, n.folder); err != nil || s.Processes < 3 {
			t.Errorf("replay: %v, %v", s, err)
		}
		story, err := replay.OpenStory(n.folder)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"[2001:db8::3]:5000", "[2001:DB8:0::3]:5000"} {
			if err := story.Why(t.Context(), io.Discard, name); err != nil {
				t.Errorf("replay why %s: %v", name, err)
			}
		}
	})
}

func TestLibraryFindsADeath(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	inBothNetworks(t, func(t *testing.T, n *network) {
		n.write("key", member.NewSecret())
		program, second := shell.Quote(self)+" member ", "2001:db8::2"
		if n.dual {
			second = "192.0.2.2"
		}
		victim := n.start(1, program+"2001:DB8::1 '[2001:db8::1]:5000'")
		observer := n.start(2, program+second+" '[2001:db8:0::1]:5000'")
		node := n.start(3, "gossipnode --protocol library --key-file key --advertise 2001:db8::3 --metrics '[::1]:9100' "+
			`--seeds '[2001:db8::01]' --on-verdict 'echo "$VERDICT $VERDICT_NODE $VERDICT_BY" >>verdicts'`)
		observer.await("[2001:db8::1]:5000 joined")
		observer.await("[2001:db8::3]:5000 joined")
		node.await("knows 2 others")
		if out, err := node.beside(filepath.Join(n.programs, "gossipnode"), "health", "[::1]:9100").Output(); err != nil {
			t.Errorf("health: %v\n%s", err, out)
		}

		victim.kill()
		observer.await("[2001:db8::1]:5000 failed")
		await(t, "failed [2001:db8::1]:5000 [2001:db8::3]:5000", func() string {
			verdicts, err := os.ReadFile(filepath.Join(n.folder, "verdicts"))
			return fmt.Sprint(string(verdicts), err)
		})
		node.enter("forget [2001:db8:0::1]:5000")
		observer.await("[2001:db8::1]:5000 left")
	})
}

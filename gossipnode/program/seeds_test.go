package program

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/names/namestest"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

var dns = namestest.Install()

// machines has the IP addresses of node1, node2 and node3.
var machines = []string{"127.0.1.1", "127.0.1.2", "127.0.1.3"}

// site is a cluster without a provider, with one node on each machine.
type site struct {
	*testing.T
	detector, port string
	names          []string
	nodes          []*session
}

// start starts a node on the next machine.
func (s *site) start(name string, seeds ...string) *session {
	s.Helper()
	args := []string{
		"--bind", machines[len(s.nodes)], "--port", s.port, "--advertise", name, "--profile", "lan",
		"--protocol", s.detector, "--seeds", strings.Join(seeds, ":"+s.port+",") + ":" + s.port,
	}
	if spec, _ := catalog.ByName(s.detector); !spec.Decides() {
		args = append(args, "--agree")
	}
	node := begin(s.T, args...)
	s.names, s.nodes = append(s.names, name+":"+s.port), append(s.nodes, node)
	s.Cleanup(func() {
		node.cancel()
		if node.exit(s.T); s.Failed() {
			s.Logf("%s:\n%s%s", name, node.out, node.errors)
		}
	})
	return node
}

// formsOneCluster waits until each node lists all nodes as alive, and nothing else.
func (s *site) formsOneCluster() {
	s.Helper()
	client := xmlrpctest.NewClient(s, xmlrpc.DefaultClientOptions())
	for _, name := range s.names {
		eventually(s.T, name+" lists exactly the running nodes", func() bool {
			v, err := wire.Node{Client: client, HostPort: name}.Verdicts(s.Context())
			return err == nil && slices.EqualFunc(v.Members, s.names, func(m wire.Verdict, want string) bool {
				return string(m.Node) == want && m.Status == "alive"
			})
		})
	}
}

// says waits for a line that has all the parts.
func (s *site) says(output *needs.Buffer, parts ...string) {
	s.Helper()
	eventually(s.T, fmt.Sprintf("a line with %q", parts), func() bool {
		return slices.ContainsFunc(strings.Split(output.String(), "\n"), func(line string) bool {
			return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) })
		})
	})
}

// joinThrough returns a case in which all nodes have the same seeds.
func joinThrough(seeds ...string) func(*site) {
	return func(s *site) {
		for i := range machines {
			s.start(fmt.Sprint("node", i+1), seeds...)
		}
		s.formsOneCluster()
	}
}

func seedGainsAddresses(s *site) {
	seed := func(i int) string { return fmt.Sprintf("peers%d-%s.example", i, s.port) }
	for i, ip := range machines {
		dns.Set(seed(i), ip)
		s.says(s.start(fmt.Sprint("node", i+1), seed(i)).out, "has not joined yet", "this node itself")
	}
	for i := range machines {
		dns.Set(seed(i), machines...)
	}
	s.formsOneCluster()
}

func seedDoesNotExist(s *site) {
	seed := "late" + s.port + ".example"
	node := s.start("node1", seed)
	s.says(node.out, "has not joined yet", seed, "no such host", "trying again")
	s.says(node.errors, "WARN", seed, "no such host")
	for _, wrong := range []string{"joined:", "suspects", "verdict", "--advertise"} {
		if strings.Contains(node.out.String()+node.errors.String(), wrong) {
			s.Errorf("the node says %q", wrong)
		}
	}
	s.start("node2", "node2")
	dns.Set(seed, machines[1])
	s.formsOneCluster()
}

func seedCannotCallBack(s *site) {
	seed, node := s.start("node1", "node1"), s.start("elsewhere", "node1.a.example")
	s.says(seed.errors, "WARN", "elsewhere", "no such host", "--advertise")
	s.says(node.errors, "WARN", "does not call back", "--advertise")
	if strings.Contains(node.out.String(), "joined:") {
		s.Error("the node says that it has joined")
	}
}

// TestWaysToNameASeed checks for each detector that one cluster forms, or that the node says why not.
func TestWaysToNameASeed(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	needs.Loopbacks(t)
	t.Chdir(t.TempDir())
	for i, ip := range machines {
		dns.Set(fmt.Sprint("node", i+1), ip)
	}
	dns.Set("node1.a.example", machines[0])
	dns.Set("peers.example", machines...)
	for way, test := range map[string]func(*site){
		"own name":           joinThrough("node1"),
		"IP address":         joinThrough(machines[0]),
		"full name":          joinThrough("node1.a.example"),
		"name of all":        joinThrough("peers.example"),
		"one of two exists":  joinThrough("typo.example", "node1.a.example"),
		"gains addresses":    seedGainsAddresses,
		"does not exist":     seedDoesNotExist,
		"does not call back": seedCannotCallBack,
	} {
		var cases sync.WaitGroup // they mostly wait, and t.Parallel would run only one for each CPU
		for _, detector := range append(catalog.Choices(), "library") {
			cases.Go(func() {
				t.Run(way+"/"+detector, func(t *testing.T) {
					test(&site{T: t, detector: detector, port: fmt.Sprint(needs.Port(t))})
				})
			})
		}
		cases.Wait()
	}
}

package interop

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"
)

// The original has no timer for a peer that it knows only from digests, but reports that peer as alive.
func TestPeerNodeNeverSuspectsAPeerFromDigests(t *testing.T) {
	s := &stage{more: make(chan struct{}, 1)}
	monitor, provider := s.serve(t, "monitor", "monitor"), s.serve(t, "provider", "provider")
	peer, relayed := s.serve(t, "peer", "node"), s.serve(t, "relayed", "node")
	self, console := startNodeOnStage(t, filepath.Join(t.TempDir(), "config.json"), peer, monitor, provider)
	names := strings.NewReplacer("gossiprpc_node_3:5000", self, "node1:5000", peer, "node2:5000", peer,
		"gossiprpc_node_4:5000", peer)
	s.mu.Lock()
	s.names = names
	s.mu.Unlock()
	s.await(t, 0, "monitor", "setheartbeatTime", nil)

	post(t, self, names.Replace(capture(t, "node.acceptAck2.call")))
	for heartbeat := range 2 {
		post(t, self, fmt.Sprintf(`<methodCall><methodName>receiveGossip</methodName><params>
			<param><value><struct><member><name>%s</name><value><array><data>
			<value><int>1</int></value><value><int>0</int></value><value><int>%d</int></value>
			</data></array></value></member></struct></value></param>
			<param><value>%s</value></param></params></methodCall>`, relayed, heartbeat, peer))
	}
	if _, err := io.WriteString(console, "connect\n"); err != nil {
		t.Fatal(err)
	}
	vector, _ := s.await(t, s.now(), "monitor", "updateSuspectMatrix", func(document string) bool {
		return strings.Contains(document, peer+"</name>\n<value><int>1</int>")
	})
	if !strings.Contains(vector, relayed+"</name>\n<value><int>0</int>") {
		t.Errorf("want %s reported as alive after the timeout:\n%s", relayed, vector)
	}
}

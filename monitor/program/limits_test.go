package program

import (
	"testing"

	"gossiprpc/internal/command"
	"gossiprpc/internal/xmlrpc"
)

// A call to the provider times out sooner than a wait for memory, so the budget does not show in its error.
func TestCallsShareTheServersMemory(t *testing.T) {
	p := &command.Process{Limits: xmlrpc.ServerOptions{Memory: xmlrpc.NewMemory(xmlrpc.MinMemory)}}
	if callOptions(p).Memory != p.Limits.Memory {
		t.Error("the client has a memory budget of its own")
	}
}

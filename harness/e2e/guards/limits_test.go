package guards

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// A server answers the header expect with proceed when it begins to read the body.
const expect, proceed = "Expect: 100-continue", "100 Continue"

func TestMaxBody(t *testing.T) {
	for flags, limit := range map[string]int{"": 16 << 20, "--max-body 1000": 1000} {
		each(t, withRPC, func(t *testing.T, p *process) {
			p.start(t, strings.Fields(flags)...)
			contains(t, "at the limit", exchange(dial(t, local, p.rpc), callHeader(limit, expect)), proceed)
			contains(t, "above it", exchange(dial(t, local, p.rpc), callHeader(limit+1, expect)), "413 Request")
		})
	}
}

func TestSmallMethodsTakeSmallCalls(t *testing.T) {
	each(t, withRPC, func(t *testing.T, p *process) {
		p.start(t)
		method := "getMapping"
		if p.program == "node" {
			method = "getAwaits"
		}
		large := call(method, xmlrpc.StringValue(strings.Repeat("x", 8<<10)))
		contains(t, method, exchange(dial(t, local, p.rpc), large), "at most 8192 bytes")
	})
}

// A sixteenth of the memory is for long bodies while they arrive. A compressed body reserves its room in advance.
func TestMemory(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	answers := map[string]chan string{} // all processes wait for memory at the same time
	for flags, limit := range map[string]int{"": 128 << 20, "--memory 33554432": 32 << 20} {
		for program := range strings.FieldsSeq(withRPC) {
			p, name := newProcess(t, program), program+" "+flags
			p.start(t, strings.Fields(flags)...)
			half := callHeader(limit/32, expect, "Content-Encoding: gzip")
			for range 2 {
				contains(t, name, exchange(dial(t, local, p.rpc), half), proceed)
			}
			c, answer := dial(t, local, p.rpc), make(chan string, 1)
			answers[name] = answer
			go func() { answer <- exchange(c, half) }()
		}
	}
	for name, answer := range answers {
		contains(t, name, <-answer, "503 Service Unavailable")
	}
}

func TestConnections(t *testing.T) {
	each(t, withRPC, func(t *testing.T, p *process) {
		p.start(t, "--connections", "4")
		for i, c := range []struct{ from, want string }{
			{local, proceed}, {local, proceed}, {local, proceed}, {local, noAnswer}, {second, proceed}, {third, noAnswer},
		} {
			contains(t, fmt.Sprint("connection ", i+1), exchange(dial(t, c.from, p.rpc), callHeader(1<<20, expect)), c.want)
		}
	})
}

func TestRecordLimit(t *testing.T) {
	needs.Unix(t, "signals")
	each(t, withRPC, func(t *testing.T, p *process) {
		p.start(t, "--record", "record", "--record-limit", "2000")
		c := dial(t, local, p.rpc)
		event, accepted := p.callOfANode()
		for range 300 {
			contains(t, "a call", exchange(c, event), accepted)
		}
		check(t, p.Process.Signal(syscall.SIGTERM))
		check(t, p.Wait())
		info, err := os.Stat(filepath.Join(p.Dir, "record"))
		check(t, err)
		if info.Size() < 1500 || info.Size() > 2000 {
			t.Errorf("the record has %d bytes, want nearly 2000", info.Size())
		}
	})
}

// The names are only data: a monitor calls no node.
func TestNodesOfAMonitor(t *testing.T) {
	each(t, "monitor", func(t *testing.T, p *process) {
		p.start(t, "--fail", "1h", "--web=")
		register := func(first, last int, want string) {
			c := dial(t, local, p.rpc)
			for i := first; i <= last; i++ {
				name := fmt.Sprintf("node%d.invalid:1", i)
				check(t, c.SetDeadline(time.Now().Add(patience)))
				contains(t, name, exchange(c, call("setMapping", xmlrpc.StringValue(name))), want)
			}
		}
		register(1, 701, "<params>")
		contains(t, "the matrix", exchange(dial(t, local, p.rpc), call("getSuspectMatrix")), "at most 700 nodes")
		register(702, 4096, "<params>")
		register(4097, 4097, "too many nodes")
	})
}

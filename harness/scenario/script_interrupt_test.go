package scenario

import (
	"context"
	"io"
	"net"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// A Ctrl-C reaches the programs of a script too. Their end is then no failure of the run.
func TestAnInterruptedProgramFailsNoRun(t *testing.T) {
	needs.Unix(t, "bash")
	needs.Program(t, "bash", "-c", "")
	needs.Processes(t)
	// The run is interrupted when the program writes to this connection, or has ended.
	const program = "exec bash -c 'exec 3<>/dev/tcp/127.0.0.1/$PORT; "
	for lines, want := range map[string]harness.Verdict{
		program + "kill $$'":                               harness.Unknown,
		program + "exit 130'":                              harness.Unknown,
		program + "kill $$' &\nwait":                       harness.Unknown,
		"! " + program + "echo >&3; read <&3'\nstdout bye": harness.Unknown,
		"exec bash -c 'kill $$'":                           harness.Fail,
	} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		ctx, interrupt := context.WithCancel(t.Context())
		go func() {
			if conn, err := listener.Accept(); err == nil {
				defer conn.Close()
				_, _ = io.CopyN(io.Discard, conn, 1)
			}
			interrupt()
		}()
		_, port, _ := net.SplitHostPort(listener.Addr().String())
		script := "cluster 2 rr\nenv PORT=" + port + "\n" + lines + "\n"
		o := SeededOptions()
		o.Backend, o.Runs = sim.Backend{}, t.TempDir()
		out, err := Run(ctx, o, "s.txt", []byte(script))
		_ = listener.Close()
		if err != nil || out.Verdict != want {
			t.Errorf("%s: %s %q, %v; want %s", lines, out.Verdict, out.Reasons, err, want)
		}
	}
}

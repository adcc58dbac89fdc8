package commands

import (
	"io"
	"net"
	"strings"
	"testing"
)

func TestCourseRefusesAWrongPort(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, port := range []int{l.Addr().(*net.TCPAddr).Port, -1, 65536} {
		err := Course(t.Context(), io.Discard, port)
		if ExitStatus(err) != 2 || !strings.Contains(err.Error(), "want a free port") {
			t.Errorf("port %d: %v, want exit code 2", port, err)
		}
	}
}

package conns

import (
	"syscall"
	"testing"
)

func TestDefaultFollowsTheDescriptors(t *testing.T) {
	var before syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &before); err != nil {
		t.Fatal(err)
	}
	for _, files := range []uint64{64, before.Max, before.Cur} { // the last one restores the limit
		if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: files, Max: before.Max}); err != nil {
			t.Fatal(err)
		}
		if got, want := Default().Total, int(min(files/2, 4096)); got != want {
			t.Errorf("%d connections with %d descriptors, want %d", got, files, want)
		}
	}
}

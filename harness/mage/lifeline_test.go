package mage

import (
	"io"
	"os"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"gossiprpc/internal/needs"
)

const role = "GOSSIPRPC_TEST_ROLE"

// TestEndWithMage kills a process in the place of mage. The program that it has started must end.
func TestEndWithMage(t *testing.T) {
	needs.Processes(t)
	again := func(as string) *exec.Cmd {
		t.Setenv(role, as)
		cmd := exec.Command(os.Args[0], "-test.run=^TestEndWithMage$", "-test.timeout=2m")
		cmd.Stdout = os.Stdout
		return cmd
	}
	switch os.Getenv(role) {
	case "mage":
		cmd := again("program")
		release, err := tie(cmd)
		if err != nil {
			t.Fatal(err)
		}
		defer release()
		t.Fatal(cmd.Run()) // the test kills this process first
	case "program":
		EndWithMage(func() { os.Exit(0) })
		_, _ = os.Stdout.WriteString("!")
		select {}
	}
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot pass the pipe")
	}
	out, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	mage := again("mage")
	mage.Stdout = in
	if err := mage.Start(); err != nil {
		t.Fatal(err)
	}
	_ = in.Close()
	_ = out.SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := io.ReadFull(out, make([]byte, 1)); err != nil {
		t.Fatalf("the program has not started: %v", err)
	}
	_ = mage.Process.Kill()
	_ = mage.Wait()
	if rest, err := io.ReadAll(out); err != nil { // the pipe ends with the last process that has it
		t.Errorf("the program goes on: %q, %v", rest, err)
	}
}

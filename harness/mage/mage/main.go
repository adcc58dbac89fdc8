// Command mage is what `go tool mage` runs: the build tool mage, with an exit code after a signal. If a signal killed a
// tool, `go tool` used to exit with 0, so a cancelled job looked like a pass (golang/go#79540). Go 1.27.5 no longer
// does, but go.mod also allows the earlier releases of 1.27.
package main

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/magefile/mage/mage"
)

func main() {
	signals := make(chan os.Signal, 1)
	for _, s := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP} {
		if !signal.Ignored(s) {
			signal.Notify(signals, s)
		}
	}
	go func() {
		for s := range signals {
			// A Ctrl-C also reaches the compiler or the target, and mage waits for them. After another signal, the
			// target notices that this process has ended.
			if s != os.Interrupt {
				fmt.Fprintln(os.Stderr, "mage:", s)
				os.Exit(2)
			}
		}
	}()
	os.Exit(mage.Main())
}

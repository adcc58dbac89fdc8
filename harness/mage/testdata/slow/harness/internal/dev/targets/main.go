// Command targets waits for a signal, and then takes as long to end as its argument says.
package main

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	cleanup, _ := time.ParseDuration(os.Args[1])
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	fmt.Print("!")
	<-signals
	<-time.After(cleanup)
	fmt.Println("cleaned up")
	os.Exit(2)
}

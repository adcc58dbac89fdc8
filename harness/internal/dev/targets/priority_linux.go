package main

import (
	"fmt"
	"runtime"
	"syscall"
)

// lowPriority is added to the nice value of programs that only calculate.
const lowPriority = 10

// yieldToOthers gives all programs that the calling goroutine starts from now on a lower priority. They inherit it from
// the goroutine's thread, which ends with the goroutine.
func yieldToOthers() error {
	runtime.LockOSThread()
	now, err := syscall.Getpriority(syscall.PRIO_PROCESS, 0) // Linux returns 20 - nice
	if err == nil {
		err = syscall.Setpriority(syscall.PRIO_PROCESS, 0, 20-now+lowPriority)
	}
	if err != nil {
		return fmt.Errorf("lower the priority: %w", err)
	}
	return nil
}

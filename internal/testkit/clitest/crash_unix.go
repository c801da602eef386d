//go:build unix

package clitest

import (
	"os"
	"os/signal"
	"sync"
	"syscall"
)

// crashOnDemand lets a test crash this process: SIGUSR1 causes a panic, and SIGUSR2 a fatal runtime error.
func crashOnDemand() {
	demand := make(chan os.Signal, 1)
	signal.Notify(demand, syscall.SIGUSR1, syscall.SIGUSR2)
	if <-demand == syscall.SIGUSR1 {
		panic("on demand")
	}
	new(sync.Mutex).Unlock() // a fatal error, which recover can't catch either
}

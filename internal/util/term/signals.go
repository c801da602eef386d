package term

import (
	"os"
	"os/signal"
	"syscall"
)

// hangupIgnored is true under nohup. It is evaluated at startup, because listening for a signal
// stops it from being ignored.
var hangupIgnored = signal.Ignored(syscall.SIGHUP)

// StopSignals returns the signals that ask the process to clean up and exit: SIGTERM, and SIGHUP
// unless the process was started with it ignored. SIGINT is left to the caller, because a dashboard
// treats Ctrl-C as a key.
func StopSignals() []os.Signal {
	if hangupIgnored {
		return []os.Signal{syscall.SIGTERM}
	}
	return []os.Signal{syscall.SIGTERM, syscall.SIGHUP}
}

//go:build unix

package term

import (
	"strings"
	"syscall"
	"testing"
)

// The kernel uses SIGKILL when it runs out of memory. For other signals, that hint would mislead.
func TestSignalErrorMentionsMemoryOnlyForSIGKILL(t *testing.T) {
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGHUP, syscall.SIGTERM} {
		message := signalError(signal).Error()

		if !strings.Contains(message, signal.String()) {
			t.Errorf("got %q, want it to name the signal %q", message, signal)
		}
		wantHint := signal == syscall.SIGKILL
		if strings.Contains(message, "out of memory") != wantHint {
			t.Errorf("%s: got %q, want a hint about memory: %t", signal, message, wantHint)
		}
	}
}

//go:build unix

package term

import (
	"strings"
	"syscall"
	"testing"
)

func TestOnlySIGKILLPointsToMemory(t *testing.T) {
	for s, want := range map[syscall.Signal]bool{syscall.SIGKILL: true, syscall.SIGHUP: false, syscall.SIGTERM: false} {
		said := signalError(s).Error()
		if !strings.Contains(said, s.String()) || strings.Contains(said, "out of memory") != want {
			t.Errorf("%s: %s", s, said)
		}
	}
}

//go:build unix

package ui

import (
	"context"
	"errors"
	"os"
	"syscall"
	"testing"
)

func TestRunEndsWithTheTerminal(t *testing.T) {
	r := startProgram(t, context.Background())
	r.sendFrame(labFrame())
	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	if err := r.waitForExit(); !errors.Is(err, ErrHangup) {
		t.Errorf("ended with %v", err)
	}
}

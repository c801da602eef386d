//go:build unix

package ui

import (
	"context"
	"errors"
	"os"
	"syscall"
	"testing"
)

func TestRunReturnsWhenTerminalHangsUp(t *testing.T) {
	program := startProgram(t, context.Background())
	program.sendFrame(labFrame())

	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}

	if err := program.waitForExit(); !errors.Is(err, ErrHangup) {
		t.Errorf("Run returned %v, want %v", err, ErrHangup)
	}
}

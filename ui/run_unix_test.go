//go:build unix

package ui

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"
	"testing"
)

// hangupIgnored is true if the tests run under nohup.
var hangupIgnored = signal.Ignored(syscall.SIGHUP)

func TestRunReturnsWhenTerminalHangsUp(t *testing.T) {
	if hangupIgnored {
		t.Skip("under nohup, the dashboard ignores SIGHUP")
	}
	program := startProgram(t, context.Background())
	program.sendFrame(labFrame())

	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}

	if err := program.waitForExit(); !errors.Is(err, ErrHangup) {
		t.Errorf("Run returned %v, want %v", err, ErrHangup)
	}
}

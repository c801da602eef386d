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
	r := start(t, context.Background())
	r.send(labFrame())
	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	if err := r.end(); !errors.Is(err, ErrHangup) {
		t.Errorf("ended with %v", err)
	}
}

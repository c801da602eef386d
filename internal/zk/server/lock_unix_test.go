//go:build unix

package server

import (
	"syscall"
	"testing"
)

// Between fork and exec, a child process shares the log's file descriptor and with it the lock.
// Close must release the lock anyway.
func TestCloseUnlocksLogSharedWithChildProcess(t *testing.T) {
	dir := t.TempDir()
	first, err := Open(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	childFD, err := syscall.Dup(int(first.log.file.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(childFD)

	if err := first.Close(); err != nil {
		t.Fatal(err)
	}

	second, err := Open(dir, Options{})
	if err != nil {
		t.Fatalf("Open after Close: %v", err)
	}
	second.Close()
}

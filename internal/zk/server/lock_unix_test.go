//go:build unix

package server

import (
	"syscall"
	"testing"
)

func TestAClosedLogIsFreeAlthoughAChildSharesIt(t *testing.T) {
	dir := t.TempDir()
	first, err := Open(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	shared, err := syscall.Dup(int(first.log.file.Fd())) // as between fork and exec
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(shared)
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	second, err := Open(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	second.Close()
}

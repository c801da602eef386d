package datadir

import (
	"syscall"
	"testing"
)

// makeUnreadable holds a file open without sharing it, so that nobody else can open it.
func makeUnreadable(t *testing.T, path string) {
	t.Helper()
	name, err := syscall.UTF16PtrFromString(path)
	if err != nil {
		t.Fatal(err)
	}

	const notShared = 0
	handle, err := syscall.CreateFile(name, syscall.GENERIC_READ, notShared, nil,
		syscall.OPEN_EXISTING, syscall.FILE_ATTRIBUTE_NORMAL, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { syscall.CloseHandle(handle) })
}

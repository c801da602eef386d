//go:build unix

package server

import (
	"os"
	"syscall"
)

// lockFile makes sure that no other process writes to the same log. The kernel releases
// the lock when the process ends.
func lockFile(f *os.File) error {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}

// unlockFile must come before Close: a child process that is just being started shares the file, and its lock.
func unlockFile(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }

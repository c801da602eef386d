package filelock

import (
	"errors"
	"os"
)

// ErrLocked reports that someone else holds the lock on a file.
var ErrLocked = errors.New("the file is locked")

// Try locks f without blocking and returns [ErrLocked] if the file is already locked. It also
// returns ErrLocked if the file has been removed or renamed since f was opened. Locking such a file
// wouldn't stop another process from locking the same path.
func Try(f *os.File) error {
	if err := lock(f); err != nil {
		return err
	}

	opened, err := f.Stat()
	if err != nil {
		return err
	}
	if atPath, err := os.Stat(f.Name()); err != nil || !os.SameFile(opened, atPath) {
		return ErrLocked
	}
	return nil
}

// Close unlocks and closes f. Closing alone isn't enough, because a child process that is still
// starting up shares the file descriptor and its lock.
func Close(f *os.File) error { return errors.Join(unlock(f), f.Close()) }

// Remove deletes the locked file f and closes it.
func Remove(f *os.File) error { return closeWith(f, os.Remove) }

// Rename moves the locked file f to a new path and closes it. Callers should sync f first to detect
// any write errors.
func Rename(f *os.File, to string) error {
	return closeWith(f, func(name string) error { return os.Rename(name, to) })
}

package filelock

import (
	"errors"
	"os"
)

// ErrLocked says that somebody else has the file.
var ErrLocked = errors.New("the file is locked")

// Try locks a file without waiting. It also returns ErrLocked if the last holder has removed or renamed the
// file since it was opened: a lock on that would keep nobody out.
func Try(f *os.File) error {
	if err := lock(f); err != nil {
		return err
	}
	opened, err := f.Stat()
	if err != nil {
		return err
	}
	if named, err := os.Stat(f.Name()); err != nil || !os.SameFile(opened, named) {
		return ErrLocked
	}
	return nil
}

// Close unlocks a file and closes it. Closing alone is not enough: a child process that is just being
// started shares the file, and its lock.
func Close(f *os.File) error { return errors.Join(unlock(f), f.Close()) }

// Remove deletes a locked file and closes it.
func Remove(f *os.File) error { return closeWith(f, os.Remove) }

// Rename moves a locked file and closes it. Sync it first, to learn of any failed write.
func Rename(f *os.File, to string) error {
	return closeWith(f, func(name string) error { return os.Rename(name, to) })
}

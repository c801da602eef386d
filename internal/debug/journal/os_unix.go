//go:build unix

package journal

import (
	"errors"
	"os"
	"syscall"
)

// lock makes sure that no other kstate writes to this file until it is closed.
func lock(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return errors.New("another kstate is writing to this file; choose another one with --journal")
	}
	return err
}

// unlock must come before Close: a child process that is just being started shares the file, and its lock.
func unlock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }

// syncDir makes new file names survive a power failure.
func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer d.Close()
	if err := d.Sync(); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, syscall.ENOTSUP) { // some file systems don't support it
		return err
	}
	return nil
}

func processID() int { return os.Getpid() }

package journal

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"kstate/internal/util/filelock"
	"kstate/internal/util/userfile"
)

// This file keeps a new recording from replacing a file that is in use or is not a journal.

// Check returns an error if Create would reject path. It leaves any existing file unchanged.
func Check(path string) error {
	replaceErr := withExistingJournal(path, filelock.Close)
	createErr := userfile.CheckCreatable(path)
	if err := cmp.Or(replaceErr, createErr); err != nil {
		return unwritableError(path, err)
	}
	return nil
}

func unwritableError(path string, err error) error {
	return fmt.Errorf("the journal %s cannot be written: %w", path, err)
}

// withExistingJournal opens and locks the file at path, if there is one, and passes it to use, which
// must close it. It returns an error instead if the file must not be replaced, because another
// process is writing to it or because it contains something other than a journal.
func withExistingJournal(path string, use func(*os.File) error) error {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.IsDir() || userfile.IsSpecial(path):
		return errors.New("it is not a regular file")
	}

	f, err := os.Open(path)
	if err != nil {
		return err
	}
	if err := lock(f); err != nil {
		f.Close()
		return err
	}

	header, err := readHeader(f)
	isJournal := err == nil && header.Format != 0
	if info.Size() > 0 && !isJournal {
		filelock.Close(f)
		return errors.New("the file there is not a kstate journal; move it away, or choose another with --journal")
	}
	return use(f)
}

// lock prevents other kstate processes from writing to f until it is closed.
func lock(f *os.File) error {
	err := filelock.Try(f)
	if errors.Is(err, filelock.ErrLocked) {
		return errors.New("another kstate is writing to this file; choose another one with --journal")
	}
	return err
}

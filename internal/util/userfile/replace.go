package userfile

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"kstate/internal/util/filelock"
)

// partialPrefix begins the name of a file that is still being written. Its writer has it locked.
const partialPrefix = ".kstate-partial-"

// Replace atomically replaces the file at path with the output of write, making it readable only by its
// owner. Even if the process is killed, the file has either its old contents or all of the new ones. Symbolic
// links are followed rather than replaced, and a pipe or device is written to directly.
func Replace(path string, write func(io.Writer) error) error {
	if IsSpecial(path) {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
		if err != nil {
			return withoutPath(err)
		}
		return withoutPath(cmp.Or(write(file), file.Close()))
	}
	file, target, err := createPartial(path)
	if err != nil {
		return err
	}
	removeAbandoned(file.Name())
	if err = write(file); err == nil {
		err = file.Sync()
	}
	if err != nil {
		filelock.Remove(file)
		return withoutPath(err)
	}
	if err := filelock.Rename(file, target); err != nil {
		os.Remove(file.Name())
		return errors.Unwrap(err)
	}
	return SyncDir(filepath.Dir(target))
}

// WriteFile is like [Replace] but takes the new contents as a byte slice.
func WriteFile(path string, data []byte) error {
	return Replace(path, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}

// CheckCreatable returns an error if [Replace] could not create a file at path, so that callers can
// fail before doing expensive work. It leaves no file behind.
func CheckCreatable(path string) error {
	if IsSpecial(path) { // the reader of a pipe would take a trial for the whole content
		return nil
	}
	file, _, err := createPartial(path)
	if err != nil {
		return err
	}
	return filelock.Remove(file)
}

// createPartial makes a locked file that can be renamed to the target of path.
func createPartial(path string) (file *os.File, target string, err error) {
	if target, err = Target(path); err != nil {
		return nil, "", err
	}
	for range 10 {
		if file, err = os.CreateTemp(filepath.Dir(target), partialPrefix); err != nil {
			return nil, "", withoutPath(err)
		}
		if !errors.Is(filelock.Try(file), filelock.ErrLocked) { // on a file system without locks, nobody removes it
			return file, target, nil
		}
		filelock.Remove(file) // another process has taken it for abandoned
	}
	return nil, "", filelock.ErrLocked
}

// removeAbandoned removes the partial files that killed processes have left beside our own.
func removeAbandoned(own string) {
	dir := filepath.Dir(own)
	entries, _ := os.ReadDir(dir) // cleaning up is no reason to fail
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), partialPrefix) || !e.Type().IsRegular() || e.Name() == filepath.Base(own) {
			continue
		}
		file, err := os.OpenFile(filepath.Join(dir, e.Name()), os.O_RDWR, 0)
		if err != nil {
			continue
		}
		if filelock.Try(file) == nil {
			filelock.Remove(file)
		} else {
			file.Close()
		}
	}
}

// SyncDir flushes a directory to disk so that its new entries survive a power failure. It does
// nothing if the platform or the permissions don't allow this.
func SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := os.Open(dir)
	if err == nil {
		err = cmp.Or(d.Sync(), d.Close())
	}
	if errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}

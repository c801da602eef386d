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

// Replace writes a file that only its owner can read. Whenever the process ends, the path has the old content or
// all of the new. A link stays a link, and a pipe or a device is written into.
func Replace(path string, write func(io.Writer) error) error {
	if IsSpecial(path) {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
		if err != nil {
			return withoutName(err)
		}
		return withoutName(cmp.Or(write(file), file.Close()))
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
		return withoutName(err)
	}
	if err := filelock.Rename(file, target); err != nil {
		os.Remove(file.Name())
		return errors.Unwrap(err)
	}
	return SyncDir(filepath.Dir(target))
}

// WriteFile is Replace for content that is in memory.
func WriteFile(path string, data []byte) error {
	return Replace(path, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}

// CheckCreatable tells why no file could be created at a path, before the work for it is done. It leaves
// nothing behind.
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
			return nil, "", withoutName(err)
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

// SyncDir makes new file names survive a power failure, where the system and the permissions allow that.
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

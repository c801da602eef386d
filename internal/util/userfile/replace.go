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

// partialPrefix starts the name of a partial file: the temporary file that Replace writes and then
// renames. Its writer keeps it locked, so an unlocked one was abandoned by a killed process.
const partialPrefix = ".kstate-partial-"

// Replace atomically replaces the file at path with the output of write, making it readable only by its
// owner. Even if the process is killed, the file has either its old contents or all of the new ones. Symbolic
// links are followed rather than replaced, and a pipe or device is written to directly.
func Replace(path string, write func(io.Writer) error) error {
	if IsSpecial(path) {
		return writeDirectly(path, write)
	}

	partial, target, err := createPartial(path)
	if err != nil {
		return err
	}
	removeAbandoned(partial.Name())

	err = write(partial)
	if err == nil {
		err = partial.Sync()
	}
	if err != nil {
		filelock.Remove(partial)
		return withoutPath(err)
	}

	if err := filelock.Rename(partial, target); err != nil {
		os.Remove(partial.Name())
		return errors.Unwrap(err) // an *os.LinkError would name both paths
	}
	return SyncDir(filepath.Dir(target))
}

func writeDirectly(path string, write func(io.Writer) error) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return withoutPath(err)
	}
	writeErr := write(file)
	closeErr := file.Close()
	return withoutPath(cmp.Or(writeErr, closeErr))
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
	if IsSpecial(path) { // opening and closing a pipe would make its reader see EOF
		return nil
	}
	file, _, err := createPartial(path)
	if err != nil {
		return err
	}
	return filelock.Remove(file)
}

// createPartial resolves the links in path and creates a locked partial file next to the target.
func createPartial(path string) (partial *os.File, target string, err error) {
	target, err = Target(path)
	if err != nil {
		return nil, "", err
	}

	// Until the new file is locked, another process may take it for abandoned. If so, try again.
	const attempts = 10
	for range attempts {
		partial, err = os.CreateTemp(filepath.Dir(target), partialPrefix)
		if err != nil {
			return nil, "", withoutPath(err)
		}
		// Other errors are harmless. On a file system without locks, no process removes the file.
		if err := filelock.Try(partial); !errors.Is(err, filelock.ErrLocked) {
			return partial, target, nil
		}
		filelock.Remove(partial)
	}
	return nil, "", filelock.ErrLocked
}

// removeAbandoned removes the abandoned partial files in the same directory as ownPartial. It
// ignores errors, because a failed clean-up is no reason to fail the write.
func removeAbandoned(ownPartial string) {
	dir := filepath.Dir(ownPartial)
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		isPartial := strings.HasPrefix(e.Name(), partialPrefix) && e.Type().IsRegular()
		if !isPartial || e.Name() == filepath.Base(ownPartial) {
			continue
		}

		file, err := os.OpenFile(filepath.Join(dir, e.Name()), os.O_RDWR, 0)
		if err != nil {
			continue
		}
		if err := filelock.Try(file); err != nil {
			file.Close()
			continue
		}
		filelock.Remove(file)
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
		syncErr := d.Sync()
		closeErr := d.Close()
		err = cmp.Or(syncErr, closeErr)
	}
	if errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}

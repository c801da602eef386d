package userfile

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// partialPrefix starts the name of a partial file: the temporary file that Replace writes and then
// renames. Only a killed process leaves one behind.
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
	defer os.Remove(partial.Name()) // does nothing once the file has been renamed

	err = write(partial)
	if err == nil {
		err = partial.Sync()
	}
	closeErr := partial.Close()
	if err := cmp.Or(err, closeErr); err != nil {
		return withoutPath(err)
	}

	if err := os.Rename(partial.Name(), target); err != nil {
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
	file.Close()
	return os.Remove(file.Name())
}

// createPartial resolves the links in path and creates a partial file next to the target.
func createPartial(path string) (partial *os.File, target string, err error) {
	target, err = Target(path)
	if err != nil {
		return nil, "", err
	}

	partial, err = os.CreateTemp(filepath.Dir(target), partialPrefix)
	return partial, target, withoutPath(err)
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

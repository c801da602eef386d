package userfile

import (
	"errors"
	"os"
	"path/filepath"
)

// CheckCreatable tells why no file could be created at a path, before the work for it is done. It leaves
// nothing behind. The error does not have the path.
func CheckCreatable(path string) error {
	file, err := CreateBeside(path)
	if err != nil {
		return err
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}

// CreateBeside makes a temporary file that can be renamed to path. The error does not have the path.
func CreateBeside(path string) (*os.File, error) {
	file, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	return file, errors.Unwrap(err)
}

package userfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

const maxLinks = 255

// Target resolves the symbolic links in path and returns the path of the final target, which need not exist.
func Target(path string) (string, error) {
	// The system refuses some links, such as those of other users in /tmp.
	if _, err := os.Stat(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", withoutPath(err)
	}
	for range maxLinks {
		dir, name := filepath.Split(path)
		dir, err := filepath.EvalSymlinks(dir + ".")
		if err != nil {
			return "", withoutPath(err)
		}
		path = filepath.Join(dir, name)
		next, err := os.Readlink(path)
		if err != nil || isDescriptor(path) {
			return path, nil
		}
		if !filepath.IsAbs(next) {
			next = dir + string(filepath.Separator) + next // Join would drop a link that stands before ".."
		}
		path = next
	}
	return "", errors.New("too many levels of symbolic links")
}

// IsSpecial reports whether path refers to a pipe, a device or an open file descriptor such as /dev/stdout.
func IsSpecial(path string) bool {
	info, err := os.Stat(path)
	if err != nil || info.IsDir() {
		return false
	}
	target, _ := Target(path)
	return !info.Mode().IsRegular() || isDescriptor(target)
}

func isDescriptor(path string) bool {
	dir := filepath.Dir(path)
	return dir == "/dev/fd" || strings.HasPrefix(dir, "/proc/") && filepath.Base(dir) == "fd"
}

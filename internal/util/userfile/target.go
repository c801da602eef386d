package userfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// maxLinks is the longest chain of symbolic links that Target follows.
const maxLinks = 255

// Target resolves the symbolic links in path and returns the path of the final target, which need not exist.
func Target(path string) (string, error) {
	// Don't follow a link that the system refuses to follow, such as another user's link in /tmp.
	if _, err := os.Stat(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", withoutPath(err)
	}

	// filepath.EvalSymlinks fails if the target doesn't exist. So use it only for the directory, and
	// follow the last element one link at a time.
	for range maxLinks {
		dir, name := filepath.Split(path)
		dir, err := filepath.EvalSymlinks(dir + ".") // dir is empty or ends with a separator
		if err != nil {
			return "", withoutPath(err)
		}
		path = filepath.Join(dir, name)

		next, err := os.Readlink(path)
		if err != nil || isDescriptor(path) {
			return path, nil // there is no further link to follow
		}
		if !filepath.IsAbs(next) {
			// filepath.Join would simplify "link/..", which changes its meaning.
			next = dir + string(filepath.Separator) + next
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

// isDescriptor reports whether path names an open file descriptor, as /dev/fd/1 and /proc/42/fd/1 do.
func isDescriptor(path string) bool {
	dir := filepath.Dir(path)
	return dir == "/dev/fd" || (strings.HasPrefix(dir, "/proc/") && filepath.Base(dir) == "fd")
}

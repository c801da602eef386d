package contexts

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"kstate/internal/userfile"
)

// File is the path of a file of contexts.
type File string

// DefaultFile is kstate/contexts.json in $XDG_CONFIG_HOME, or else in the user's configuration directory.
func DefaultFile() (File, error) {
	dir := os.Getenv("XDG_CONFIG_HOME")
	if !filepath.IsAbs(dir) { // os.UserConfigDir heeds it only on some systems
		var err error
		if dir, err = os.UserConfigDir(); err != nil {
			return "", fmt.Errorf("cannot find the file of contexts: %w", err)
		}
	}
	return File(filepath.Join(dir, "kstate", "contexts.json")), nil
}

// Read returns all contexts. A file that is not there has none.
func (f File) Read() (Set, error) {
	text, err := userfile.ReadFile(string(f))
	if errors.Is(err, fs.ErrNotExist) {
		return Set{}, nil
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	s, err := decode([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	return s, nil
}

// Resolve makes a path from the file absolute. It may begin with ~/, or be relative to the file.
func (f File) Resolve(path string) string {
	if rest, ok := strings.CutPrefix(path, "~/"); ok {
		if home, err := os.UserHomeDir(); err == nil {
			return filepath.Join(home, rest)
		}
	}
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(string(f)), path)
}

// Update reads the file, lets change edit the contexts, and replaces the file in one step. After any
// error, the file is as it was. Other updates wait meanwhile.
func (f File) Update(change func(Set) error) error {
	path := string(f)
	if target, err := filepath.EvalSymlinks(path); err == nil { // a link into a repository of dotfiles must stay one
		path = target
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	next, err := lock(path + ".lock")
	if err != nil {
		return err
	}
	err = errors.Join(f.writeChanged(next, change), next.Close())
	if err == nil {
		err = os.Rename(next.Name(), path)
	}
	if err != nil {
		os.Remove(next.Name())
	}
	return err
}

func (f File) writeChanged(to *os.File, change func(Set) error) error {
	s, err := f.Read()
	if err != nil {
		return err
	}
	if err := change(s); err != nil {
		return err
	}
	data, err := encode(s)
	if err != nil {
		return err
	}
	if _, err := decode(data); err != nil {
		return fmt.Errorf("not saved, because %s could not be read afterwards: %w", f, err)
	}
	if _, err := to.Write(data); err != nil {
		return err
	}
	return to.Sync()
}

// lockTimeout is how long another update may keep the lock.
const lockTimeout = 10 * time.Second

// lock creates a file that only one process can have. As in git, that file then becomes the new version.
func lock(path string) (*os.File, error) {
	for end := time.Now().Add(lockTimeout); ; time.Sleep(10 * time.Millisecond) {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if !errors.Is(err, fs.ErrExist) {
			return file, err
		}
		if time.Now().After(end) {
			return nil, fmt.Errorf("another kstate is changing the contexts. If none is running, remove %s", path)
		}
	}
}

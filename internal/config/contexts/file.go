package contexts

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"kstate/internal/util/filelock"
	"kstate/internal/util/userfile"
)

// A File is the path of a contexts file.
type File string

// DefaultFile returns the path of kstate/contexts.json under $XDG_CONFIG_HOME or, by default, the
// user's configuration directory.
func DefaultFile() (File, error) {
	// os.UserConfigDir honours XDG_CONFIG_HOME only on some systems.
	dir := os.Getenv("XDG_CONFIG_HOME")
	if !filepath.IsAbs(dir) {
		var err error
		if dir, err = os.UserConfigDir(); err != nil {
			return "", fmt.Errorf("cannot find the contexts file: %w", err)
		}
	}
	return File(filepath.Join(dir, "kstate", "contexts.json")), nil
}

// Read returns all the contexts in the file, or an empty set if the file doesn't exist.
func (f File) Read() (Set, error) {
	text, err := userfile.ReadFile(string(f))
	if errors.Is(err, fs.ErrNotExist) {
		return Set{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}

	s, err := decode([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	return s, nil
}

// Resolve resolves a path found in the contexts file. It expands a leading ~/ to the home directory
// and interprets relative paths relative to the file's directory.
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

// Update reads the contexts, calls change to edit them and atomically replaces the file. It holds a
// lock throughout, so concurrent updates wait. On error, the file is left unchanged.
func (f File) Update(change func(Set) error) error {
	if err := os.MkdirAll(filepath.Dir(string(f)), 0o700); err != nil {
		return err
	}

	// Follow symbolic links, so that all links to one file share its lock.
	path, err := userfile.Target(string(f))
	if err != nil {
		return fmt.Errorf("%s: %w", f, err)
	}
	held, err := lock(path + ".lock")
	if err != nil {
		return err
	}
	defer filelock.Remove(held)

	s, err := f.Read()
	if err != nil {
		return err
	}
	if err := change(s); err != nil {
		return err
	}

	// Write the file only if kstate will be able to read it again.
	data, err := encode(s)
	if err != nil {
		return err
	}
	if _, err := decode(data); err != nil {
		return fmt.Errorf("not saved, because %s could not be read afterwards: %w", f, err)
	}
	if err := userfile.WriteFile(path, data); err != nil {
		return fmt.Errorf("%s: %w", f, err)
	}
	return nil
}

const (
	lockTimeout      = 10 * time.Second // how long to wait for another update to finish
	lockPollInterval = 10 * time.Millisecond
)

// lock creates and locks the file at path, waiting up to lockTimeout if another process holds it.
func lock(path string) (*os.File, error) {
	deadline := time.Now().Add(lockTimeout)
	for time.Now().Before(deadline) {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
		if err != nil {
			return nil, err
		}

		err = filelock.Try(file)
		if err == nil {
			return file, nil
		}
		file.Close()
		if !errors.Is(err, filelock.ErrLocked) {
			return nil, fmt.Errorf("cannot lock %s: %w", path, err)
		}
		time.Sleep(lockPollInterval)
	}
	return nil, fmt.Errorf("another kstate is changing the contexts: %s is still locked after %v", path, lockTimeout)
}

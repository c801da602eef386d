package config

import (
	"os"
	"path/filepath"
)

// StateDirHint is the advice to give when a file can't be written to StateDir. It suggests the
// environment variable because, unlike a flag, that helps with all such files.
const StateDirHint = "set XDG_STATE_HOME to a writable directory"

// StateDir returns the directory for kstate's state files, which is $XDG_STATE_HOME/kstate or, by
// default, ~/.local/state/kstate.
func StateDir() (string, error) {
	dir := os.Getenv("XDG_STATE_HOME")
	if !filepath.IsAbs(dir) { // the XDG specification says to ignore relative paths
		home, err := os.UserHomeDir()
		if err != nil {
			return "", err
		}
		dir = filepath.Join(home, ".local", "state")
	}
	return filepath.Join(dir, "kstate"), nil
}

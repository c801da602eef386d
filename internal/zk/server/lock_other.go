//go:build !unix

package server

import "os"

// lockFile does nothing, because this system has no flock. The user must make sure that
// only one process uses a data directory.
func lockFile(*os.File) error { return nil }

func unlockFile(*os.File) error { return nil }

//go:build !unix

package journal

import "os"

// lock does nothing: there are no file locks on this system.
func lock(*os.File) error { return nil }

func unlock(*os.File) error { return nil }

// syncDir does nothing: directories can't be synced on this system.
func syncDir(string) error { return nil }

func processID() int { return os.Getpid() }

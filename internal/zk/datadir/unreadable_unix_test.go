//go:build unix

package datadir

import (
	"net"
	"os"
	"testing"
)

// makeUnreadable replaces a file with a socket. Unlike a change of permissions, that also keeps root
// from opening it.
func makeUnreadable(t *testing.T, path string) {
	t.Helper()
	originalDir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}

	// A socket's path is limited to about 100 bytes, so create it under a relative name and move it.
	t.Chdir(t.TempDir())
	defer t.Chdir(originalDir)
	socket, err := net.Listen("unix", "socket")
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()

	if err := os.Rename("socket", path); err != nil {
		t.Fatal(err)
	}
}

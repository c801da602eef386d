//go:build unix

package datadir

import (
	"net"
	"os"
	"testing"
)

// closeFile puts a socket in the place of a file, which nobody can open, not even root.
func closeFile(t *testing.T, path string) {
	t.Helper()
	home, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir()) // the address of a socket has room for only about 100 bytes
	defer t.Chdir(home)
	socket, err := net.Listen("unix", "socket")
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	if err := os.Rename("socket", path); err != nil {
		t.Fatal(err)
	}
}

package oserr

import (
	"net"
	"os"
	"testing"
)

func TestRefusedConnection(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	// No other process can take the client's port, and nothing listens on it.
	_, err = net.Dial("tcp", client.LocalAddr().String())

	if !IsRefused(err) {
		t.Errorf("IsRefused(%#v) = false, want true", err)
	}
	if IsBrokenPipe(err) {
		t.Errorf("IsBrokenPipe(%#v) = true, want false", err)
	}
}

func TestBrokenPipe(t *testing.T) {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	reader.Close()

	_, err = writer.WriteString("x")

	if !IsBrokenPipe(err) {
		t.Errorf("IsBrokenPipe(%#v) = false, want true", err)
	}
	if IsRefused(err) {
		t.Errorf("IsRefused(%#v) = true, want false", err)
	}
}

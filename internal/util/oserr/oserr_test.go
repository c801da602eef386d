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
	_, err = net.Dial("tcp", client.LocalAddr().String()) // this port is ours, and does not listen
	if !IsRefused(err) || IsBrokenPipe(err) {
		t.Errorf("%#v is not recognized", err)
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
	if !IsBrokenPipe(err) || IsRefused(err) {
		t.Errorf("%#v is not recognized", err)
	}
}

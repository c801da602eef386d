package realkafka

import (
	"io"
	"net"
	"testing"
)

// listen calls serve in a new goroutine for each connection to address, until the test ends.
func listen(t testing.TB, address string, serve func(net.Conn)) {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })

	go func() {
		for {
			peer, err := listener.Accept()
			if err != nil {
				return
			}
			go serve(peer)
		}
	}()
}

// relay copies in both directions until either side hangs up.
func relay(peer, server net.Conn) {
	go func() {
		_, _ = io.Copy(peer, server)
		peer.Close()
	}()
	_, _ = io.Copy(server, peer)
}

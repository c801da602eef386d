package realkafka

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"testing"
)

// A dead broker must be able to get its port back. So ports are chosen below the kernel's ephemeral
// range: otherwise a client that dials the dead broker could be given that very port as its own.
const (
	lowestPort            = 15000
	minPortCount          = 1000 // an ephemeral range that leaves no more ports than this is ignored
	defaultEphemeralStart = 32768
	portsToTry            = 200
)

// usedPorts holds the ports that FreePort has returned.
var usedPorts = struct {
	sync.Mutex
	set map[int]bool
}{set: map[int]bool{}}

// FreePort returns a free loopback port that it has not returned before.
func FreePort(t testing.TB) int {
	t.Helper()
	limit := ephemeralStart()
	usedPorts.Lock()
	defer usedPorts.Unlock()

	var lastErr error
	for range portsToTry {
		port := lowestPort + rand.IntN(limit-lowestPort)
		if usedPorts.set[port] {
			continue
		}
		listener, err := net.Listen("tcp", loopback(port))
		if err != nil {
			lastErr = err
			continue
		}
		listener.Close()
		usedPorts.set[port] = true
		return port
	}
	t.Fatalf("no free loopback port in %d tries; the last error: %v", portsToTry, lastErr)
	return 0
}

// ephemeralStart returns the lowest port that the kernel gives to outgoing connections.
func ephemeralStart() int {
	data, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	if err != nil {
		return defaultEphemeralStart
	}
	var start int
	if _, err := fmt.Sscan(string(data), &start); err != nil || start <= lowestPort+minPortCount {
		return defaultEphemeralStart
	}
	return start
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

func localhost(port int) string { return fmt.Sprintf("localhost:%d", port) }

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

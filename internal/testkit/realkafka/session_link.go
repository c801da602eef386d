package realkafka

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"time"
)

// SessionLink is a proxy between one broker and ZooKeeper. Combined with a long session timeout, it
// makes the broker's session end when the test calls Cut, and not because the machine is busy.
type SessionLink struct {
	Addr   string // where the proxy listens
	target string // where ZooKeeper listens

	mu              sync.Mutex
	cut             bool
	peers           []net.Conn
	connectResponse []byte // the most recent one that ZooKeeper sent to the broker
}

// A ConnectResponse holds a protocol version, a session timeout, a session ID and a password. A
// ConnectRequest is the same, but has the last seen zxid after the protocol version.
const (
	protocolVersionSize = 4
	sessionTimeoutSize  = 4
	zxidSize            = 8
)

// maxPacketSize is ZooKeeper's default limit. Read as a size, a four-letter command such as "srvr" is 2 GB.
const maxPacketSize = 1 << 20

// closeSessionRequest has xid 1 and opcode -11.
var closeSessionRequest = []byte{0, 0, 0, 1, 0xff, 0xff, 0xff, 0xf5}

// StartSessionLink starts a proxy to the ZooKeeper server at target.
func StartSessionLink(t testing.TB, target string) *SessionLink {
	t.Helper()
	l := &SessionLink{Addr: loopback(FreePort(t)), target: target}
	listen(t, l.Addr, l.serve)
	return l
}

func (l *SessionLink) serve(peer net.Conn) {
	defer peer.Close()
	server, err := net.Dial("tcp", l.target)
	if err != nil {
		return
	}
	defer server.Close()

	connectRequest, err := readPacket(peer)
	if err != nil {
		return
	}
	if connected := l.forwardHandshake(peer, server, connectRequest); connected {
		relay(peer, server)
	}
}

// forwardHandshake passes a ConnectRequest to the server and the response to the peer, unless the
// link is cut. It reports whether it succeeded.
func (l *SessionLink) forwardHandshake(peer, server net.Conn, connectRequest []byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut {
		return false
	}

	response, err := roundTrip(server, connectRequest)
	if err != nil {
		return false
	}
	l.connectResponse = response
	l.peers = append(l.peers, peer)
	return writePacket(peer, response) == nil
}

// Cut disconnects the broker, refuses its new connections, and ends its session.
func (l *SessionLink) Cut() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut = true
	for _, peer := range l.peers {
		peer.Close()
	}
	l.peers = nil

	response := l.connectResponse
	l.connectResponse = nil
	if !grantsSession(response) {
		return nil
	}
	return closeSession(l.target, response)
}

// closeSession takes over the session that connectResponse granted, and closes it.
func closeSession(address string, connectResponse []byte) error {
	server, err := net.Dial("tcp", address)
	if err != nil {
		return err
	}
	defer server.Close()

	lastZxid := make([]byte, zxidSize)
	request := slices.Concat(connectResponse[:protocolVersionSize], lastZxid, connectResponse[protocolVersionSize:])
	response, err := roundTrip(server, request)
	if err != nil {
		return err
	}
	if !grantsSession(response) {
		return nil // it has already expired
	}

	_, err = roundTrip(server, closeSessionRequest)
	return err
}

// Repair lets the broker connect again.
func (l *SessionLink) Repair() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut = false
}

// grantsSession reports whether a ConnectResponse grants a session. If the session has expired, the
// response has a timeout of 0.
func grantsSession(connectResponse []byte) bool {
	if len(connectResponse) <= protocolVersionSize+sessionTimeoutSize {
		return false
	}
	return binary.BigEndian.Uint32(connectResponse[protocolVersionSize:]) != 0
}

// roundTrip sends a packet and returns the response. If that takes too long, it closes the connection.
func roundTrip(server net.Conn, packet []byte) ([]byte, error) {
	timeout := time.AfterFunc(dialTimeout, func() { server.Close() })
	defer timeout.Stop()
	if err := writePacket(server, packet); err != nil {
		return nil, err
	}
	return readPacket(server)
}

func writePacket(to io.Writer, packet []byte) error {
	size := binary.BigEndian.AppendUint32(nil, uint32(len(packet)))
	_, err := to.Write(append(size, packet...))
	return err
}

func readPacket(from io.Reader) ([]byte, error) {
	var size uint32
	if err := binary.Read(from, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > maxPacketSize {
		return nil, fmt.Errorf("a packet cannot have %d bytes", size)
	}

	packet := make([]byte, size)
	_, err := io.ReadFull(from, packet)
	return packet, err
}

package realkafka

import (
	"encoding/binary"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"time"
)

// SessionLink is a proxy between one broker and ZooKeeper. With it and a long timeout, a session ends when the
// test says so, and never because the machine is busy.
type SessionLink struct {
	Addr   string
	target string

	mu    sync.Mutex
	cut   bool
	peers []net.Conn
	// granted is ZooKeeper's last answer to a new connection: protocol, timeout, session id and password.
	granted []byte
}

// StartSessionLink starts a proxy to the ZooKeeper server at target.
func StartSessionLink(t testing.TB, target string) *SessionLink {
	t.Helper()
	l := &SessionLink{Addr: loopback(freePort(t)), target: target}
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
	if hello, err := readPacket(peer); err == nil && l.admit(peer, server, hello) {
		relay(peer, server)
	}
}

func (l *SessionLink) admit(peer, server net.Conn, hello []byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut {
		return false
	}
	granted, err := exchange(server, hello)
	if err != nil {
		return false
	}
	l.granted, l.peers = granted, append(l.peers, peer)
	return writePacket(peer, granted) == nil
}

// Cut shuts the broker out, and ends its session by taking it over and closing it.
func (l *SessionLink) Cut() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, peer := range l.peers {
		peer.Close()
	}
	granted := l.granted
	l.cut, l.peers, l.granted = true, nil, nil
	if !isSession(granted) {
		return nil
	}
	server, err := net.Dial("tcp", l.target)
	if err != nil {
		return err
	}
	defer server.Close()
	lastZxid := make([]byte, 8) // all that the request has more than the answer
	if granted, err = exchange(server, slices.Concat(granted[:4], lastZxid, granted[4:])); err != nil || !isSession(granted) {
		return err
	}
	_, err = exchange(server, []byte{0, 0, 0, 1, 0xff, 0xff, 0xff, 0xf5}) // xid 1, closeSession
	return err
}

// Repair lets the broker in again.
func (l *SessionLink) Repair() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut = false
}

// isSession is false for the answer that a session has ended, which has no timeout.
func isSession(granted []byte) bool {
	return len(granted) > 8 && binary.BigEndian.Uint32(granted[4:]) != 0
}

func exchange(server net.Conn, packet []byte) ([]byte, error) {
	defer time.AfterFunc(dialTimeout, func() { server.Close() }).Stop()
	if err := writePacket(server, packet); err != nil {
		return nil, err
	}
	return readPacket(server)
}

func writePacket(to io.Writer, packet []byte) error {
	_, err := to.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(packet))), packet...))
	return err
}

func readPacket(from io.Reader) ([]byte, error) {
	var size uint32
	if err := binary.Read(from, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	packet := make([]byte, size)
	_, err := io.ReadFull(from, packet)
	return packet, err
}

package lab_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"
)

// A link is a TCP proxy for ZooKeeper or Kafka that simulates a failing network. It forwards any number
// of local ports. After a given number of packets (length-prefixed messages), its fault begins on all
// of them:
//
//	link := newLink(t, stalls, 10)
//	proxyPort := link.forward(zooKeeperPort)
type link struct {
	t            *testing.T
	fault        linkFault
	editResponse func(packet []byte) // changes the servers' packets in place; may be nil
	testEnded    chan struct{}

	mu          sync.Mutex
	packetsLeft int // before the fault begins; negative once it has
	listeners   []*net.TCPListener
	conns       []net.Conn
}

type linkFault string

const (
	noFault linkFault = "none"
	delays  linkFault = "delay" // each packet is late
	stalls  linkFault = "stall" // connections are accepted and stay open, but nothing passes
	cuts    linkFault = "cut"   // connections are closed, and new ones are refused
	drops   linkFault = "drop"  // nothing passes, and connection attempts get no reply, as behind a firewall
)

func newLink(t *testing.T, fault linkFault, afterPackets int) *link {
	l := &link{t: t, fault: fault, packetsLeft: afterPackets, testEnded: make(chan struct{})}
	t.Cleanup(func() {
		close(l.testEnded)
		l.closeAll()
	})
	return l
}

// forward starts to proxy a local port, and returns the proxy's port.
func (l *link) forward(serverPort int) int {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		l.t.Fatal(err)
	}
	l.listeners = append(l.listeners, listener)
	go l.acceptConnections(listener, serverPort)
	return listener.Addr().(*net.TCPAddr).Port
}

func (l *link) acceptConnections(listener net.Listener, serverPort int) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(serverPort))
		if err != nil {
			client.Close()
			continue
		}

		l.mu.Lock()
		l.conns = append(l.conns, client, server)
		l.mu.Unlock()
		go l.relay(client, server, nil)
		go l.relay(server, client, l.editResponse)
	}
}

// relay copies packets in one direction, subject to the link's fault.
func (l *link) relay(from, to net.Conn, edit func([]byte)) {
	defer to.Close()
	for {
		packet, ok := readPacket(from)
		if !ok {
			return
		}
		if edit != nil {
			edit(packet)
		}

		switch l.countPacket() {
		case delays:
			time.Sleep(40 * time.Millisecond)
		case stalls, drops, cuts:
			<-l.testEnded
			return
		}
		to.Write(packet)
	}
}

// readPacket reads one message, including its four-byte length prefix.
func readPacket(conn net.Conn) (packet []byte, ok bool) {
	prefix := make([]byte, 4)
	if _, err := io.ReadFull(conn, prefix); err != nil {
		return nil, false
	}
	length := binary.BigEndian.Uint32(prefix)
	if length > 1<<24 {
		return nil, false // not a length, but one of ZooKeeper's four-letter commands
	}

	packet = append(prefix, make([]byte, length)...)
	_, err := io.ReadFull(conn, packet[4:])
	return packet, err == nil
}

// countPacket counts a packet, starts the fault if it is due, and returns the fault that applies.
func (l *link) countPacket() linkFault {
	l.mu.Lock()
	left := l.packetsLeft
	l.packetsLeft--
	l.mu.Unlock()

	if left > 0 {
		return noFault
	}
	if left == 0 {
		switch l.fault {
		case cuts:
			l.closeAll()
			l.reservePorts()
		case drops:
			l.dropNewConnections()
		}
	}
	return l.fault
}

func (l *link) closeAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, listener := range l.listeners {
		listener.Close()
	}
	for _, conn := range l.conns {
		conn.Close()
	}
}

// reservePorts binds the closed ports without listening on them. Otherwise, another link could be given
// one, and would accept the connections that must be refused.
func (l *link) reservePorts() {
	for _, listener := range l.listeners {
		fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
		if err != nil {
			continue
		}
		port := listener.Addr().(*net.TCPAddr).Port
		syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1) // its connections may still be closing
		syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: port})
		go func() {
			<-l.testEnded
			syscall.Close(fd)
		}()
	}
}

// dropNewConnections makes Linux ignore connection attempts, which it does when a port's backlog is full.
func (l *link) dropNewConnections() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, listener := range l.listeners {
		// Stop accepting, and shrink the backlog to its minimum.
		listener.SetDeadline(time.Now())
		raw, _ := listener.SyscallConn()
		raw.Control(func(fd uintptr) { syscall.Listen(int(fd), 0) })

		// Fill the backlog.
		for range 2 {
			if conn, err := net.DialTimeout("tcp", listener.Addr().String(), 50*time.Millisecond); err == nil {
				l.conns = append(l.conns, conn)
			}
		}
	}
}

// replacePorts replaces each key of ports with its value. The packet's length doesn't change, because
// the ports that the kernel assigns all have five digits.
func replacePorts(packet []byte, ports map[int]int) {
	for oldPort, newPort := range ports {
		replacements := portEncodings(newPort)
		for i, old := range portEncodings(oldPort) {
			copy(packet, bytes.ReplaceAll(packet, old, replacements[i]))
		}
	}
}

// portEncodings returns the forms in which a local port can appear in a packet.
func portEncodings(port int) [][]byte {
	return [][]byte{
		[]byte("127.0.0.1:" + strconv.Itoa(port)),                        // an endpoint in a broker's registration
		[]byte(`"port":` + strconv.Itoa(port)),                           // the registration's legacy field
		binary.BigEndian.AppendUint32([]byte("127.0.0.1"), uint32(port)), // Kafka's wire protocol
	}
}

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

// linkFault is what a link does from some moment on.
type linkFault string

const (
	noFault linkFault = "none"
	delays  linkFault = "delay" // each packet is late
	stalls  linkFault = "stall" // connections are made and stay open, but nothing passes
	cuts    linkFault = "cut"   // connections are closed, and new ones are refused
	drops   linkFault = "drop"  // nothing passes, and attempts to connect get no answer, as behind a firewall
)

// link is a proxy before some ports. Its fault begins after a number of packets, on all of them.
type link struct {
	t     *testing.T
	fault linkFault
	edit  func(packet []byte) // changes what a server sends; may be nil
	ended chan struct{}

	mu        sync.Mutex
	left      int // packets before the fault
	listeners []*net.TCPListener
	conns     []net.Conn
}

func newLink(t *testing.T, fault linkFault, after int) *link {
	l := &link{t: t, fault: fault, left: after, ended: make(chan struct{})}
	t.Cleanup(func() {
		close(l.ended)
		l.closeAll()
	})
	return l
}

// forward returns a port that leads to another.
func (l *link) forward(port int) int {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		l.t.Fatal(err)
	}
	l.listeners = append(l.listeners, listener)
	go func() {
		for peer, err := listener.Accept(); err == nil; peer, err = listener.Accept() {
			server, err := net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(port))
			if err != nil {
				peer.Close()
				continue
			}
			l.mu.Lock()
			l.conns = append(l.conns, peer, server)
			l.mu.Unlock()
			go l.relay(peer, server, nil)
			go l.relay(server, peer, l.edit)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port
}

// relay passes packets on. Those of both Kafka and ZooKeeper begin with their length.
func (l *link) relay(from, to net.Conn, edit func([]byte)) {
	defer to.Close()
	for {
		head := make([]byte, 4)
		if _, err := io.ReadFull(from, head); err != nil || binary.BigEndian.Uint32(head) > 1<<24 { // that is a four-letter word
			return
		}
		packet := append(head, make([]byte, binary.BigEndian.Uint32(head))...)
		if _, err := io.ReadFull(from, packet[4:]); err != nil {
			return
		}
		if edit != nil {
			edit(packet)
		}
		switch l.count() {
		case delays:
			time.Sleep(40 * time.Millisecond)
		case stalls, drops, cuts:
			<-l.ended
			return
		}
		to.Write(packet)
	}
}

// count takes a packet, and returns the fault that it meets.
func (l *link) count() linkFault {
	l.mu.Lock()
	l.left--
	left := l.left
	l.mu.Unlock()
	switch {
	case left >= 0:
		return noFault
	case left == -1 && l.fault == cuts:
		l.closeAll()
		l.reservePorts()
	case left == -1 && l.fault == drops:
		l.dropNewConnections()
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

// reservePorts binds the closed ports without listening. Otherwise another link could get one, and answer there.
func (l *link) reservePorts() {
	for _, listener := range l.listeners {
		fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
		if err != nil {
			continue
		}
		syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1) // its connections may still be closing
		syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: listener.Addr().(*net.TCPAddr).Port})
		go func() {
			<-l.ended
			syscall.Close(fd)
		}()
	}
}

// dropNewConnections fills the backlog of each port, after which Linux ignores attempts to connect.
func (l *link) dropNewConnections() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, listener := range l.listeners {
		listener.SetDeadline(time.Now()) // it accepts no more
		raw, _ := listener.SyscallConn()
		raw.Control(func(fd uintptr) { syscall.Listen(int(fd), 0) })
		for range 2 {
			if conn, err := net.DialTimeout("tcp", listener.Addr().String(), 50*time.Millisecond); err == nil {
				l.conns = append(l.conns, conn)
			}
		}
	}
}

// replacePorts changes the ports in a packet, as text and as Kafka's numbers behind a host. The kernel gives all ports
// five digits.
func replacePorts(packet []byte, ports map[int]int) {
	forms := func(port int) [][]byte {
		text := strconv.Itoa(port)
		return [][]byte{[]byte("127.0.0.1:" + text), []byte(`"port":` + text), binary.BigEndian.AppendUint32([]byte("127.0.0.1"), uint32(port))}
	}
	for from, to := range ports {
		for i, old := range forms(from) {
			copy(packet, bytes.ReplaceAll(packet, old, forms(to)[i]))
		}
	}
}

package realkafka

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"
	"time"
)

// Link is a proxy in front of the listener that a broker has for other brokers. It tells peers apart by the client
// id of their first request, and can shut out or slow down single ones.
type Link struct {
	address, target string

	mu      sync.Mutex
	refused map[string]bool
	rates   map[string]int // in bytes per second
	peers   map[net.Conn]string
}

func startLink(t testing.TB) *Link {
	t.Helper()
	l := &Link{address: loopback(freePort(t)), target: loopback(freePort(t)), refused: map[string]bool{}, rates: map[string]int{}, peers: map[net.Conn]string{}}
	listen(t, l.address, l.serve)
	return l
}

// listen serves each connection to an address, until the test ends.
func listen(t testing.TB, address string, serve func(net.Conn)) {
	t.Helper()
	server, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	go func() {
		for peer, err := server.Accept(); err == nil; peer, err = server.Accept() {
			go serve(peer)
		}
	}()
}

// Link returns the link in front of a broker. It needs Options.Links.
func (c *Cluster) Link(id int32) *Link { return c.links[id] }

// addTo gives a broker the listeners CLIENT and INTERNAL.
func (l *Link) addTo(conf map[string]string, client, advertised string) {
	conf["listeners"] = "CLIENT://" + client + ",INTERNAL://" + l.target
	conf["advertised.listeners"] = "CLIENT://" + advertised + ",INTERNAL://" + l.address
	conf["listener.security.protocol.map"], conf["inter.broker.listener.name"] = "CLIENT:PLAINTEXT,INTERNAL:PLAINTEXT", "INTERNAL"
}

// CutController shuts out the controller on this broker.
func (l *Link) CutController(id int32) { l.cut(fmt.Sprint(id)) }

// CutFollower shuts out the fetcher of this broker.
func (l *Link) CutFollower(id int32) { l.cut(fetcherOf(id)) }

// SlowFollower limits what the fetcher of this broker gets, in bytes per second.
func (l *Link) SlowFollower(id int32, rate int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rates[fetcherOf(id)] = rate
}

// slowConn is a peer's connection, to which writes take as long as its rate demands.
type slowConn struct {
	net.Conn
	link *Link
	name string
}

func (c slowConn) Write(data []byte) (int, error) {
	c.link.mu.Lock()
	rate := c.link.rates[c.name]
	c.link.mu.Unlock()
	if rate > 0 {
		time.Sleep(time.Duration(len(data)) * time.Second / time.Duration(rate))
	}
	return c.Conn.Write(data)
}

func fetcherOf(id int32) string { return fmt.Sprintf("broker-%d-fetcher-0", id) }

func (l *Link) cut(clientID string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refused[clientID] = true
	for peer, name := range l.peers {
		if name == clientID {
			peer.Close()
		}
	}
}

// Admit lets one broker in again.
func (l *Link) Admit(id int32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.refused, fmt.Sprint(id))
	delete(l.refused, fetcherOf(id))
}

// Repair lets everybody in again, at full speed.
func (l *Link) Repair() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.refused)
	clear(l.rates)
}

func (l *Link) serve(peer net.Conn) {
	defer peer.Close()
	head := make([]byte, 14) // size, key, version, correlation id, length of the client id
	if _, err := io.ReadFull(peer, head); err != nil {
		return
	}
	name := make([]byte, max(0, int16(binary.BigEndian.Uint16(head[12:]))))
	if _, err := io.ReadFull(peer, name); err != nil || !l.admit(peer, string(name)) {
		return
	}
	defer l.forget(peer)
	broker, err := net.Dial("tcp", l.target)
	if err != nil {
		return
	}
	defer broker.Close()
	if _, err := broker.Write(append(head, name...)); err != nil {
		return
	}
	relay(slowConn{peer, l, string(name)}, broker)
}

// relay copies both ways until either side hangs up.
func relay(peer, server net.Conn) {
	go func() {
		_, _ = io.Copy(peer, server)
		peer.Close()
	}()
	_, _ = io.Copy(server, peer)
}

func (l *Link) admit(peer net.Conn, name string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.refused[name] {
		l.peers[peer] = name
	}
	return !l.refused[name]
}

func (l *Link) forget(peer net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.peers, peer)
}

// AdvertiseUnusedPort makes a broker advertise a client port on which nobody listens, from its next
// start on. It returns that address, and a function that undoes the change. It needs Options.Links.
func (c *Cluster) AdvertiseUnusedPort(id int32) (address string, undo func()) {
	address = loopback(freePort(c.t))
	c.unusedAddresses = map[int32]string{id: address}
	return address, func() { c.unusedAddresses = nil }
}

// addListeners adds two listeners to a broker's configs: CLIENT, and INTERNAL behind the link.
func (l *Link) addListeners(conf map[string]string, clientAddr, advertisedClientAddr string) {
	conf["listeners"] = "CLIENT://" + clientAddr + ",INTERNAL://" + l.target
	conf["advertised.listeners"] = "CLIENT://" + advertisedClientAddr + ",INTERNAL://" + l.address
	conf["listener.security.protocol.map"] = "CLIENT:PLAINTEXT,INTERNAL:PLAINTEXT"
	conf["inter.broker.listener.name"] = "INTERNAL"
}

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

// Link is a proxy in front of a broker's inter-broker listener. It identifies each peer by the client
// ID in its first request, and can block or throttle single peers. For example, this stops broker 2
// from replicating the partitions that broker 1 leads:
//
//	cluster.Link(1).CutFollower(2)
type Link struct {
	address string // where the proxy listens
	target  string // where the broker listens

	mu      sync.Mutex
	blocked map[string]bool     // by client ID
	rates   map[string]int      // bytes per second, by client ID
	peers   map[net.Conn]string // the client ID of each open connection
}

func startLink(t testing.TB) *Link {
	t.Helper()
	l := &Link{
		address: loopback(FreePort(t)),
		target:  loopback(FreePort(t)),
		blocked: map[string]bool{},
		rates:   map[string]int{},
		peers:   map[net.Conn]string{},
	}
	listen(t, l.address, l.serve)
	return l
}

// Link returns the link in front of a broker. It needs Options.Links.
func (c *Cluster) Link(id int32) *Link { return c.links[id] }

// AdvertiseUnusedPort makes a broker advertise a client port on which nobody listens, from its next
// start on. It returns that address, and a function that undoes the change. It needs Options.Links.
func (c *Cluster) AdvertiseUnusedPort(id int32) (address string, undo func()) {
	address = loopback(FreePort(c.t))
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

func controllerClientID(broker int32) string { return fmt.Sprint(broker) }

func fetcherClientID(broker int32) string { return fmt.Sprintf("broker-%d-fetcher-0", broker) }

// CutController blocks the controller that runs on broker id.
func (l *Link) CutController(id int32) { l.block(controllerClientID(id)) }

// CutFollower blocks the replica fetcher of broker id.
func (l *Link) CutFollower(id int32) { l.block(fetcherClientID(id)) }

// block closes a client's connections, and refuses new ones.
func (l *Link) block(clientID string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.blocked[clientID] = true
	for peer, id := range l.peers {
		if id == clientID {
			peer.Close()
		}
	}
}

// SlowFollower throttles the responses to the replica fetcher of broker id.
func (l *Link) SlowFollower(id int32, bytesPerSecond int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rates[fetcherClientID(id)] = bytesPerSecond
}

// Admit unblocks the controller and the replica fetcher of broker id.
func (l *Link) Admit(id int32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.blocked, controllerClientID(id))
	delete(l.blocked, fetcherClientID(id))
}

// Repair removes all blocks and throttles.
func (l *Link) Repair() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.blocked)
	clear(l.rates)
}

// serve relays a peer's connection to the broker, unless the peer is blocked.
func (l *Link) serve(peer net.Conn) {
	defer peer.Close()
	clientID, consumed, err := readClientID(peer)
	if err != nil {
		return
	}
	if accepted := l.addPeer(peer, clientID); !accepted {
		return
	}
	defer l.removePeer(peer)

	broker, err := net.Dial("tcp", l.target)
	if err != nil {
		return
	}
	defer broker.Close()
	if _, err := broker.Write(consumed); err != nil {
		return
	}
	relay(throttledConn{Conn: peer, link: l, clientID: clientID}, broker)
}

// readClientID reads a Kafka request up to the end of its client ID. It also returns the bytes read.
func readClientID(r io.Reader) (clientID string, consumed []byte, err error) {
	const lengthOffset = 12 // after the size, API key, version and correlation ID
	header := make([]byte, lengthOffset+2)
	if _, err := io.ReadFull(r, header); err != nil {
		return "", nil, err
	}

	length := int16(binary.BigEndian.Uint16(header[lengthOffset:])) // -1 means null
	id := make([]byte, max(0, length))
	if _, err := io.ReadFull(r, id); err != nil {
		return "", nil, err
	}
	return string(id), append(header, id...), nil
}

// addPeer records a connection. It returns false instead if the client is blocked.
func (l *Link) addPeer(peer net.Conn, clientID string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.blocked[clientID] {
		return false
	}
	l.peers[peer] = clientID
	return true
}

func (l *Link) removePeer(peer net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.peers, peer)
}

// A throttledConn delays writes to a peer according to the peer's rate, if it has one.
type throttledConn struct {
	net.Conn
	link     *Link
	clientID string
}

func (c throttledConn) Write(data []byte) (int, error) {
	c.link.mu.Lock()
	rate := c.link.rates[c.clientID]
	c.link.mu.Unlock()

	if rate > 0 {
		time.Sleep(time.Duration(len(data)) * time.Second / time.Duration(rate))
	}
	return c.Conn.Write(data)
}

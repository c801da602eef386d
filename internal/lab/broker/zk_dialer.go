package broker

import (
	"errors"
	"net"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"
)

// dialBackoff delays the error of a failed dial, so that the ZooKeeper client doesn't spin.
const dialBackoff = 50 * time.Millisecond

// A zkDialer manages the network connection for a broker's ZooKeeper session. It can be cut
// temporarily to simulate a network partition, or permanently to simulate a crash.
type zkDialer struct {
	open zk.Dialer // opens a real connection

	fakeConnected     chan struct{} // is closed when the client has connected to a fakeZKConn
	fakeConnectedOnce sync.Once

	mu           sync.Mutex
	conn         net.Conn // the latest real connection
	state        dialerState
	stateChanged chan struct{} // is closed and replaced when state changes
}

// A dialerState determines what zkDialer.dial does. A dialer may alternate between dialerOpen and
// dialerCut, while dialerKilled is final.
type dialerState uint8

const (
	dialerOpen   dialerState = iota // it connects to ZooKeeper
	dialerCut                       // it waits for another state, or times out
	dialerKilled                    // it returns a fakeZKConn
)

func newZKDialer(open zk.Dialer, cut bool) *zkDialer {
	d := &zkDialer{open: open, fakeConnected: make(chan struct{}), stateChanged: make(chan struct{})}
	d.setCut(cut)
	return d
}

func (d *zkDialer) setCut(cut bool) {
	if cut {
		d.setState(dialerCut)
	} else {
		d.setState(dialerOpen)
	}
}

func (d *zkDialer) kill() { d.setState(dialerKilled) }

// setState wakes a waiting dial, and closes the connection unless the new state allows it.
func (d *zkDialer) setState(state dialerState) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.state == state || d.state == dialerKilled {
		return
	}

	d.state = state
	close(d.stateChanged)
	d.stateChanged = make(chan struct{})
	if d.conn != nil && state != dialerOpen {
		d.conn.Close()
	}
}

// dial is called by the ZooKeeper client for each new connection.
func (d *zkDialer) dial(network, address string, timeout time.Duration) (net.Conn, error) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		d.mu.Lock()
		state := d.state
		stateChanged := d.stateChanged
		d.mu.Unlock()

		if state == dialerKilled {
			return newFakeZKConn(d.signalFakeConnected), nil
		}
		if state == dialerCut {
			select {
			case <-stateChanged:
				continue
			case <-timer.C:
				return nil, errors.New("cut off from ZooKeeper")
			}
		}

		conn, err := d.open(network, address, timeout)
		if err != nil {
			select {
			case <-stateChanged:
			case <-time.After(dialBackoff):
			}
			return nil, err
		}
		d.replaceConn(conn)
		return conn, nil
	}
}

// replaceConn records a new connection. It closes it if the dialer was cut or killed while dialing.
func (d *zkDialer) replaceConn(conn net.Conn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.conn != nil {
		d.conn.Close() // the client leaves the socket of an expired session open
	}
	d.conn = conn
	if d.state != dialerOpen {
		conn.Close()
	}
}

func (d *zkDialer) signalFakeConnected() {
	d.fakeConnectedOnce.Do(func() { close(d.fakeConnected) })
}

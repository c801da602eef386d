package zkwatch

import (
	"context"
	"net"
	"testing"
)

// A flakyNetwork can cut a client off from a testServer, and knows when the client has noticed:
//
//	network := newFlakyNetwork(srv)
//	conn := srv.connect(network.options())
//	session := conn.State().SessionID
//	network.partition(t, session)
//	srv.HealSession(session)
type flakyNetwork struct {
	srv    *testServer
	states *recorder[State]  // the states that the client has reported
	dials  *recorder[string] // the addresses that it has dialed
}

func newFlakyNetwork(srv *testServer) *flakyNetwork {
	return &flakyNetwork{srv: srv, states: newRecorder[State](), dials: newRecorder[string]()}
}

// options returns the options with which the client must connect.
func (n *flakyNetwork) options() Options {
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		n.dials.add(address)
		return n.srv.dialContext(ctx, network, address)
	}
	return Options{Dialer: dial, OnState: n.states.add}
}

// partition cuts off a session until the server's HealSession is called. It returns once the client
// has begun to reconnect, after which no request goes to the old connection.
func (n *flakyNetwork) partition(t *testing.T, session int64) {
	t.Helper()
	n.dials.takeAll() // forget the earlier connections
	n.srv.PartitionSession(session)
	waitForPhase(t, n.states, Disconnected)
	n.dials.next(t, "an attempt to reconnect")
}

package integration_test

import (
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// To simulate a network outage, a test connects kstate through a link: a second ZooKeeper server on the
// lab's data, which only kstate uses. When kstate's connection first breaks, the link keeps it from
// reconnecting. The lab's controller and brokers carry on meanwhile.

// An outage says what happens after kstate's connection has broken.
type outage string

const (
	linkReturns    outage = "returns"    // kstate can soon resume its session
	sessionExpires outage = "expires"    // kstate can soon reconnect, but its session has expired
	linkStaysDown  outage = "stays down" // kstate can't resume its session
)

const outageDuration = 300 * time.Millisecond

// connectThroughLink connects an Administrator to a lab, and returns it with the link's server.
func connectThroughLink(t *testing.T, cluster *labtest.Lab, kind outage) (*admin.Administrator, *server.Server) {
	store := cluster.Cluster().Store()
	link := server.NewServer(store, server.ServerOptions{})
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { link.Close() })

	// The outage begins before the server sees the first attempt to reconnect, so the client can't get
	// ahead of it.
	var session atomic.Int64 // kstate's session, from its first connection until the outage begins
	beginOutage := func() {
		id := session.Swap(0)
		if id == 0 {
			return
		}
		link.PartitionSession(id)
		if kind == sessionExpires {
			store.Expire(id)
		}
		if kind != linkStaysDown {
			time.AfterFunc(outageDuration, func() { link.HealSession(id) })
		}
	}
	go link.Serve(hookedListener{Listener: listener, onAccept: beginOutage})

	administrator := connect(t, zkwatch.Options{Servers: listener.Addr().String(), SessionTimeout: 4 * time.Second})
	administrator.Planner.Pace = leaders.Pace{BatchSize: 1}
	session.Store(administrator.Conn.State().SessionID)
	return administrator, link
}

// A hookedListener calls onAccept before it hands a connection to its server.
type hookedListener struct {
	net.Listener
	onAccept func()
}

func (l hookedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		l.onAccept()
	}
	return conn, err
}

var labsStarted atomic.Int32

// startUnbalancedLab starts a lab in which broker 2 leads t-0 and t-1, although broker 1 is their
// preferred replica and is in sync.
func startUnbalancedLab(t *testing.T) *labtest.Lab {
	// Parallel tests save replica orders in one state directory, so each lab needs its own cluster ID.
	cluster := labtest.Start(t, lab.Options{
		Brokers:        3,
		SessionTimeout: labtest.Timeout,
		ClusterID:      fmt.Sprint("lab-", labsStarted.Add(1)),
		Topics:         []command.CreateTopic{{Topic: "t", Assignment: [][]int32{{1, 2}, {1, 2}}}},
	})
	cluster.AwaitOnline(2, 4) // partitions, replicas

	// Restart broker 1, so that it loses its leaderships.
	cluster.KillAndExpire(1)
	cluster.RestartBroker(1)
	cluster.Await("broker 1 is in sync", func(*frame.Frame) bool {
		return len(cluster.State(t0).ISR) == 2 && len(cluster.State(t1).ISR) == 2
	})
	return cluster
}

package model

import (
	"slices"
	"time"
)

// Ensemble is what the ZooKeeper servers of a connection string say of themselves.
type Ensemble struct{ Servers []EnsembleServer }

// EnsembleServer is one of them.
type EnsembleServer struct {
	Address string
	State   ServerState
	Role    string // as the server names it: leader, follower, observer or standalone
	// Latency and MaxLatency are how long its requests have taken since it started: on average, and at most.
	Latency, MaxLatency time.Duration
}

// ServerState is the outcome of asking a ZooKeeper server.
type ServerState uint8

// The states. ServerUnknown and ServerUnreachable may be the fault of the way from here.
const (
	ServerUnknown ServerState = iota // it takes the connection, and does not say
	ServerUnreachable
	ServerRefusing
	ServerNotServing // it runs, and is not part of a quorum
	ServerReadOnly   // the same, but it answers reads
	ServerServing
)

// String is what the server does, to follow its name.
func (s ServerState) String() string {
	return [...]string{"does not report its state", "cannot be reached", "is refusing connections", "is not serving requests", "is read-only", "is serving"}[s]
}

// Out tells that the server is certainly of no use to brokers.
func (s ServerState) Out() bool {
	return s == ServerRefusing || s == ServerNotServing || s == ServerReadOnly
}

// Count is the number of servers in these states. e may be nil.
func (e *Ensemble) Count(states ...ServerState) (n int) {
	if e == nil {
		return 0
	}
	for _, s := range e.Servers {
		if slices.Contains(states, s.State) {
			n++
		}
	}
	return n
}

// LacksQuorum tells that a server says it has no quorum, and none says otherwise. e may be nil.
func (e *Ensemble) LacksQuorum() bool {
	return e.Count(ServerNotServing, ServerReadOnly) > 0 && e.Count(ServerServing) == 0
}

package model

import (
	"slices"
	"time"
)

// An Ensemble holds the status reported by each ZooKeeper server in a connection string.
type Ensemble struct{ Servers []EnsembleServer }

// An EnsembleServer holds the status of one ZooKeeper server.
type EnsembleServer struct {
	Address string
	State   ServerState
	Role    string // as reported by the server: leader, follower, observer or standalone

	// Latency and MaxLatency are the server's average and maximum request latency since it started.
	Latency, MaxLatency time.Duration
}

// A ServerState is the result of querying a ZooKeeper server for its status.
type ServerState uint8

// The states of a ZooKeeper server. ServerUnknown and ServerUnreachable may be caused by the
// network between kstate and the server.
const (
	ServerUnknown     ServerState = iota // accepts connections but doesn't report its state
	ServerUnreachable                    // can't be connected to, for a reason other than a refused connection
	ServerRefusing                       // refuses connections
	ServerNotServing                     // running but not part of a quorum
	ServerReadOnly                       // not part of a quorum but serving reads
	ServerServing                        // serves requests normally
)

var serverStatePhrases = [...]string{
	ServerUnknown:     "does not report its state",
	ServerUnreachable: "cannot be reached",
	ServerRefusing:    "is refusing connections",
	ServerNotServing:  "is not serving requests",
	ServerReadOnly:    "is read-only",
	ServerServing:     "is serving",
}

// String returns a phrase meant to follow the server's name, such as "is read-only".
func (s ServerState) String() string { return serverStatePhrases[s] }

// Out reports whether a server in state s is definitely unusable by brokers.
func (s ServerState) Out() bool {
	return s == ServerRefusing || s == ServerNotServing || s == ServerReadOnly
}

// Count returns the number of servers in any of the given states. It returns 0 if e is nil.
func (e *Ensemble) Count(states ...ServerState) int {
	if e == nil {
		return 0
	}

	n := 0
	for _, server := range e.Servers {
		if slices.Contains(states, server.State) {
			n++
		}
	}
	return n
}

// LacksQuorum reports whether at least one server says that it has no quorum and no server is
// serving. It returns false if e is nil.
func (e *Ensemble) LacksQuorum() bool {
	return e.Count(ServerNotServing, ServerReadOnly) > 0 && e.Count(ServerServing) == 0
}

package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// ZooKeeperServerOut is the kind of finding about ZooKeeper's own servers.
const ZooKeeperServerOut Kind = "zookeeper-server-out"

var ensembleRules = []Rule{{
	Kind: ZooKeeperServerOut, Severity: model.SeverityWarning, Needs: state.Znodes,
	Means: "a ZooKeeper server in the connection string refuses connections or reports that it is not part of a quorum. If all of them " +
		"refuse, kstate just reports that it can't connect",
	Cluster: func(r *finder) { r.serversOut(r.znodes.Ensemble()) },
	Frame:   func(r *finder, f *model.Frame) { r.serversOut(f.Connection.Ensemble) },
	Advice: "start that ZooKeeper server; if it is already running, check its log and its connections to the other servers. Don't stop " +
		"any other ZooKeeper server until it is back",
}}

func (r *finder) serversOut(e *model.Ensemble) {
	if e == nil || e.Count(model.ServerRefusing) == len(e.Servers) { // a closed tunnel refuses connections, too
		return
	}
	for _, s := range e.Servers {
		if s.State.Out() {
			x := r.add(model.Finding{Endpoint: s.Address}, "ZooKeeper server %s %s", s.Address, s.State)
			detailed(x, "; known to be serving: %d of %d", e.Count(model.ServerServing), len(e.Servers))
		}
	}
}

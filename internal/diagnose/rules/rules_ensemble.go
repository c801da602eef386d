package rules

import (
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// ZooKeeperServerOut is the kind of finding about ZooKeeper's own servers.
const ZooKeeperServerOut Kind = "zookeeper-server-out"

var ensembleRules = []Rule{{
	Kind: ZooKeeperServerOut, Severity: model.SeverityWarning, Needs: state.Znodes,
	Means: "a ZooKeeper server in the connection string refuses connections or reports that it is not part of a quorum. If none of " +
		"them is serving, this is one error. If all of them refuse, kstate just reports that it can't connect",
	Cluster:  func(r *finder) { r.serversOut(r.znodes.Ensemble()) },
	Frame:    func(r *finder, f *model.Frame) { r.serversOut(f.Connection.Ensemble) },
	Remedies: only(func(adv *adviser, _ *model.Finding) Plan { return restoreEnsemble(adv.znodes.Ensemble()) }),
	FrameRemedies: func(_ *adviser, f *model.Frame, _ *model.Finding) []Plan {
		return []Plan{restoreEnsemble(f.Connection.Ensemble)}
	},
}}

func (r *finder) serversOut(e *model.Ensemble) {
	if e == nil || e.Count(model.ServerRefusing) == len(e.Servers) { // a closed tunnel refuses connections, too
		return
	}

	// Without a quorum, the servers that run are out only because of those that don't.
	if e.LacksQuorum() {
		var states []string
		for _, s := range e.Servers {
			states = append(states, s.Address+" "+s.State.String())
		}
		f := r.add(model.Finding{}, "ZooKeeper has no quorum")
		f.Severity = model.SeverityError
		detailed(f, ", as far as these servers show: %s", strings.Join(states, "; "))
		return
	}

	for _, s := range e.Servers {
		if s.State.Out() {
			x := r.add(model.Finding{Endpoint: s.Address}, "ZooKeeper server %s %s", s.Address, s.State)
			detailed(x, "; known to be serving: %d of %d", e.Count(model.ServerServing), len(e.Servers))
		}
	}
}

// restoreEnsemble returns the plan for an ensemble in which some servers are not serving.
func restoreEnsemble(e *model.Ensemble) Plan {
	if !e.LacksQuorum() {
		return byHand("start that ZooKeeper server; if it is already running, check its log and its connections to the other " +
			"servers. Don't stop any other ZooKeeper server until it is back")
	}

	var refusing []string
	for _, s := range e.Servers {
		if s.State == model.ServerRefusing {
			refusing = append(refusing, s.Address)
		}
	}
	if refusing == nil {
		return byHand("start a majority of the ensemble, and check that its servers reach each other")
	}
	return byHand("start ZooKeeper at %s, and check that the servers reach each other", strings.Join(refusing, " and "))
}

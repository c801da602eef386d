package rules

import (
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// ZooKeeperServerOut is the kind of finding about ZooKeeper's own servers.
const ZooKeeperServerOut Kind = "zookeeper-server-out"

// ensembleRules check the servers of the ZooKeeper ensemble. Their status comes either with the
// znodes (the Cluster check) or from the dashboard's connection (the Frame check).
var ensembleRules = []Rule{zooKeeperServerOutRule}

var zooKeeperServerOutRule = Rule{
	Kind:     ZooKeeperServerOut,
	Severity: finding.SeverityWarning,
	Needs:    state.Znodes,
	Description: "a ZooKeeper server in the connection string refuses connections " +
		"or reports that it is not part of a quorum. " +
		"If none of them is serving, this is one error. " +
		"If all of them refuse, kstate just reports that it can't connect",
	CheckCluster: func(pass *checkPass) {
		findZooKeeperServerOut(pass, pass.znodes.Ensemble())
	},
	CheckFrame: func(pass *checkPass, shown *frame.Frame) {
		findZooKeeperServerOut(pass, shown.Connection.Ensemble)
	},
	Remedies: []Proposer{onePlanPerFinding(func(rp *remedyPlanner, _ *finding.Finding) Plan {
		return restoreEnsemble(rp.znodes.Ensemble())
	})},
	FrameRemedies: func(_ *remedyPlanner, shown *frame.Frame, _ *finding.Finding) []Plan {
		return []Plan{restoreEnsemble(shown.Connection.Ensemble)}
	},
}

func findZooKeeperServerOut(pass *checkPass, ensemble *model.Ensemble) {
	// If every server refuses connections, the cause may just be a closed tunnel.
	if ensemble == nil || ensemble.Count(model.ServerRefusing) == len(ensemble.Servers) {
		return
	}

	// Without a quorum, even the running servers stop serving. Report one error and blame none of them.
	if ensemble.LacksQuorum() {
		var states []string
		for _, s := range ensemble.Servers {
			states = append(states, s.Address+" "+s.State.String())
		}
		f := pass.reportf(finding.Finding{}, "ZooKeeper has no quorum")
		f.Severity = finding.SeverityError
		appendDetails(f, ", as far as these servers show: %s", strings.Join(states, "; "))
		return
	}

	for _, s := range ensemble.Servers {
		if s.State.Out() {
			f := pass.reportf(finding.Finding{Endpoint: s.Address}, "ZooKeeper server %s %s", s.Address, s.State)
			appendDetails(f, "; known to be serving: %d of %d", ensemble.Count(model.ServerServing), len(ensemble.Servers))
		}
	}
}

// restoreEnsemble returns the plan for an ensemble in which some servers are not serving.
func restoreEnsemble(ensemble *model.Ensemble) Plan {
	if !ensemble.LacksQuorum() {
		return manualStep("start that ZooKeeper server; " +
			"if it is already running, check its log and its connections to the other servers. " +
			"Don't stop any other ZooKeeper server until it is back")
	}

	var refusing []string
	for _, s := range ensemble.Servers {
		if s.State == model.ServerRefusing {
			refusing = append(refusing, s.Address)
		}
	}
	if refusing == nil {
		return manualStep("start a majority of the ensemble, and check that its servers reach each other")
	}
	return manualStep("start ZooKeeper at %s, and check that the servers reach each other", strings.Join(refusing, " and "))
}

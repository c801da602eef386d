package rules

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// ZooKeeperServerOut is the kind of finding about ZooKeeper servers that are out of service.
const ZooKeeperServerOut Kind = "zookeeper-server-out"

// ensembleRules check the servers of the ZooKeeper ensemble. Their status is read along with the znodes
// (for CheckCluster and Remedies), or comes from the dashboard's connection (for CheckFrame and FrameRemedies).
var ensembleRules = []Rule{zooKeeperServerOutRule}

var zooKeeperServerOutRule = Rule{
	Kind:     ZooKeeperServerOut,
	Severity: finding.SeverityWarning,
	Needs:    state.Znodes,
	Description: "a ZooKeeper server in the connection string refuses connections " +
		"or reports that it is not part of a quorum. " +
		"If none of them is serving, this is one error. " +
		"If all of them refuse, kstate just reports that it can't connect",
	CheckCluster:  findZooKeeperServerOut,
	CheckFrame:    findZooKeeperServerOutInFrame,
	Remedies:      []Proposer{onePlanPerFinding(fixZooKeeperServerOut)},
	FrameRemedies: fixZooKeeperServerOutInFrame,
}

func findZooKeeperServerOut(pass *checkPass) {
	pass.checkEnsemble(pass.znodes.Ensemble())
}

func findZooKeeperServerOutInFrame(pass *checkPass, shown *frame.Frame) {
	pass.checkEnsemble(shown.Connection.Ensemble)
}

// checkEnsemble reports the servers that brokers can't use. The ensemble is nil if its status is unknown.
func (pass *checkPass) checkEnsemble(ensemble *model.Ensemble) {
	switch {
	case ensemble == nil:
		return
	case ensemble.Count(model.ServerRefusing) == len(ensemble.Servers):
		// If every server refuses connections, the cause may just be a closed tunnel.
		return
	case ensemble.LacksQuorum():
		// Without a quorum, even the running servers stop serving. Report one error and blame none of them.
		pass.report(noQuorumFinding(ensemble))
		return
	}

	for _, server := range ensemble.Servers {
		if server.State.Out() { // refusing connections, not serving, or read-only
			f := finding.Finding{Endpoint: server.Address}
			f.Headline = "ZooKeeper server " + describeEnsembleServer(server)
			f.Text = fmt.Sprintf("%s; known to be serving: %d of %d",
				f.Headline, ensemble.Count(model.ServerServing), len(ensemble.Servers))
			pass.report(f)
		}
	}
}

func noQuorumFinding(ensemble *model.Ensemble) finding.Finding {
	var clauses []string
	for _, server := range ensemble.Servers {
		clauses = append(clauses, describeEnsembleServer(server))
	}

	const headline = "ZooKeeper has no quorum"
	return finding.Finding{
		Severity: finding.SeverityError,
		Headline: headline,
		Text:     fmt.Sprintf("%s, as far as these servers show: %s", headline, strings.Join(clauses, "; ")),
	}
}

// describeEnsembleServer returns a clause such as "zk2:2181 is refusing connections".
func describeEnsembleServer(server model.EnsembleServer) string {
	return server.Address + " " + server.State.String()
}

func fixZooKeeperServerOut(rp *remedyPlanner, _ *finding.Finding) Plan {
	return restoreEnsemble(rp.znodes.Ensemble())
}

func fixZooKeeperServerOutInFrame(_ *remedyPlanner, shown *frame.Frame, _ *finding.Finding) []Plan {
	return []Plan{restoreEnsemble(shown.Connection.Ensemble)}
}

// restoreEnsemble returns the plan for an ensemble in which some servers are not serving.
func restoreEnsemble(ensemble *model.Ensemble) Plan {
	if !ensemble.LacksQuorum() {
		return manualStep("start that ZooKeeper server; " +
			"if it is already running, check its log and its connections to the other servers. " +
			"Don't stop any other ZooKeeper server until it is back")
	}

	var refusing []string
	for _, server := range ensemble.Servers {
		if server.State == model.ServerRefusing {
			refusing = append(refusing, server.Address)
		}
	}
	if len(refusing) == 0 {
		return manualStep("start a majority of the ensemble, and check that its servers reach each other")
	}
	return manualStep("start ZooKeeper at %s, and check that the servers reach each other",
		strings.Join(refusing, " and "))
}

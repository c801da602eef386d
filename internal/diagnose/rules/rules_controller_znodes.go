package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the rules for znodes that keep the controller from working, or keep a broker from
// becoming the controller: /controller, /controller_epoch, and those that a controller reads or watches.
//
// Most of these problems exclude each other. controllerProblem picks the one kind that best describes
// the controller's state, and the check for that kind only has to word the finding.

var controllerZnodePersistentRule = Rule{
	Kind:         ControllerZnodePersistent,
	Severity:     finding.SeverityError,
	Description:  "`/controller` is not tied to a session and never expires, so no broker can become the controller",
	Needs:        state.Znodes,
	CheckCluster: findControllerZnodePersistent,
	DatedBy:      datedByZnode,
	Explain:      markBlockingAndCiteController,
	Remedies:     []Proposer{removeItsZnode},
}

func findControllerZnodePersistent(pass *checkPass) {
	if pass.controllerProblem() == ControllerZnodePersistent {
		pass.reportf(aboutZnode(znode.ControllerPath),
			"there is no controller, and a stale /controller is preventing the election of a new one")
	}
}

var controllerZnodeUnparsableRule = Rule{
	Kind:         ControllerZnodeUnparsable,
	Severity:     finding.SeverityError,
	Description:  "`/controller` doesn't name a broker",
	Needs:        state.Znodes,
	CheckCluster: findControllerZnodeUnparsable,
	DatedBy:      datedByZnode,
	Explain:      markBlockingAndCiteController,
	Remedies:     []Proposer{removeItsZnode},
}

func findControllerZnodeUnparsable(pass *checkPass) {
	if pass.controllerProblem() == ControllerZnodeUnparsable {
		pass.reportf(aboutZnode(znode.ControllerPath), "/controller cannot be read, so the controller is unknown")
	}
}

var controllerZnodeEditedRule = Rule{
	Kind:     ControllerZnodeEdited,
	Severity: finding.SeverityError,
	Description: "somebody has written `/controller`, so the broker that it names is not acting as the controller " +
		"(a warning if the source does not show who owns the znode, or if the id was changed back)",
	Needs:        state.Znodes | state.LiveBrokers | state.ControllerID,
	CheckCluster: findControllerZnodeEdited,
	RootCauseID:  brokerProblemAsRootCause,
	DatedBy:      func(*knownCluster, *finding.Finding) []string { return []string{znode.ControllerPath} },
	Explain:      explainControllerZnodeEdited,
	Remedies:     []Proposer{moveControllerElsewhere},
	IsFixed:      controllerProblemGone,
}

// findControllerZnodeEdited reports a manual write to /controller. Writing another ID makes the
// controller resign, and no broker takes over until the znode is deleted.
func findControllerZnodeEdited(pass *checkPass) {
	if pass.controllerProblem() != ControllerZnodeEdited {
		return
	}

	id := pass.controllerStatus().ID
	f := aboutBroker(id)
	if isCertain := pass.znodes.Backlog().ControllerEdited() == state.RoleEdited; isCertain {
		f.Headline = "there is no working controller"
		f.Text = fmt.Sprintf("%s: /controller names broker %d, but another session has written it, "+
			"and no broker can take over while it exists", f.Headline, id)
	} else {
		// The znode was written, but it is unknown whether the write changed the ID.
		f.Severity = finding.SeverityWarning
		f.Headline = "there may be no working controller"
		f.Text = fmt.Sprintf("%s: somebody has edited /controller. "+
			"If that changed the id, the controller has resigned, and broker %d has not taken over", f.Headline, id)
	}
	pass.report(f)
}

func explainControllerZnodeEdited(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	fact := fmt.Sprintf("it names broker %d, and has been written by hand", *f.Broker)
	cause.Blocking = true
	cause.Evidence = []finding.Evidence{e.citeZnode(znode.ControllerPath, fact, "")}
}

var kraftControllerRule = Rule{
	Kind:     KRaftController,
	Severity: finding.SeverityError,
	Description: "a KRaft controller owns the cluster, or owned it and left `/controller` behind " +
		"(info while it keeps ZooKeeper up to date)",
	Needs:        state.Znodes,
	CheckCluster: findKRaftController,
	DatedBy:      datedByZnode,
	Explain:      explainKRaftController,
	Remedies:     []Proposer{alwaysPropose(referToMigrateStatus())},
}

func findKRaftController(pass *checkPass) {
	if pass.controllerProblem() != KRaftController {
		return
	}

	id := pass.controllerStatus().ID
	f := aboutZnode(znode.ControllerPath)
	if pass.inDualWriteMode() {
		f.Severity = finding.SeverityInfo
		f.Text = fmt.Sprintf("a migration to KRaft is under way: "+
			"KRaft controller %d is in charge and is keeping ZooKeeper up to date", id)
	} else {
		f.Text = fmt.Sprintf("KRaft controller %d owns the cluster, so no broker can become the controller", id)
	}
	pass.report(f)
}

func explainKRaftController(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Blocking = !e.inDualWriteMode()
	cause.Evidence = []finding.Evidence{e.controllerEvidence()}
}

var controllerEpochUnparsableRule = Rule{
	Kind:         ControllerEpochUnparsable,
	Severity:     finding.SeverityError,
	Description:  "no broker can become the controller, because `/controller_epoch` can't be read",
	Needs:        state.Znodes,
	CheckCluster: findControllerEpochUnparsable,
	DatedBy:      datedByZnode,
	Explain:      markBlocking,
	Remedies:     []Proposer{proposeRaisingEpoch},
}

func findControllerEpochUnparsable(pass *checkPass) {
	if pass.controllerProblem() == ControllerEpochUnparsable {
		pass.reportf(aboutZnode(znode.ControllerEpochPath),
			"no broker can become the controller, because /controller_epoch cannot be read")
	}
}

var controllerEpochMissingRule = Rule{
	Kind:         ControllerEpochMissing,
	Severity:     finding.SeverityError,
	Description:  "`/controller_epoch` is missing, so the next controller will restart from epoch 1",
	Needs:        state.Znodes,
	CheckCluster: findControllerEpochMissing,
	Explain:      explainControllerEpochMissing,
	Remedies:     []Proposer{proposeRaisingEpoch},
}

func findControllerEpochMissing(pass *checkPass) {
	// Without topics, there are no state znodes that could have a later epoch.
	if pass.EpochMissing() && pass.view.TopicCount > 0 {
		pass.reportf(aboutZnode(znode.ControllerEpochPath), "/controller_epoch is missing: "+
			"the next controller will restart from epoch 1 and won't be able to change partitions written in a later epoch")
	}
}

func explainControllerEpochMissing(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true
	cause.Evidence = []finding.Evidence{e.epochEvidence()}
}

var controllerWatchLostRule = Rule{
	Kind:         ControllerWatchLost,
	Severity:     finding.SeverityError,
	Description:  "the controller is missing some changes because a znode it watches was deleted and recreated",
	Needs:        state.Znodes,
	CheckCluster: findControllerWatchLost,
	DatedBy:      datedByZnode,
	Explain:      explainControllerWatchLost,
	Remedies:     []Proposer{moveControllerElsewhere},
	IsFixed:      controllerProblemGone,
}

func findControllerWatchLost(pass *checkPass) {
	if pass.controllerProblem() != ControllerWatchLost {
		return
	}

	path := pass.znodes.LostWatch()
	missedChanges := missedWithoutWatch[path] // such as "new topics"
	pass.reportf(aboutZnode(path), "the controller, broker %d, won't notice %s because %s was deleted and recreated",
		pass.controllerStatus().ID, missedChanges, path)
}

func explainControllerWatchLost(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	controller, _ := e.readZnode(znode.ControllerPath)
	recreated, _ := e.readZnode(f.Path)
	fact := fmt.Sprintf("created by transaction 0x%x, after the controller took over (0x%x)",
		recreated.Stat.Czxid, controller.Stat.Czxid)

	cause.Blocking = true
	cause.Evidence = []finding.Evidence{e.citeZnode(f.Path, fact, "")}
}

var controllerCannotStartRule = Rule{
	Kind:              ControllerCannotStart,
	Severity:          finding.SeverityError,
	Description:       "a znode would prevent any new controller from taking over (tested on a copy)",
	Summary:           "%d znodes prevent any broker from becoming the controller",
	SummaryListsPaths: true,
	Needs:             state.Znodes | state.ZooKeeperMode,
	CheckCluster:      findControllerCannotStart,
	Explain:           explainControllerCannotStart,
	Remedies:          []Proposer{perFinding((*remedyPlanner).repairStartupBlocker), correctBlockers},
}

// findControllerCannotStart reports each znode on which a simulated controller failed to start, as in:
//
//	no broker can become the controller: startup fails on /brokers/topics/orders
func findControllerCannotStart(pass *checkPass) {
	for _, bad := range pass.facts.StartupBlockers {
		if bad.Path == znode.ControllerEpochPath {
			continue // controllerEpochUnparsableRule reports it
		}
		pass.report(finding.Finding{Path: bad.Path, Text: pass.startupBlockerText(&bad)})
	}
}

func explainControllerCannotStart(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	// The finding was made from one of these blockers, so the search can't fail.
	blockers := e.facts.StartupBlockers
	i := slices.IndexFunc(blockers, func(b state.ZnodeError) bool { return b.Path == f.Path })
	*cause = e.startupBlockerCause(&blockers[i])
}

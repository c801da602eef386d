package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file has the rules for a cluster in which no running broker holds the controller's role for long.
//
// These problems exclude each other. controllerProblem picks the one kind that best describes the
// controller's state, and the check for that kind only has to word the finding.

var noControllerRule = Rule{
	Kind:         NoController,
	Severity:     finding.SeverityError,
	Description:  "no broker is the controller",
	Needs:        state.Znodes,
	CheckCluster: findNoController,
	Explain:      markBlocking,
	Remedies:     []Proposer{(*remedyPlanner).startController},
}

func findNoController(pass *checkPass) {
	if pass.controllerProblem() == NoController {
		pass.reportf(finding.Finding{}, "there is no controller")
	}
}

var controllerNotRegisteredRule = Rule{
	Kind:          ControllerNotRegistered,
	Severity:      finding.SeverityError,
	Description:   "the broker in `/controller` is down",
	Needs:         state.Znodes | state.LiveBrokers | state.ControllerID,
	CheckCluster:  findControllerNotRegistered,
	MayBeTornRead: membershipChangedDuringRead,
	Explain:       explainControllerNotRegistered,
	Remedies:      []Proposer{startBrokers, moveControllerElsewhere, perFinding(fixControllerNotRegistered)},
}

func findControllerNotRegistered(pass *checkPass) {
	if pass.controllerProblem() != ControllerNotRegistered {
		return
	}

	id := pass.controllerStatus().ID
	if pass.hasUnparsableRegistration(id) {
		pass.reportf(aboutBroker(id), "the controller, broker %d, has a registration that cannot be read", id)
	} else {
		pass.reportf(aboutBroker(id), "the controller, broker %d, is not registered", id)
	}
}

// membershipChangedDuringRead reports whether the controller or the set of brokers kept changing while
// kstate read the znodes. If so, /controller and /brokers/ids may only appear to disagree.
func membershipChangedDuringRead(c *knownCluster, _ *finding.Finding) bool {
	return c.znodes.UnstablePaths().Members()
}

func explainControllerNotRegistered(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true
	cause.Evidence = append(cause.Evidence, e.brokerEvidence(*f.Broker))
}

// fixControllerNotRegistered returns a plan for the cases in which a znode is at fault, or nil.
func fixControllerNotRegistered(rp *remedyPlanner, f *finding.Finding) []Plan {
	if rp.hasUnparsableRegistration(*f.Broker) {
		return []Plan{repairRegistration(*f.Broker)}
	}

	// Kafka never rewrites /controller, so a version above 0 shows that somebody else has.
	if version := rp.lookupZnode(znode.ControllerPath).Version; version != nil && *version > 0 {
		return []Plan{moveController().withCaveat("somebody has edited /controller").withoutSimulation()}
	}
	return nil
}

var controllerKeepsChangingRule = Rule{
	Kind:     ControllerKeepsChanging,
	Severity: finding.SeverityError,
	Description: "on a live cluster: controllers keep being elected and resigning, " +
		"or (dashboard only) two in a row have ended with the same work undone",
	Needs:         state.Znodes,
	CheckCluster:  findControllerKeepsChanging,
	CheckFrame:    findControllerKeepsChangingInFrame,
	Remedies:      []Proposer{onePlanPerFinding(fixControllerKeepsChanging)},
	FrameRemedies: fixControllerKeepsChangingInFrame,
}

func findControllerKeepsChanging(pass *checkPass) {
	if pass.controllerProblem() != ControllerKeepsChanging {
		return
	}

	// A loop is a series of controllers that all failed to finish the same task.
	loop, found := pass.znodes.Backlog().ControllerLoop()
	if !found {
		pass.reportf(finding.Finding{},
			"the controller keeps changing: one broker after another is elected and then resigns")
		return
	}

	// For example, "the last 2 ended before they had deleted orders".
	f := finding.Finding{Headline: "the controller keeps changing"}
	f.Text = fmt.Sprintf("%s: the last %d ended before they had %s", f.Headline, loop.Length, loop.Undone)
	pass.report(f)
}

// findControllerKeepsChangingInFrame checks a frame, which is the state that the dashboard shows. It
// repeats the dashboard's alert about an unstable controller, unless kstate runs a controller of its own.
func findControllerKeepsChangingInFrame(pass *checkPass, shown *frame.Frame) {
	if shown.Mode.Observes() && shown.Controller.Status == model.ControllerUnstable && shown.Alert != "" {
		pass.report(finding.Finding{Text: shown.Alert})
	}
}

func fixControllerKeepsChanging(rp *remedyPlanner, _ *finding.Finding) Plan {
	loop, found := rp.znodes.Backlog().ControllerLoop()
	if !found {
		return manualStep("check controller.log on the most recently elected broker")
	}
	return findCause(loop.Last, "an expired ZooKeeper session, long GC pauses or a crash", controllerLog, serverLog)
}

func fixControllerKeepsChangingInFrame(rp *remedyPlanner, _ *frame.Frame, f *finding.Finding) []Plan {
	return []Plan{fixControllerKeepsChanging(rp, f)}
}

package rules

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
)

// Kinds of findings about what kstate itself is doing to the cluster. It can drain a broker. It can also
// act as the cluster's controller, which the operator can then pause and run step by step.
const (
	ControllerPaused   Kind = "controller-paused"
	ControllerReplaced Kind = "controller-replaced"
	BrokerDrained      Kind = "broker-drained"
)

// dashboardRules report what only the running dashboard knows. Their checks get its current frame, a snapshot
// of its state. The two rules about the simulated brokers are in rules_lab.go.
var dashboardRules = []Rule{
	controllerPausedRule,
	controllerReplacedRule,
	controllerRivalRule,
	brokerDrainedRule,
	labFailureRule,
}

var controllerPausedRule = Rule{
	Kind:        ControllerPaused,
	Severity:    finding.SeverityInfo,
	Description: "dashboard only: kstate's own controller is paused or slowed down, and work is waiting for it",
	CheckFrame:  findControllerPaused,
	RootCauseID: func(*finding.Finding) string { return string(ControllerPaused) },
	Explain: func(_ *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
		cause.Text = "it has not finished its work"
		cause.Evidence = nil
	},
	FrameRemedies: waysOutOfPause,
}

// findControllerPaused reports that kstate's own controller has pending work but is paused or running
// in slow motion. In the texts, "space" and "+" are keys.
func findControllerPaused(pass *checkPass, current *frame.Frame) {
	if !ownControllerHasWork(current) {
		return
	}

	isViewingHistory := current.Past != nil
	hasSpeedLimit := current.Pace > 0
	switch {
	case isViewingHistory:
		pass.report(finding.Finding{Text: "the controller was still working at this point"})
	case current.Run == frame.Paused:
		pass.report(finding.Finding{Text: describeControllerPause(&current.Pause)})
	case hasSpeedLimit:
		pass.report(finding.Finding{Text: "the controller is in slow motion; press + to speed it up"})
	}
}

// describeControllerPause says what the operator most needs to know before ending a pause:
//
//	the controller is paused at an outdated step: broker 4 is back
//	the controller is paused before the unclean election of ledger-0
func describeControllerPause(pause *frame.Pause) string {
	if outdatedStep := pause.Outdated; outdatedStep != nil {
		return fmt.Sprintf("the controller is paused at an outdated step: %s", outdatedStep.Change)
	}
	if request := pause.Request; request != nil && request.LosesRecords {
		return fmt.Sprintf("the controller is paused before %s", request.What)
	}
	if steppedDeletion := pause.Stepped; steppedDeletion != nil {
		return fmt.Sprintf("the controller is paused; space completes %s", steppedDeletion.What)
	}
	return "the controller is paused; space resumes it"
}

var controllerReplacedRule = Rule{
	Kind:         ControllerReplaced,
	Severity:     finding.SeverityError,
	Description:  "dashboard only: another broker has taken over, and kstate's own controller has not noticed",
	CheckFrame:   findControllerReplaced,
	ManualRemedy: letControllerResignAdvice,
}

func findControllerReplaced(pass *checkPass, current *frame.Frame) {
	if newController, replaced := pass.successorController(current.Controller); replaced {
		pass.report(finding.Finding{Text: controllerReplacedText(newController)})
	}
}

var brokerDrainedRule = Rule{
	Kind:          BrokerDrained,
	Severity:      finding.SeverityInfo,
	Description:   "dashboard only: kstate has drained a broker and has not restored it yet, or the drain is unfinished",
	CheckFrame:    findBrokerDrained,
	FrameRemedies: finishOrRestoreDrain,
}

// findBrokerDrained reports each broker that kstate has drained, meaning that it has moved leadership
// away from the broker. The dashboard records its drains in pass.facts rather than in the frame.
func findBrokerDrained(pass *checkPass, _ *frame.Frame) {
	for _, id := range sortedKeys(pass.facts.Drained) {
		drain := pass.facts.Drained[id]

		f := aboutBroker(id)
		f.Since = drain.Since.UnixMilli()
		f.Headline, f.Text = describeBrokerDrain(id, drain, pass.view.Leads(id))
		pass.report(f)
	}
}

// describeBrokerDrain words the finding about a drained broker. The headline is the start of the full
// text, or "" if the text needs no shorter form.
func describeBrokerDrain(id int32, drain finding.Drain, ledPartitions int) (headline, fullText string) {
	status := fmt.Sprintf("broker %d has been drained since %s", id, drain.Since.Format("Jan 2 15:04"))
	if drain.IsUnfinished() {
		headline = fmt.Sprintf("broker %d's drain is unfinished", id)
		status = fmt.Sprintf("%s: it still leads %s", headline, text.Plural(ledPartitions, "partition"))
	}

	soleInSyncReplicas := drain.Sole
	if soleInSyncReplicas == 0 {
		return headline, status
	}
	partitions := text.Plural(soleInSyncReplicas, "partition")
	return status, fmt.Sprintf("%s; stopping it will take %s offline", status, partitions)
}

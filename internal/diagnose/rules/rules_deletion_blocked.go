package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file has the rule for a topic deletion that has a blocker, such as a broker that is down. Of a
// topic's blockers, the first counts as the root cause.
//
// The rule has a check for each source of evidence: the znodes and the brokers' responses, a dashboard frame
// with the controller's in-memory state, and Kafka's log files.

// DeletionBlocked is the kind of finding about a deletion that the controller can't finish.
const DeletionBlocked Kind = "deletion-blocked"

var deletionBlockedRule = Rule{
	Kind:          DeletionBlocked,
	Severity:      finding.SeverityWarning,
	Needs:         state.Znodes | state.LiveBrokers | state.Assignments | state.Deletions,
	Description:   "a topic is marked for deletion, but something is blocking it",
	Summary:       "%d deletions are blocked",
	CheckCluster:  perPendingDeletion(findDeletionBlocked),
	CheckFrame:    findDeletionBlockedInFrame,
	CheckLogs:     findDeletionBlockedInLogs,
	DatedBy:       datedByDeletionRequest,
	PendingTask:   deletionBlockedTask,
	CoveredBy:     anyBlockingCause,
	Remedies:      []Proposer{startBrokers, moveControllerElsewhere, perFinding((*remedyPlanner).unblockDeletion)},
	IsFixed:       isDeletionUnblocked,
	FrameRemedies: fixDeletionBlockedInFrame,
}

// findDeletionBlocked reports a deletion that has a visible blocker, as in:
//
//	the deletion of orders is waiting for broker 3
func findDeletionBlocked(pass *checkPass, topic string, blockers []blocker) {
	if !hasVisibleBlocker(blockers) {
		return
	}

	f := pass.reportBlockedDeletion(topic, blockers)

	// The remaining logs show how far the deletion has got, which is beside the point if a config is at fault.
	first := blockers[0]
	isMisconfigured := first.kind == blockedByConfig || first.kind == blockedByUnreachableBroker
	if !isMisconfigured {
		pass.appendRemainingLogs(f)
	}
}

const stillQueuedText = "its request was removed, but the controller still has it queued"

// findDeletionBlockedInFrame reports the blocked deletions that the znodes don't reveal, because either
// the request or the blocker exists only in the controller's in-memory state.
func findDeletionBlockedInFrame(pass *checkPass, _ *frame.Frame) {
	for _, topic := range sortedKeys(pass.facts.Blockers) {
		blockers := pass.deletionBlockers(topic)
		if len(blockers) == 0 {
			continue
		}

		// pass.view is built from the znodes, so it has the topic queued only while the marker exists.
		markerRemoved := pass.view.KnowsTopic(topic) && !pass.view.IsQueued(topic)
		switch {
		case markerRemoved:
			f := pass.reportBlockedDeletion(topic, blockers)
			f.Text += "; " + stillQueuedText
		case blockers[0].onlyInMemory:
			pass.reportBlockedDeletion(topic, blockers)
		}
	}
}

// ineligibleReasonText names what a deletion is waiting for, by the reason that the controller has recorded.
var ineligibleReasonText = map[model.IneligibleReason]string{
	model.OfflineReplicas:        "an offline replica",
	model.ReassignmentInProgress: "a reassignment",
	model.ReplicaDeletionFailed:  "a replica that could not be deleted",
	model.DeleteTopicDisabled:    "delete.topic.enable, which is false",
}

// findDeletionBlockedInLogs reports the topics that Kafka's log files show as ineligible for deletion.
func findDeletionBlockedInLogs(pass *checkPass, _ *frame.Frame) {
	for t := range pass.view.Topics() {
		if !pass.view.TopicsIneligibleForDeletion.Has(t.Name) {
			continue
		}

		reason := pass.view.IneligibleReason(t.Name)
		pass.report(finding.Finding{
			Topic: t.Name,
			Text:  fmt.Sprintf("the deletion of %s is stuck: %s", t.Name, reason.Text()),
			Waits: &finding.Blockers{Other: ineligibleReasonText[reason]},
		})
	}
}

// deletionBlockedTask returns the controller's task of deleting f's topic. It gives no text for work in
// progress, so that the finding stays a warning however recent the request is.
func deletionBlockedTask(_ *knownCluster, f *finding.Finding) (id state.TaskID, inProgress string) {
	return topicTask(state.DeleteTopic, f), ""
}

// isDeletionUnblocked reports whether a simulated remedy would unblock the deletion in a real cluster.
func isDeletionUnblocked(after *knownCluster, f *finding.Finding) bool {
	// The simulation gets past two obstacles that a real cluster doesn't. Its controller ignores
	// /topic_deletion_flag, and its brokers respond at any address.
	if after.isDeletionDisabledByFlag() || blamesUnroutableAddress(f) {
		return false
	}
	if isDeletionResolved(after, f) {
		return true
	}
	if model.IsInternalTopic(f.Topic) {
		return false // its deletion must be cancelled, not finished
	}

	// A real controller would finish once the brokers that it waited for are back. The simulated one also
	// waits for brokers that had deleted their replicas before they died, because it never saw their responses.
	return after.blamedBrokersAreBack(f) && after.isFirstBlockerADeadBroker(f.Topic)
}

// blamesUnroutableAddress reports whether f's root cause is the address that some broker advertises.
func blamesUnroutableAddress(f *finding.Finding) bool {
	return strings.HasPrefix(f.Because, string(AddressNotRoutable)) // Because is "<kind>:<broker>"
}

// blamedBrokersAreBack reports whether the deletion in f was waiting only for brokers, its root cause was
// that one of them was down, and all of them are live in c.
func (c *knownCluster) blamedBrokersAreBack(f *finding.Finding) bool {
	waitedOnlyForBrokers := f.Waits != nil && f.Waits.Other == ""
	if !waitedOnlyForBrokers {
		return false
	}

	isRootCause := func(id int32) bool { return f.Because == downBrokerCauseID(id) }
	isDown := func(id int32) bool { return !c.view.IsLive(id) }
	return slices.ContainsFunc(f.Waits.Brokers, isRootCause) && !slices.ContainsFunc(f.Waits.Brokers, isDown)
}

func (c *knownCluster) isFirstBlockerADeadBroker(topic string) bool {
	// The brokers with offline replicas come first, by ID, and then the reassignments.
	blockers := c.blockersInZnodes(topic)
	return len(blockers) > 0 && blockers[0].kind == blockedByDownBroker
}

// fixDeletionBlockedInFrame returns the plans for the topic's first blocker. findDeletionBlockedInFrame
// reports only topics that have one.
func fixDeletionBlockedInFrame(rp *remedyPlanner, _ *frame.Frame, f *finding.Finding) []Plan {
	first := rp.deletionBlockers(f.Topic)[0]
	switch {
	case first.kind == blockedByUnseenResponse:
		// Some broker hasn't responded to the controller, but kstate can't tell which.
		return []Plan{findBrokerWithUndeletedLogs(f.Topic)}
	case first.isStall(), first.kind == blockedByReplicaError:
		// The controller has gone idle, or a broker failed to delete a replica. A new controller tries again.
		return []Plan{rp.restartDeletion(f.Topic)}
	}
	return nil
}

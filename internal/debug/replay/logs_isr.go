package replay

import (
	"cmp"
	"regexp"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// This file reads and applies the ISR changes that are logged without the partition's full state.
// Every release logs them in the leader's server.log, and Kafka 2.7 to 3.2 also in controller.log.
// A leader logs a change first as a proposal, whose outcome is tracked in logs_isr_proposals.go.

var (
	// leaderPrefix matches the start of a leader's line, and captures the partition and the broker.
	leaderPrefix = regexp.MustCompile(`^\[?Partition ` + logtext.PartitionName + `(?: broker=| on broker )(\d+)[\]:] *`)
	// isrProposed captures the old and the new ISR.
	isrProposed = regexp.MustCompile(`^(?:Shrinking|Expanding) ISR (?:for partition \S+ )?from ([\d,]+) to ([\d,]+)`)
	// isrWritten captures the new ISR and the new partition epoch.
	isrWritten = regexp.MustCompile(`^ISR updated (?:from AlterIsr )?to \[?([\d,]+)\]? .*ersion updated to \[?(\d+)`)
)

// staleVersion is part of the message that a leader logs when ZooKeeper rejects its write.
const staleVersion = "not equal to that in zookeeper"

// isRejection reports whether text is a leader's log message saying that the controller didn't apply
// an ISR change. Kafka: Partition.handleAlterPartitionError.
func isRejection(text string) bool {
	return strings.HasPrefix(text, "Failed to update ISR") ||
		strings.HasPrefix(text, "Failed to alter partition") ||
		strings.HasPrefix(text, "Failed to enqueue")
}

// leadership returns tp's leader and ISR as found in the logs. Unlike the exported Leadership method, it also
// works if the logs show an ISR but no leader. A model.View can't represent that case.
func (k *logCluster) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return cmp.Or(k.Leadership(tp), k.isrOnly[tp])
}

// isrUpdated handles the controller's line "ISR for partition t-0 updated to [1,2] and zkVersion
// updated to [7]".
func (k *logCluster) isrUpdated(_ string, m []string) {
	change := k.newISRChange(logtext.Partition(m[1]), unnamedLeader)
	change.setWritten(m[2], m[3])
	change.adoptAnnouncement(k.unconfirmed[change.tp])
	k.applyISRChange(change)
}

// newISRChange starts a change to tp's ISR from the current line.
func (k *logCluster) newISRChange(tp model.TopicPartition, leader int32) *isrChange {
	return &isrChange{entry: k.entry, line: k.line, tp: tp, leader: leader, partitionEpoch: notLogged}
}

// readLeaderLine handles a leader's log line about an ISR change and reports whether it consumed
// the line. For the controller's rejection, if logged at WARN or above, it returns false so that the
// caller also treats the line as an ordinary failure.
func (k *logCluster) readLeaderLine(text string) (consumed bool) {
	// Avoid running the regexp on most lines.
	if !strings.HasPrefix(strings.TrimPrefix(text, "["), "Partition ") {
		return false
	}
	prefix := leaderPrefix.FindStringSubmatch(text)
	if prefix == nil {
		return false
	}

	partition, leader := prefix[1], prefix[2]
	message := text[len(prefix[0]):]
	k.entry.Who = "broker " + leader
	change := k.newISRChange(logtext.Partition(partition), logtext.Number(leader))

	if m := isrProposed.FindStringSubmatch(message); m != nil {
		change.from = logtext.Numbers(m[1])
		change.to = logtext.Numbers(m[2])
		change.announced = parseAnnouncement(change.from, message[len(m[0]):])
		k.propose(change)
		return true
	}

	if m := isrWritten.FindStringSubmatch(message); m != nil {
		change.setWritten(m[1], m[2])
		change.adoptAnnouncement(k.resolveProposal(change))
		k.applyISRChange(change)
		return true
	}

	if strings.Contains(message, staleVersion) {
		k.resolveProposal(change)
		k.triage.NoteStaleVersion(k.line, change.tp)
		k.remarkOnFailure(change.tp, "ZooKeeper refused a change of the ISR, because somebody else had written the state")
		return true
	}

	if isRejection(message) {
		if proposal := k.resolveProposal(change); proposal != nil {
			k.remarkOnFailure(change.tp, proposal.describeRequest()+
				", and the controller did not accept that: the ISR is still "+model.JoinIDs(proposal.from))
		}
		return k.line.Level < model.Warn
	}
	return false
}

// remarkOnFailure emits a remark about tp and flags it as a failure so that it also appears in the
// partition's leadership history.
func (k *logCluster) remarkOnFailure(tp model.TopicPartition, text string) {
	what := tp.String() + ": " + text
	k.entry.failure = &triage.Failure{Logged: what, Partition: tp, What: what, Meaning: what}
	k.remark(what)
}

// applyISRChange emits a record for the change and updates the partition, unless the change is outdated.
func (k *logCluster) applyISRChange(change *isrChange) {
	tp := change.tp
	known := k.leadership(tp)
	updated := change.stateAfter(known)
	if updated == nil || k.isGone(tp.Topic) {
		return
	}

	// The same change may be logged again, perhaps this time with its partition epoch.
	isRepeat := known != nil && updated.Leader == known.Leader && sameMembers(updated.ISR, known.ISR)
	if isRepeat {
		updated.ISR = known.ISR
	} else {
		k.reportISRChange(change, known, updated)
	}

	k.ensurePartition(tp, updated.ISR...)
	if updated.Leader == unnamedLeader {
		k.isrOnly[tp] = updated
		return
	}

	k.PutLeadership(tp, updated)
	if !k.IsQueued(tp.Topic) {
		k.PutPartitionState(tp, model.OnlinePartition)
	}
}

// reportISRChange emits a record for the change, and notes it for the summary.
func (k *logCluster) reportISRChange(change *isrChange, before, after *model.LeaderIsrAndControllerEpoch) {
	announced := change.announced
	text := describeLeadershipChange(before, after)
	if announced != nil {
		text = announced.describe(before, after)
	}

	entry := change.entry
	entry.announced = announced
	entry.Step = &model.Log{Logger: "kafka", Level: model.Info, Text: change.tp.String() + ": " + text}
	k.playAndTrackDeletions(k.player, entry)

	if announced != nil {
		k.triage.NoteISRChange(change.line, change.tp, announced.from, change.to, announced.lagByFollower)
	} else if before != nil && len(model.Without(before.ISR, change.to)) == 0 {
		// No member was dropped, so this is an expansion. Newer leaders don't announce those.
		k.triage.NoteISRChange(change.line, change.tp, before.ISR, change.to, nil)
	}
}

package narration

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file describes how a debugger step affects the world outside the controller, which is through its ZooKeeper
// writes (ShownStep.Writes) and its broker requests (ShownStep.Sends). A step can also pass over ISR reports, the
// events in which a leader reports a changed ISR. Their writes and requests aren't listed with the step's own.

// Consequence describes what the next step will write to ZooKeeper and send to brokers. It returns
// "" if there is nothing to add to NextSentence.
func (n *Narrator) Consequence() string {
	if story.MustDrop(n.Frame) {
		return "Nothing from the step is written or sent; kstate will pause again"
	}

	step := n.NextStep()
	if step.Total == 0 {
		return ""
	}
	if step.WhyIncomplete != "" {
		return "Unknown: " + step.WhyIncomplete
	}

	// The next phase can make the description more specific, but only if the step has no other phases.
	var onlyPhase story.Phase
	if step.Phases <= 1 {
		onlyPhase = n.NextPhase()
	}

	switch {
	case step.Writes != nil && step.Sends != nil:
		return step.writesText(&onlyPhase) + " and " + step.requestsText()
	case step.Writes != nil:
		return step.writesText(&onlyPhase)
	case step.Sends != nil:
		return n.requestsOnlyConsequence(step)
	}
	return n.inMemoryConsequence(step, &onlyPhase)
}

// seesAllEffects reports whether a step's writes and requests are all known. They aren't if kstate only observes
// another controller, in which case no sentence may claim that nothing is written or sent.
func (n *Narrator) seesAllEffects() bool { return !n.Frame.Mode.Observes() }

// requestsOnlyConsequence describes a step that sends requests but has no writes.
func (n *Narrator) requestsOnlyConsequence(step *ShownStep) string {
	doesNothingElse := n.seesAllEffects() && step.Moved.Count == 0 && !step.ISRReportWrites
	switch {
	case doesNothingElse:
		return "Sends " + step.requestNamesText() + "; nothing is written"
	case step.ErasesOffsets:
		return "Once brokers are notified, clients won't be able to read or write"
	}
	return words.Capitalized(step.requestsText())
}

// inMemoryConsequence describes a step that has neither writes nor requests, or returns "" if there is nothing to
// say. onlyPhase is the step's only phase, or the zero Phase.
func (n *Narrator) inMemoryConsequence(step *ShownStep, onlyPhase *story.Phase) string {
	f := n.Frame
	election := onlyPhase.Election
	if election != nil && election.Elected() == 0 {
		return noLeaderConsequence(election)
	}

	// Kafka logs an election only after its write.
	if beginsElection(onlyPhase) && election.Stage(f) >= story.Written {
		return "Already written to ZooKeeper"
	}

	if !n.seesAllEffects() {
		return ""
	}

	// A deletion begins by taking the topic's partitions offline, but their leaders keep serving clients.
	wasOnline := onlyPhase.FirstMember.From.Partition == model.OnlinePartition
	if wasOnline && f.Cluster().IsQueued(onlyPhase.Topic) {
		return "In-memory change only; no client impact yet"
	}

	switch {
	case step.Moved.Count == 0:
		return ""
	case step.ISRReportWrites:
		return "In-memory change only, apart from the ISR reports"
	}
	return "In-memory change only; nothing is written or sent"
}

// writesText describes the step's writes. onlyPhase is the step's only phase, or the zero Phase.
func (s *ShownStep) writesText(onlyPhase *story.Phase) string {
	if i := slices.IndexFunc(s.Writes, story.Write.IsRejected); i >= 0 {
		return "Fails to write to ZooKeeper (" + s.Writes[i].Failure.String() + ")"
	}
	if onlyPhase.QueueChange.Deleted {
		return "Completes the deletion"
	}

	// If the phase doesn't account for the writes, just count them.
	if !onlyPhase.Writes {
		if s.Phases == 1 && onlyPhase.HasTransitions() {
			return "Writes " + s.WriteCountText() + " for the next transitions"
		}
		return words.Capitalized(s.WriteVerb()) + s.WriteCountText()
	}

	// Taking replicas offline can change leaders, ISRs or neither. Only a complete list of the writes shows which.
	takesReplicasOffline := onlyPhase.FirstMember.To.Replica == model.OfflineReplica
	if !takesReplicasOffline || s.Unlisted > 0 {
		return "Writes to ZooKeeper"
	}
	if s.offlineWritesCache == "" {
		s.offlineWritesCache = s.offlineWritesText()
	}
	return s.offlineWritesCache
}

// offlineWritesText says what the writes of a step that takes replicas offline change in their partitions' states.
// It compares the old and new states because not every ISR shrinks: Kafka never removes an ISR's last member.
func (s *ShownStep) offlineWritesText() string {
	var changedLeaders, shrunkISRs int
	for _, write := range s.Writes {
		before, known, _ := znode.DecodePartitionState(write.Op.Path, write.Before.Data)
		if !known {
			return "Writes to ZooKeeper"
		}

		after, _, _ := znode.DecodePartitionState(write.Op.Path, write.Op.Data)
		if after.Leader != before.Leader {
			changedLeaders++
		}
		if len(after.ISR) < len(before.ISR) {
			shrunkISRs++
		}
	}

	switch {
	case changedLeaders > 0 && shrunkISRs > 0:
		return "Updates leader and ISR in ZooKeeper"
	case changedLeaders > 0:
		return "Updates the leader in ZooKeeper"
	case shrunkISRs == 0:
		return "Bumps the leader epoch in ZooKeeper"
	case len(s.Moved.Brokers) == 1:
		broker := words.BrokersText(s.Moved.Brokers)
		return "Drops " + broker + " from " + text.Plural(shrunkISRs, "ISR") + " in ZooKeeper"
	}
	return "Updates the ISR in ZooKeeper"
}

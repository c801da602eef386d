package replay

import "kstate/model"

// This file applies a logged ISR change to the reconstructed cluster. The leader and the controller
// may both log the same change, so it can arrive late or twice.

// applyISRWrite applies a completed write. The proposal, which may be nil, is the leader's pending
// one for the same partition. If it asked for the ISR that was written, the write inherits its details.
func (c *logCluster) applyISRWrite(write, proposal *isrChange) {
	if proposal != nil && sameMembers(proposal.newISR, write.newISR) {
		write.details = proposal.details
	}
	c.applyISRChange(write)
}

// applyISRChange emits an entry for the change and updates the partition, unless the change is outdated.
func (c *logCluster) applyISRChange(change *isrChange) {
	tp := change.tp
	before := c.LoggedLeadership(tp)
	if change.isOutdated(before) || c.isGone(tp.Topic) {
		return
	}

	// A repeat gets no entry, but is still stored, because it may add the partition epoch.
	after := change.stateAfter(before)
	isRepeat := before != nil && after.Leader == before.Leader && sameMembers(after.ISR, before.ISR)
	if isRepeat {
		after.ISR = before.ISR // keep the order of its members
	} else {
		c.emitISRChange(change, before, after)
		c.addISRChangeToSummary(change, before)
	}

	c.ensurePartition(tp, after.ISR...)
	if after.Leader == unnamedLeader {
		c.isrsWithUnnamedLeader[tp] = after // The cluster model can't hold an ISR whose leader is unknown.
		return
	}

	c.PutLeadership(tp, after)
	if !c.IsQueued(tp.Topic) {
		c.PutPartitionState(tp, model.OnlinePartition)
	}
}

// emitISRChange emits an entry such as "orders-0: leader 1, ISR 1,2,3 -> 1,2". The entry has the
// time and the author of the change's own line, which need not be the current one.
func (c *logCluster) emitISRChange(change *isrChange, before, after *model.LeaderIsrAndControllerEpoch) {
	var text string
	if change.details != nil {
		text = change.details.describe(before, after)
	} else {
		text = describeLeadershipChange(before, after)
	}

	entry := change.entry
	entry.proposalDetails = change.details
	entry.Step = &model.Log{Logger: "kafka", Level: model.Info, Text: change.tp.String() + ": " + text}
	c.playAndTrackDeletions(c.player, entry)
}

// addISRChangeToSummary tells package triage, which writes the summary, who left or joined the ISR.
func (c *logCluster) addISRChangeToSummary(change *isrChange, before *model.LeaderIsrAndControllerEpoch) {
	if details := change.details; details != nil {
		c.triage.NoteISRChange(change.line, change.tp, details.oldISR, change.newISR, details.lagByFollower)
		return
	}

	// Newer leaders log no proposal for an expansion.
	isExpansion := before != nil && len(model.Without(before.ISR, change.newISR)) == 0
	if isExpansion {
		c.triage.NoteISRChange(change.line, change.tp, before.ISR, change.newISR, nil)
	}
}

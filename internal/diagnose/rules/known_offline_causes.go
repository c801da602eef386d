package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file puts into words why a partition isn't online. state.Why names each reason with a keyword, such as
// state.NoLiveIsrMember, and notOnlineCause turns that keyword into a finding.Cause: a sentence with its evidence.
// In these sentences, "it" is the partition.

// topicMarkedForDeletionText is the text of the cause for state.TopicDeleting.
const topicMarkedForDeletionText = "its topic is marked for deletion"

// notOnlineCause returns the cause for one of the keywords that state.Why gives for tp.
func (c *knownCluster) notOnlineCause(tp model.TopicPartition, p *model.Partition, keyword string) finding.Cause {
	switch keyword {
	case state.NoStateZnode:
		return c.noStateZnodeCause(tp)
	case state.StateZnodeUnparsable:
		return newBlockingCause(keyword, "its state znode cannot be read", c.stateEvidence(tp))
	case state.AssignmentEmpty:
		return newBlockingCause(keyword, "no broker has a replica of it", c.assignmentEvidence(tp, p))
	case state.NoLiveReplica:
		return c.noLiveReplicaCause(tp, p)
	case state.LeaderNone:
		return newBlockingCause(keyword, "it has no leader", c.stateEvidence(tp))
	case state.LeaderNotLive:
		return c.leaderNotLiveCause(tp, p.Leadership.Leader)
	case state.IsrEmpty:
		return newBlockingCause(keyword, "no replica is in sync", c.stateEvidence(tp))
	case state.NoLiveIsrMember:
		return c.noLiveISRMemberCause(tp, p)
	case state.LiveIsrNotAssigned:
		return c.isrNotAssignedCause(tp, p)
	case state.NewerControllerEpoch:
		return newBlockingCause(keyword, c.describeNewerEpoch(p), c.stateEvidence(tp), c.epochEvidence())
	case state.ElectableNow:
		return c.missingElectionCause(tp)
	case state.UncleanElectionDisabled:
		return c.uncleanDisabledCause(tp)
	case state.TopicDeleting:
		return newBlockingCause(keyword, topicMarkedForDeletionText, c.markerEvidence(tp.Topic))
	default:
		return newBlockingCause(keyword, "", c.stateEvidence(tp))
	}
}

// newBlockingCause returns a cause that is enough by itself to keep a partition offline.
func newBlockingCause(keyword, description string, evidence ...finding.Evidence) finding.Cause {
	return finding.Cause{Kind: keyword, Text: description, Blocking: true, Evidence: evidence}
}

func (c *knownCluster) noStateZnodeCause(tp model.TopicPartition) finding.Cause {
	evidence := []finding.Evidence{c.stateEvidence(tp)}
	if c.overlooksStateZnode(tp) {
		inMemory := memoryEvidence("partition %s is %s, without a leader", tp, c.view.PartitionState(tp))
		evidence = append(evidence, inMemory)
	}
	return newBlockingCause(state.NoStateZnode, c.whyNoStateZnode(tp), evidence...)
}

func (c *knownCluster) noLiveReplicaCause(tp model.TopicPartition, p *model.Partition) finding.Cause {
	evidence := []finding.Evidence{c.assignmentEvidence(tp, p)}
	evidence = append(evidence, c.offlineReplicaEvidence(tp, p.Assignment.Replicas)...)
	return finding.Cause{
		Kind:      state.NoLiveReplica,
		Text:      "all its replicas are offline",
		Blocking:  true,
		BlockedBy: c.cleanElectionBlockers(tp, p),
		Evidence:  evidence,
	}
}

func (c *knownCluster) leaderNotLiveCause(tp model.TopicPartition, leader int32) finding.Cause {
	description := fmt.Sprintf("its last leader, broker %d, is offline", leader)
	evidence := []finding.Evidence{c.stateEvidence(tp)}
	evidence = append(evidence, c.offlineReplicaEvidence(tp, []int32{leader})...)
	return newBlockingCause(state.LeaderNotLive, description, evidence...)
}

func (c *knownCluster) noLiveISRMemberCause(tp model.TopicPartition, p *model.Partition) finding.Cause {
	evidence := []finding.Evidence{c.stateEvidence(tp)}
	evidence = append(evidence, c.offlineReplicaEvidence(tp, p.Leadership.ISR)...)
	return finding.Cause{
		Kind:      state.NoLiveIsrMember,
		Text:      c.whyNoISRMemberIsLive(tp, p),
		Blocking:  true,
		BlockedBy: c.cleanElectionBlockers(tp, p),
		Evidence:  evidence,
	}
}

// whyNoISRMemberIsLive returns the text of the cause for state.NoLiveIsrMember.
func (c *knownCluster) whyNoISRMemberIsLive(tp model.TopicPartition, p *model.Partition) string {
	return c.mentionHalfDeletion(tp.Topic, c.describeLostISR(p.Leadership.ISR))
}

func (c *knownCluster) isrNotAssignedCause(tp model.TopicPartition, p *model.Partition) finding.Cause {
	return finding.Cause{
		Kind:      state.LiveIsrNotAssigned,
		Text:      "its ISR lists only brokers that are not in its assignment",
		Blocking:  true,
		BlockedBy: c.cleanElectionBlockers(tp, p),
		Evidence:  []finding.Evidence{c.stateEvidence(tp), c.assignmentEvidence(tp, p)},
	}
}

// missingElectionCause returns the cause for a partition that could have a leader but doesn't.
func (c *knownCluster) missingElectionCause(tp model.TopicPartition) finding.Cause {
	evidence := []finding.Evidence{c.stateEvidence(tp), c.controllerEvidence()}
	description, moreEvidence := c.whyNoLeaderIsElected(tp)
	description = c.mentionHalfDeletion(tp.Topic, description)
	return newBlockingCause(state.ElectableNow, description, append(evidence, moreEvidence...)...)
}

// uncleanDisabledCause returns the cause for a partition that only an unclean election could bring online.
func (c *knownCluster) uncleanDisabledCause(tp model.TopicPartition) finding.Cause {
	description := "its other replicas are not in sync, and unclean election is off"
	if c.mayAllowUncleanElection(tp.Topic) {
		description = "its other replicas are not in sync, and unclean election is off by default (kstate can't see the actual setting)"
	}
	setting := c.settingEvidence(tp.Topic, c.controllerStatus().ID, model.UncleanSetting)
	return newBlockingCause(state.UncleanElectionDisabled, description, c.stateEvidence(tp), setting)
}

// cleanElectionBlockers returns the Cause.BlockedBy value for a partition that is waiting for an offline
// replica that could win a clean election.
func (c *knownCluster) cleanElectionBlockers(tp model.TopicPartition, p *model.Partition) []string {
	blockedBy, _ := c.offlineEvidence(tp, c.cleanElectionCandidates(p))
	return blockedBy
}

// describeLostISR describes why none of a partition's in-sync replicas is available to lead it.
func (c *knownCluster) describeLostISR(isr []int32) string {
	if slices.ContainsFunc(isr, c.hasUnparsableRegistration) {
		return fmt.Sprintf("its in-sync replicas are on %s, and their registrations cannot be read",
			model.NameBrokers(isr))
	}

	if c.isrHasRegisteredBroker(isr) {
		if len(isr) == 1 {
			return fmt.Sprintf("its only in-sync replica, on broker %d, is offline", isr[0])
		}
		return fmt.Sprintf("its in-sync replicas, on %s, are all offline", model.NameBrokers(isr))
	}

	absence := c.describeAbsence(isr...) // such as "down" or "not registered"
	if len(isr) == 1 {
		return fmt.Sprintf("its only in-sync replica is on broker %d, which is %s", isr[0], absence)
	}
	return fmt.Sprintf("its in-sync replicas are on %s, which are all %s", model.NameBrokers(isr), absence)
}

// isrHasRegisteredBroker reports whether at least one broker in isr is registered and none has an unparsable
// registration. In that case, dead brokers can't be the only reason that the ISR is unavailable.
func (c *knownCluster) isrHasRegisteredBroker(isr []int32) bool {
	return slices.ContainsFunc(isr, c.view.IsLiveOrShuttingDown) &&
		!slices.ContainsFunc(isr, c.hasUnparsableRegistration)
}

// describeNewerEpoch describes a partition whose state was written in a later controller epoch.
func (c *knownCluster) describeNewerEpoch(p *model.Partition) string {
	return fmt.Sprintf("its state was written in controller epoch %d, so a controller in epoch %d cannot change it",
		p.Leadership.ControllerEpoch, c.view.Epoch)
}

// leaderlessCause returns the cause for an offline partition when nothing is known about the
// controller's state. It assumes that the controller will elect a leader as soon as an in-sync
// replica is up.
func (c *knownCluster) leaderlessCause(tp model.TopicPartition, p *model.Partition) finding.Cause {
	description := "it has no leader"
	if p.Leadership != nil && len(p.Leadership.ISR) > 0 {
		isr := model.NameBrokers(p.Leadership.ISR)
		description = "it has no leader, and only " + isr + " could lead it without losing records"
	}
	return newBlockingCause(state.LeaderNone, description, c.stateEvidence(tp))
}

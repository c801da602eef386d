package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file puts into words why a partition isn't online. notOnlineCause has one case for each keyword from
// state.Why, and turns it into a finding.Cause: a sentence (Text) with its evidence.

// notOnlineCause returns a cause, with evidence, that explains why a partition isn't online. The keyword
// selects the reason and is one of those from state.Why.
func (c *knownCluster) notOnlineCause(tp model.TopicPartition, p *model.Partition, keyword string) finding.Cause {
	cause := finding.Cause{Kind: keyword, Blocking: true, Evidence: []finding.Evidence{c.stateEvidence(tp)}}

	switch keyword {
	case state.NoStateZnode:
		cause.Text = c.whyNotCreated(tp)
		if c.overlooksStateZnode(tp) {
			inMemory := memoryEvidence("partition %s is %s, without a leader", tp, c.view.PartitionState(tp))
			cause.Evidence = append(cause.Evidence, inMemory)
		}

	case state.StateZnodeUnparsable:
		cause.Text = "its state znode cannot be read"

	case state.AssignmentEmpty:
		cause.Text = "no broker has a replica of it"
		cause.Evidence = []finding.Evidence{c.assignmentEvidence(tp, p)}

	case state.NoLiveReplica:
		cause.Text = "all its replicas are offline"
		cause.Evidence = []finding.Evidence{c.assignmentEvidence(tp, p)}
		cause.Evidence = append(cause.Evidence, c.offlineReplicaEvidence(tp, p.Assignment.Replicas)...)
		cause.BlockedBy, _ = c.offlineEvidence(tp, c.cleanCandidates(p))

	case state.LeaderNone:
		cause.Text = "it has no leader"

	case state.LeaderNotLive:
		cause.Text = fmt.Sprintf("its last leader, broker %d, is offline", p.Leadership.Leader)
		cause.Evidence = append(cause.Evidence, c.offlineReplicaEvidence(tp, []int32{p.Leadership.Leader})...)

	case state.IsrEmpty:
		cause.Text = "no replica is in sync"

	case state.NoLiveIsrMember:
		cause.Text = c.describeLostISR(p.Leadership.ISR)
		c.blameHalfDeletion(&cause, tp)
		cause.Evidence = append(cause.Evidence, c.offlineReplicaEvidence(tp, p.Leadership.ISR)...)
		cause.BlockedBy, _ = c.offlineEvidence(tp, c.cleanCandidates(p))

	case state.LiveIsrNotAssigned:
		cause.Text = "its ISR lists only brokers that are not in its assignment"
		cause.Evidence = append(cause.Evidence, c.assignmentEvidence(tp, p))
		cause.BlockedBy, _ = c.offlineEvidence(tp, c.cleanCandidates(p))

	case state.NewerControllerEpoch:
		c.blameNewerEpoch(&cause, p)

	case state.ElectableNow:
		c.blameMissingElection(&cause, tp)
		c.blameHalfDeletion(&cause, tp)

	case state.UncleanElectionDisabled:
		c.blameUncleanSetting(&cause, tp)

	case state.TopicDeleting:
		cause.Text = topicIsMarked
		cause.Evidence = []finding.Evidence{c.markerEvidence(tp.Topic)}
	}
	return cause
}

const topicIsMarked = "its topic is marked for deletion"

// describeLostISR describes why none of a partition's in-sync replicas is available to lead it.
func (c *knownCluster) describeLostISR(isr []int32) string {
	onlyOffline := c.isrIsOnlyOffline(isr)
	switch {
	case onlyOffline && len(isr) == 1:
		return fmt.Sprintf("its only in-sync replica, on broker %d, is offline", isr[0])
	case onlyOffline:
		return fmt.Sprintf("its in-sync replicas, on %s, are all offline", model.NameBrokers(isr))
	case slices.ContainsFunc(isr, c.hasUnparsableRegistration):
		return fmt.Sprintf("its in-sync replicas are on %s, and their registrations cannot be read", model.NameBrokers(isr))
	case len(isr) == 1:
		return fmt.Sprintf("its only in-sync replica is on broker %d, which is %s", isr[0], c.describeAbsence(isr[0]))
	}
	return fmt.Sprintf("its in-sync replicas are on %s, which are all %s", model.NameBrokers(isr), c.describeAbsence(isr...))
}

// isrIsOnlyOffline reports whether at least one broker in isr is registered and none has an unparsable
// registration. In that case, dead brokers can't be the only reason that the ISR is unavailable.
func (c *knownCluster) isrIsOnlyOffline(isr []int32) bool {
	return slices.ContainsFunc(isr, c.view.IsLiveOrShuttingDown) &&
		!slices.ContainsFunc(isr, c.hasUnparsableRegistration)
}

// blameNewerEpoch fills in the cause for a partition whose state was written in a later controller epoch.
func (c *knownCluster) blameNewerEpoch(cause *finding.Cause, p *model.Partition) {
	cause.Text = fmt.Sprintf("its state was written in controller epoch %d, so a controller in epoch %d cannot change it",
		p.Leadership.ControllerEpoch, c.view.Epoch)
	cause.Evidence = append(cause.Evidence, c.epochEvidence())
}

// blameMissingElection fills in the cause for a partition that could have a leader but doesn't. It names the
// obstacle to the election if one is known.
func (c *knownCluster) blameMissingElection(cause *finding.Cause, tp model.TopicPartition) {
	cause.Text = "a leader could be elected, but the controller has not elected one"
	cause.Evidence = append(cause.Evidence, c.controllerEvidence())
	if verdict := c.elected(tp, model.OfflineStrategy); verdict != nil {
		cause.Text = fmt.Sprintf("broker %d could lead it but has not been elected", verdict.Leader)
	}

	// An ACL on the state znode keeps the controller out, or may do so.
	path := znode.TopicPartitionStatePath(tp)
	if identities := c.znodes.Writers(path); identities != nil {
		writers := strings.Join(identities, ", ")
		cause.Text = fmt.Sprintf("the controller has no permission to write its state (only %s can)", writers)
		cause.Evidence = append(cause.Evidence, c.citeZnode(path, "its ACL lets only "+writers+" write", ""))
		return
	}
	if writers := text.Printable(strings.Join(c.doubtfulWriters(tp), ", ")); writers != "" {
		cause.Text = "only " + writers + " may write its state; " +
			"unless the brokers authenticate as that identity, the controller cannot elect a leader"
		cause.Evidence = append(cause.Evidence, c.citeZnode(path, "its ACL lets only "+writers+" write", ""))
		return
	}

	// An invalid config, possibly on another topic, makes the election fail.
	if culprit, err := c.electionFailure(); err != nil {
		cause.Text = "the controller elects leaders for all offline partitions in one batch, " +
			"which fails because of a setting on " + culprit.Topic
		configEvidence := c.citeZnode(znode.TopicConfigPath(culprit.Topic), err.Error(), "")
		cause.Evidence = append(cause.Evidence, configEvidence, c.stateEvidence(culprit))
	}
}

// blameUncleanSetting fills in the cause for a partition that only an unclean election could bring online.
func (c *knownCluster) blameUncleanSetting(cause *finding.Cause, tp model.TopicPartition) {
	cause.Evidence = append(cause.Evidence, c.settingEvidence(tp.Topic, c.controllerStatus().ID, model.UncleanSetting))
	cause.Text = "its other replicas are not in sync, and unclean election is off"
	if c.mayBeUnclean(tp.Topic) {
		cause.Text += " by default (kstate can't see the actual setting)"
	}
}

// doubtfulWriters returns the identities that may write tp's state znode. It returns them only if
// the partition is offline and kstate can't tell whether the brokers have write access. Otherwise
// it returns nil.
func (c *knownCluster) doubtfulWriters(tp model.TopicPartition) []string {
	if c.view.PartitionState(tp) != model.OfflinePartition {
		return nil
	}

	writers := c.facts.Snapshot.Granted(znode.TopicPartitionStatePath(tp), "w")
	if writers == nil || slices.Contains(writers, "world:anyone") {
		return nil
	}
	if c.facts.Snapshot.ACLs() != nil {
		return nil // the controller's identity is known, so there is no doubt
	}
	return writers
}

// leaderlessCause returns the cause for an offline partition when nothing is known about the
// controller's state. It assumes that the controller will elect a leader as soon as an in-sync
// replica is up.
func (c *knownCluster) leaderlessCause(tp model.TopicPartition, p *model.Partition) finding.Cause {
	description := "it has no leader"
	if p.Leadership != nil && len(p.Leadership.ISR) > 0 {
		description += ", and only " + model.NameBrokers(p.Leadership.ISR) + " could lead it without losing records"
	}

	return finding.Cause{
		Kind:     state.LeaderNone,
		Text:     description,
		Blocking: true,
		Evidence: []finding.Evidence{c.stateEvidence(tp)},
	}
}

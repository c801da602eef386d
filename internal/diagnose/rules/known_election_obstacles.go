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

// This file finds what keeps the controller from electing a leader although a replica is eligible. Apart from
// a controller that isn't working, that can be:
//
//   - an ACL that doesn't let it write the partition's state znode;
//   - a state znode from a later controller epoch;
//   - an invalid topic config, which fails the elections of all offline partitions.

// electionMayBeBlocked reports whether something may be keeping the controller from electing any leader for tp.
func (c *knownCluster) electionMayBeBlocked(tp model.TopicPartition) bool {
	if _, configErr := c.electionFailure(); configErr != nil {
		return true
	}
	if c.controllerStatus().Status != model.ControllerActive || c.facts.Hold.Paused {
		return true
	}
	if canWrite, _ := c.controllerCanWriteState(tp); canWrite != state.Yes {
		return true
	}
	p := c.view.Partition(tp)
	return p != nil && c.hasStateFromLaterEpoch(p)
}

// whyNoLeaderIsElected describes the ACL or config that keeps the controller from electing a leader for tp. If
// there is none, it only says that the election hasn't happened, and returns no evidence.
func (c *knownCluster) whyNoLeaderIsElected(tp model.TopicPartition) (description string, evidence []finding.Evidence) {
	if canWrite, writers := c.controllerCanWriteState(tp); canWrite != state.Yes {
		return c.describeStateACL(tp, canWrite, writers)
	}

	if misconfigured, configErr := c.electionFailure(); configErr != nil {
		description = "the controller elects leaders for all offline partitions in one batch, " +
			"which fails because of a setting on " + misconfigured.Topic
		configEvidence := c.citeZnodeAs(znode.TopicConfigPath(misconfigured.Topic), configErr.Error())
		return description, []finding.Evidence{configEvidence, c.stateEvidence(misconfigured)}
	}

	if election := c.successfulElection(tp, model.OfflineStrategy); election != nil {
		return fmt.Sprintf("broker %d could lead it but has not been elected", election.Leader), nil
	}
	return "a leader could be elected, but the controller has not elected one", nil
}

// describeStateACL words a result of controllerCanWriteState that is state.No or state.Undecided.
func (c *knownCluster) describeStateACL(
	tp model.TopicPartition, canWrite state.Verdict, writers []string,
) (description string, evidence []finding.Evidence) {
	names := text.Printable(strings.Join(writers, ", "))
	if canWrite == state.No {
		description = fmt.Sprintf("the controller has no permission to write its state (only %s can)", names)
	} else {
		description = fmt.Sprintf("only %s may write its state; "+
			"unless the brokers authenticate as that identity, the controller cannot elect a leader", names)
	}

	acl := c.citeZnodeAs(znode.TopicPartitionStatePath(tp), "its ACL lets only "+names+" write")
	return description, []finding.Evidence{acl}
}

// controllerCanWriteState reports whether the ACL of tp's state znode lets the controller write it. Unless the
// verdict is state.Yes, it also returns the identities that the ACL does allow to write.
func (c *knownCluster) controllerCanWriteState(tp model.TopicPartition) (verdict state.Verdict, writers []string) {
	// Writers returns nil unless the controller is known not to be among them.
	if others := c.znodes.Writers(znode.TopicPartitionStatePath(tp)); others != nil {
		return state.No, others
	}
	if unverified := c.unverifiedStateWriters(tp); unverified != nil {
		return state.Undecided, unverified
	}
	return state.Yes, nil
}

// unverifiedStateWriters returns the identities that may write the state znode of an offline partition, if kstate
// can't tell whether the controller is among them. Otherwise it returns nil.
func (c *knownCluster) unverifiedStateWriters(tp model.TopicPartition) []string {
	if c.view.PartitionState(tp) != model.OfflinePartition {
		return nil
	}

	writers := c.facts.Snapshot.Granted(znode.TopicPartitionStatePath(tp), "w")
	isUnrestricted := writers == nil || slices.Contains(writers, "world:anyone")
	if isUnrestricted || c.knowsControllerIdentity() {
		return nil
	}
	return writers
}

// knowsControllerIdentity reports whether the snapshot shows as whom the controller authenticates to ZooKeeper.
func (c *knownCluster) knowsControllerIdentity() bool { return c.facts.Snapshot.ACLs() != nil }

// hasStateFromLaterEpoch reports whether p's state was written in a later controller epoch, which prevents
// the current controller from changing it.
func (c *knownCluster) hasStateFromLaterEpoch(p *model.Partition) bool {
	return p.Leadership != nil && p.Leadership.ControllerEpoch > c.view.Epoch && !c.epochUnknown()
}

// findElectionFailure returns an offline partition whose invalid topic config fails all elections, and the error
// that the controller gets from that config. configErr is nil if there is no such partition. electionFailure
// caches the result.
func (c *knownCluster) findElectionFailure() (misconfigured model.TopicPartition, configErr error) {
	return state.FailingElection(c.view, c.readZnode)
}

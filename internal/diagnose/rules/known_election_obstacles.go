package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// whyNoLeaderIsElected describes what keeps the controller from electing a leader for tp although a replica is
// eligible. If no obstacle is known, it only says that the election hasn't happened, and returns no evidence.
func (c *knownCluster) whyNoLeaderIsElected(tp model.TopicPartition) (description string, evidence []finding.Evidence) {
	// The state znode's ACL keeps the controller out.
	if identities := c.znodes.Writers(znode.TopicPartitionStatePath(tp)); identities != nil {
		writers := text.Printable(strings.Join(identities, ", "))
		description = fmt.Sprintf("the controller has no permission to write its state (only %s can)", writers)
		return description, c.stateACLEvidence(tp, writers)
	}

	// The ACL may keep it out.
	if writers := text.Printable(strings.Join(c.unverifiedStateWriters(tp), ", ")); writers != "" {
		description = fmt.Sprintf("only %s may write its state; "+
			"unless the brokers authenticate as that identity, the controller cannot elect a leader", writers)
		return description, c.stateACLEvidence(tp, writers)
	}

	// An invalid config, possibly on another topic, makes the election fail.
	if culprit, err := c.electionFailure(); err != nil {
		description = "the controller elects leaders for all offline partitions in one batch, " +
			"which fails because of a setting on " + culprit.Topic
		configEvidence := c.citeZnode(znode.TopicConfigPath(culprit.Topic), err.Error(), "")
		return description, []finding.Evidence{configEvidence, c.stateEvidence(culprit)}
	}

	if election := c.electionOutcome(tp, model.OfflineStrategy); election != nil {
		return fmt.Sprintf("broker %d could lead it but has not been elected", election.Leader), nil
	}
	return "a leader could be elected, but the controller has not elected one", nil
}

// stateACLEvidence returns evidence that only the given identities may write tp's state znode.
func (c *knownCluster) stateACLEvidence(tp model.TopicPartition, writers string) []finding.Evidence {
	path := znode.TopicPartitionStatePath(tp)
	return []finding.Evidence{c.citeZnode(path, "its ACL lets only "+writers+" write", "")}
}

// unverifiedStateWriters returns the identities that may write the state znode of an offline partition, if kstate
// can't tell whether the brokers are among them. Otherwise it returns nil.
func (c *knownCluster) unverifiedStateWriters(tp model.TopicPartition) []string {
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

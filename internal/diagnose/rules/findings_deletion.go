package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file words the finding about a blocked topic deletion. A blocker is one thing that the
// deletion is waiting for, such as a dead broker or a reassignment; see known_blockers.go.

// addBlockedDeletion adds and returns a finding that describes what is blocking the topic's deletion.
// The first blocker is treated as the root cause.
func (pass *checkPass) addBlockedDeletion(topic string, blockers []blocker) *finding.Finding {
	first := blockers[0]
	brokerIDs, others := pass.splitBlockers(blockers)
	f := finding.Finding{
		Topic:   topic,
		Because: first.rootCauseID(),
		Waits: &finding.Blockers{
			Brokers: brokerIDs,
			Other:   text.FirstOf(others, 1, ""),
			Doubted: first.uncertain,
		},
	}

	switch {
	case first.kind == disabledDeletion:
		_, setting := pass.znodes.DeletionSwitch()
		return pass.reportf(f, "%s will not be deleted: %s is false", topic, setting)
	case first.isStall():
		added := pass.reportf(f, "the deletion of %s is stuck", topic)
		return appendDetails(added, ": %s", first.stallText())
	case first.uncertain:
		return pass.reportf(f, "the deletion of %s is probably waiting for %s", topic, pass.blockersText(blockers))
	}
	return pass.reportf(f, "the deletion of %s is waiting for %s", topic, pass.blockersText(blockers))
}

// rootCauseID returns the Finding.Because value that identifies b's underlying problem, such as a dead
// broker. It returns "" if there is none.
func (b blocker) rootCauseID() string {
	switch b.kind {
	case downHost:
		return downBrokerRoot(b.broker)
	case failedHostDir:
		return logDirRoot(b.broker)
	case unreachableHost:
		return rootOf(AddressNotRoutable, b.broker)
	case silentHost:
		return rootOf(BrokerSilent, b.broker)
	}
	return ""
}

// stallText says why the controller is idle although the deletion is unfinished. The blocker must
// satisfy isStall.
func (b blocker) stallText() string {
	switch b.kind {
	case unconfirmedReplica:
		replica := model.Replica{TopicPartition: b.partition, Broker: b.broker}
		return fmt.Sprintf("broker %d responded but did not confirm that it deleted replica %s", b.broker, replica)
	case missingState:
		return "the controller needs the state znode for " + b.partition.String() + ", which is gone"
	case leftoverMark:
		return "the cause is gone, but the controller is not retrying"
	}
	return "the controller stopped after an error, such as a rejected write; see its log"
}

// blockersText returns a list of the blockers, worded to follow "is waiting for".
func (c *knownCluster) blockersText(blockers []blocker) string {
	brokerIDs, phrases := c.splitBlockers(blockers)
	if brokerIDs != nil {
		phrases = slices.Insert(phrases, 0, model.NameFirstBrokers(brokerIDs, maxItemsShown))
	}
	return text.FirstOf(phrases, maxItemsShown, ", ")
}

// splitBlockers divides a deletion's blockers into two groups. It returns the IDs of the
// unavailable or slow brokers, and descriptions of all other blockers.
func (c *knownCluster) splitBlockers(blockers []blocker) (brokerIDs []int32, others []string) {
	mentioned := map[int32]bool{}
	for _, b := range blockers {
		switch b.kind {
		case downHost, stoppingHost, unreachableHost, slowHost, silentHost:
			brokerIDs = append(brokerIDs, b.broker)
			mentioned[b.broker] = true
		case disabledDeletion:
			_, setting := c.znodes.DeletionSwitch()
			others = append(others, setting+", which is false")
		case failedHostDir:
			others = append(others, logDirPhrase(b.broker))
			mentioned[b.broker] = true
		case movingPartition:
			others = append(others, "the reassignment of "+b.partition.String())
		case failedReplica, unconfirmedReplica:
			// If the replica's broker has already been named, the replica adds nothing.
			if !mentioned[b.broker] {
				others = append(others, ineligibleReasonText[model.ReplicaDeletionFailed])
			}
		case unseenResponse:
			others = append(others, "a broker's response (probably)")
		case missingState:
			others = append(others, "a missing state znode")
		case leftoverMark:
			others = append(others, "a new controller")
		case failedEvent:
			others = append(others, "a new controller (after an error)")
		}
	}

	slices.Sort(brokerIDs)
	return slices.Compact(brokerIDs), slices.Compact(others)
}

func logDirPhrase(id int32) string { return fmt.Sprintf("a log directory on broker %d", id) }

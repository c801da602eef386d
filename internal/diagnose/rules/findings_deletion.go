package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file words the finding about a blocked topic deletion, such as:
//
//	the deletion of orders is waiting for broker 3, the reassignment of orders-0
//
// A blocker is one thing that the deletion is waiting for; see known_blockers.go.

// reportBlockedDeletion reports and returns a finding that describes what is blocking the topic's deletion.
// There must be at least one blocker. The first is treated as the root cause.
func (pass *checkPass) reportBlockedDeletion(topic string, blockers []blocker) *finding.Finding {
	first := blockers[0]
	brokerIDs, others := pass.splitBlockers(blockers)
	f := finding.Finding{
		Topic:   topic,
		Because: first.rootCauseID(),
		Waits: &finding.Blockers{
			Brokers: brokerIDs,
			Other:   text.FirstOf(others, 1, ""), // such as "the reassignment of orders-0 and 2 more"
			Doubted: first.uncertain,
		},
	}

	switch {
	case first.kind == blockedByConfig:
		_, settingName := pass.znodes.DeletionSwitch()
		return pass.reportf(f, "%s will not be deleted: %s is false", topic, settingName)
	case first.isStall(): // the controller is idle, although the deletion is unfinished
		f.Headline = fmt.Sprintf("the deletion of %s is stuck", topic)
		return pass.reportf(f, "%s: %s", f.Headline, first.whyStuck())
	case first.uncertain:
		return pass.reportf(f, "the deletion of %s is probably waiting for %s", topic, pass.blockersText(blockers))
	}
	return pass.reportf(f, "the deletion of %s is waiting for %s", topic, pass.blockersText(blockers))
}

// rootCauseID returns the ID of the problem behind b, such as "broker:3" for a dead broker, or "" if there
// is none. A finding with that ID in its Because field is listed under the finding about that problem.
func (b blocker) rootCauseID() string {
	switch b.kind {
	case blockedByDownBroker:
		return downBrokerCauseID(b.broker)
	case blockedByFailedDir:
		return failedLogDirCauseID(b.broker)
	case blockedByUnreachableBroker:
		return brokerProblemCauseID(AddressNotRoutable, b.broker)
	case blockedBySilentBroker:
		return brokerProblemCauseID(BrokerSilent, b.broker)
	}
	return ""
}

// whyStuck says why the controller is idle although the deletion is unfinished. The blocker must
// satisfy isStall.
func (b blocker) whyStuck() string {
	switch b.kind {
	case blockedByUnconfirmedReplica:
		replica := model.Replica{TopicPartition: b.partition, Broker: b.broker}
		return fmt.Sprintf("broker %d responded but did not confirm that it deleted replica %s", b.broker, replica)
	case blockedByMissingState:
		return fmt.Sprintf("the controller needs the state znode for %s, which is gone", b.partition)
	case blockedByIneligibility: // the topic is still marked as ineligible for deletion
		return "the cause is gone, but the controller is not retrying"
	default: // blockedByControllerError
		return "the controller stopped after an error, such as a rejected write; see its log"
	}
}

// blockersText returns a list of the blockers, worded to follow "is waiting for".
func (c *knownCluster) blockersText(blockers []blocker) string {
	brokerIDs, phrases := c.splitBlockers(blockers)
	if brokerIDs != nil {
		phrases = slices.Insert(phrases, 0, model.NameFirstBrokers(brokerIDs, maxItemsShown))
	}
	return text.FirstOf(phrases, maxItemsShown, ", ")
}

// splitBlockers divides a deletion's blockers into two groups. It returns the sorted IDs of the brokers
// that are unavailable or slow, and a noun phrase for each of the other blockers.
func (c *knownCluster) splitBlockers(blockers []blocker) (brokerIDs []int32, others []string) {
	namedBrokers := map[int32]bool{}
	for _, b := range blockers {
		switch b.kind {
		case blockedByDownBroker, blockedByShutdown, blockedByUnreachableBroker,
			blockedByRemainingLogs, blockedBySilentBroker:
			brokerIDs = append(brokerIDs, b.broker)
			namedBrokers[b.broker] = true
		case blockedByFailedDir:
			others = append(others, fmt.Sprintf("a log directory on broker %d", b.broker))
			namedBrokers[b.broker] = true
		case blockedByReplicaError, blockedByUnconfirmedReplica:
			// If the replica's broker has already been named, the replica adds nothing.
			if !namedBrokers[b.broker] {
				others = append(others, "a replica that could not be deleted")
			}
		case blockedByConfig:
			_, settingName := c.znodes.DeletionSwitch() // normally delete.topic.enable
			others = append(others, settingName+", which is false")
		case blockedByReassignment:
			others = append(others, "the reassignment of "+b.partition.String())
		case blockedByUnseenResponse:
			others = append(others, "a broker's response (probably)")
		case blockedByMissingState:
			others = append(others, "a missing state znode")
		case blockedByIneligibility:
			others = append(others, "a new controller")
		case blockedByControllerError:
			others = append(others, "a new controller (after an error)")
		}
	}

	slices.Sort(brokerIDs)
	return slices.Compact(brokerIDs), slices.Compact(others)
}

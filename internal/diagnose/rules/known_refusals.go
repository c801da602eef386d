package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file works out why a broker rejects requests for a partition although ZooKeeper names it as the
// leader.

// A refusalReason explains why an elected leader isn't serving its partition.
type refusalReason uint8

const (
	requestNotApplied     refusalReason = iota // nothing more specific is known
	notNotifiedOfElection                      // the broker's metadata is stale
	outdatedISR                                // the controller's ISR probably comes from a restored backup
	stillStarting                              // the broker may be waiting for its first LeaderAndIsr request
	logNotServed                               // the broker has a log that it doesn't count as its replica
	failedLogDir                               // the replica's log directory has failed
	higherLeaderEpoch                          // the broker's leader epoch is ahead of the state znode's
	recentlyElected                            // the election is too recent to tell
)

// refusalTexts describes each reason, except for logNotServed, whose text depends on the topic.
var refusalTexts = map[refusalReason]string{
	requestNotApplied:     "it has not applied the controller's request",
	notNotifiedOfElection: "it has not been notified of its election",
	outdatedISR:           "the controller has an outdated ISR",
	stillStarting:         "it has only just registered and may still be starting",
	failedLogDir:          "its log directory has failed",
	higherLeaderEpoch: "the broker is ignoring the controller because it remembers a higher leader epoch " +
		"than the state znode, which was recreated or restored from a backup",
	recentlyElected: "it was elected only seconds ago and may just be busy",
}

// whyRefused determines why broker id rejects requests for a partition that it should be leading.
// It returns the reason and a cause with a description and evidence.
func (c *knownCluster) whyRefused(id int32, refusal *state.Refusal) (refusalReason, finding.Cause) {
	tp := refusal.TopicPartition()
	evidence := []finding.Evidence{brokerSays(id, "a consumer of %s gets %s", tp, refusal.Code)}

	reason := c.classifyRefusal(id, refusal)
	if reason == logNotServed {
		log, _ := c.answers().Log(id, tp)
		logCause := c.unservedLogCause(id, tp, log)
		return reason, finding.Cause{Text: logCause.Text, Evidence: append(evidence, logCause.Evidence...)}
	}
	return reason, finding.Cause{Text: refusalTexts[reason], Evidence: evidence}
}

// classifyRefusal returns the first reason that explains why broker id rejects requests for a partition.
func (c *knownCluster) classifyRefusal(id int32, refusal *state.Refusal) refusalReason {
	tp := refusal.TopicPartition()
	log, hasLog := c.answers().Log(id, tp)

	switch {
	case c.znodes.IsStale(id):
		return notNotifiedOfElection
	case c.znodes.IsDisputed(tp) && !c.isReportCredible(c.disputeOf(tp)):
		// All brokers disagree with ZooKeeper about tp, and the ISR that they report has a deleted replica.
		return outdatedISR
	case c.awaitsFirstLeaderAndIsr(id, tp):
		return stillStarting
	case hasLog && log.Unserved:
		return logNotServed
	case refusal.Code == model.ErrKafkaStorageError:
		return failedLogDir
	case refusal.Code == model.ErrFencedLeaderEpoch:
		return higherLeaderEpoch
	case c.isStateUpdateRecent(tp):
		return recentlyElected
	default:
		return requestNotApplied
	}
}

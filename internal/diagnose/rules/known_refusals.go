package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file works out why a broker rejects requests for a partition although ZooKeeper names it as the
// leader.

// A refusalReason explains why an elected leader isn't serving its partition. See whyRefused for a
// description of each.
type refusalReason uint8

const (
	requestNotApplied refusalReason = iota
	electionNotHeard
	outdatedISR
	stillStarting
	onlyBusy
	oldLog
	failedLogDir
	higherLeaderEpoch
)

// whyRefused determines why broker id rejects requests for a partition that it should be leading.
// It returns the reason and a cause with a description and evidence.
func (c *knownCluster) whyRefused(id int32, refusal *state.Refusal) (reason refusalReason, cause finding.Cause) {
	tp := refusal.TopicPartition()
	log, hasLog := c.answers().Log(id, tp)
	cause.Evidence = []finding.Evidence{brokerSays(id, "a consumer of %s gets %s", tp, refusal.Code)}

	switch {
	case c.znodes.IsStale(id):
		reason = electionNotHeard
		cause.Text = "it has not been notified of its election"

	case c.znodes.IsDisputed(tp) && !c.isCredible(c.disputeOf(tp)):
		reason = outdatedISR
		cause.Text = "the controller has an outdated ISR"

	case c.awaitsRole(id, tp):
		reason = stillStarting
		cause.Text = "it has only just registered and may still be starting"

	case hasLog && log.Unserved:
		reason = oldLog
		logCause := c.oldLogCause(id, tp, log)
		cause.Text = logCause.Text
		cause.Evidence = append(cause.Evidence, logCause.Evidence...)

	case refusal.Code == model.ErrKafkaStorageError:
		reason = failedLogDir
		cause.Text = "its log directory has failed"

	case refusal.Code == model.ErrFencedLeaderEpoch:
		reason = higherLeaderEpoch
		cause.Text = "the broker is ignoring the controller because it remembers a higher leader epoch " +
			"than the state znode, which was recreated or restored from a backup"

	case c.mayBeInTransit(tp):
		reason = onlyBusy
		cause.Text = "it was elected only seconds ago and may just be busy"

	default:
		reason = requestNotApplied
		cause.Text = "it has not applied the controller's request"
	}
	return reason, cause
}

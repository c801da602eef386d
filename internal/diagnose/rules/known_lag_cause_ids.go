package rules

import (
	"cmp"

	"kstate/model"
)

// This file links a finding about out-of-sync followers to the finding that reports their root cause, such as a
// dead broker. The link is a cause ID, which is stored in Finding.Because.

// lagCauseID returns the ID of the root cause for which the given followers of tp are out of sync, or "" if it
// is unknown. It prefers a broker that is down, then any other fault, then a throttle, and lastly a stall.
func (c *knownCluster) lagCauseID(tp model.TopicPartition, p *model.Partition, followers []int32) string {
	if causeID := c.firstDownBrokerCauseID(followers); causeID != "" {
		return causeID
	}

	throttleCauseID := ""
	for _, id := range followers {
		if c.view.OnOfflineDir(id, tp) {
			return failedLogDirCauseID(id)
		}

		o := c.obstacleOf(tp, p, id)
		causeID := c.obstacleCauseID(o, tp)
		if o.kind == ReplicationThrottled {
			throttleCauseID = causeID // a later follower may have a worse problem
		} else if causeID != "" {
			return causeID
		}
	}
	return cmp.Or(throttleCauseID, c.stallOf(tp, followers...).rootCauseID())
}

// obstacleCauseID returns the root cause ID of the finding that reports o, or "" if no finding does.
func (c *knownCluster) obstacleCauseID(o obstacle, tp model.TopicPartition) string {
	switch o.kind {
	case noLagObstacle, StrayReplica, ISRNotExpanding:
		return ""
	case AddressNotRoutable, ProtocolUnsupported:
		return brokerProblemCauseID(o.kind, o.broker)
	case LogDirOffline:
		return failedLogDirCauseID(o.broker)
	case ReplicationThrottled:
		return topicThrottleCauseID(tp.Topic)
	default: // a problem with the broker as a whole
		return c.firstFaultCauseID(o.broker)
	}
}

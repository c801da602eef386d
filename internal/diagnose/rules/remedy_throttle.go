package rules

import (
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model/finding"
)

// This file has the remedy for a replication throttle that is left over from a reassignment: the topic's
// config still lists replicas to throttle.

// removeLeftoverThrottle returns the plan for a topic that is throttled without being reassigned.
func (rp *remedyPlanner) removeLeftoverThrottle(f *finding.Finding) Plan {
	if f.InProgress {
		return waitStep("wait until the other topics have moved; their throttle is usually removed together")
	}
	if rp.view.KRaft {
		// removeThrottle is for ZooKeeper mode, so edit the config with kafka-configs.sh.
		return rp.unconfigure(RemoveThrottle, f.Topic, rp.throttledReplicaKeysOf(f.Topic)...)
	}
	return rp.removeThrottle(f.Topic)
}

// throttledReplicaKeysOf returns the config keys for throttled leader and follower replicas that
// are set on the topic.
func (rp *remedyPlanner) throttledReplicaKeysOf(topic string) []string {
	keys := []string{throttle.Leader.ListKey(), throttle.Follower.ListKey()}
	return slices.DeleteFunc(keys, func(key string) bool { return rp.topicSettings(topic)[key] == "" })
}

package rules

import (
	"fmt"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a replication throttle that is left over from a reassignment, or that
// keeps a follower from catching up. A throttle has two parts: each broker's config sets a rate limit,
// and each topic's config lists the replicas to which it applies, or "*" for all of them.

// removeLeftoverThrottle returns the plan for a topic that is throttled without being reassigned.
func (rp *remedyPlanner) removeLeftoverThrottle(f *finding.Finding) Plan {
	if f.InProgress {
		return waitStep("wait until the other topics have moved; their throttle is usually removed together")
	}
	if rp.view.KRaft {
		// Delete the topic's lists with kafka-configs.sh instead of kstate reassign.
		return rp.unconfigure(RemoveThrottle, f.Topic, rp.throttledReplicaKeysOf(f.Topic)...)
	}
	return rp.removeThrottle(f.Topic)
}

// throttledReplicaKeysOf returns the config keys for throttled leader and follower replicas that
// are set on the topic.
func (c *knownCluster) throttledReplicaKeysOf(topic string) []string {
	keys := []string{throttle.Leader.ListKey(), throttle.Follower.ListKey()}
	return slices.DeleteFunc(keys, func(key string) bool { return c.topicSettings(topic)[key] == "" })
}

// relieveThrottle returns a plan that lets the followers of tp catch up in spite of the given limits. A follower
// never does while producers write faster than its throttle allows.
func (ab *actionBuilder) relieveThrottle(tp model.TopicPartition, limits []rateLimit, followers ...int32) Plan {
	switch {
	case ab.view.KRaft:
		// kstate reassign would not change these limits.
		return ab.removeRateLimits(limits, followers...)
	case ab.view.Partition(tp).Reassigning:
		return assumingCatchUp(ab.raiseThrottle(limits), followers)
	case ab.reassignsUnderWildcardThrottle(tp.Topic):
		// kstate reassign would keep the "*", which another partition's reassignment is using.
		return ab.removeRateLimits(limits, followers...)
	default:
		return assumingCatchUp(ab.removeThrottle(tp.Topic), followers)
	}
}

// reassignsUnderWildcardThrottle reports whether the topic is throttled with "*" and has a running reassignment.
func (ab *actionBuilder) reassignsUnderWildcardThrottle(topic string) bool {
	return throttle.Config(ab.topicSettings(topic)).ListsAll() && ab.view.Topic(topic).Reassigning > 0
}

// assumingCatchUp returns a copy of a one-step plan, in whose simulation the followers then catch up.
func assumingCatchUp(p Plan, followers []int32) Plan {
	step := p.actions[0]
	step.changes = append(step.changes, changesOnBrokers(followers, replicasCatchUp)...)
	return planOf(step)
}

// removeThrottle returns a plan that removes a topic's throttle, except from partitions that are being reassigned.
func (ab *actionBuilder) removeThrottle(topic string) Plan {
	return planOf(action{
		kind:              RemoveThrottle,
		verb:              finding.ActionRun,
		description:       "remove the throttle from " + topic,
		command:           kstate("reassign --throttle none", option("--topic", topic)),
		dashboardCommands: []command.Command{command.RemoveThrottle{Topic: topic}},
		changes:           ab.throttleRemovalChanges(topic),
	})
}

// throttleRemovalChanges returns the znode writes that simulate removeThrottle. The real command also
// removes the brokers' rate limits if no other topic needs them, but simulated brokers have no limits.
func (ab *actionBuilder) throttleRemovalChanges(topic string) []finding.Change {
	running := throttle.Moves{}
	for n, p := range ab.view.Topic(topic).Partitions() {
		if p.Reassigning {
			running.Add(model.TP(topic, n), *p.Assignment, p.Assignment.Target())
		}
	}

	topicConfig := throttle.Config(ab.topicSettings(topic))
	configs := throttle.Configs{Topics: map[string]throttle.Config{topic: topicConfig}}

	changes := []finding.Change{} // not nil, which would mean that the step can't be simulated
	for _, edit := range configs.RemoveTopics([]string{topic}, running) {
		data := znode.EncodeConfig(edit.Apply(topicConfig))
		changes = append(changes, znodeWriteChange(znodeSet, edit.Path(), data))
	}
	return changes
}

// raiseThrottle returns a plan that raises the throttle of the running reassignments. It aims for at least
// twice the highest of the given limits, and twice the rate at which the reassigned partitions grow.
func (ab *actionBuilder) raiseThrottle(limits []rateLimit) Plan {
	const ceiling = 1 << 40 // bytes per second: beyond any network, and far from an overflow
	highestLimit := throttle.Rate(slices.MaxFunc(limits, compareRates).bytesPerSecond)
	needed := min(2*max(highestLimit, ab.growthOfMoves()), ceiling)

	rate := throttle.Suggested
	for rate < needed {
		rate *= 2
	}

	return planOf(action{
		kind:              RemoveThrottle, // this kind also covers raising a throttle
		verb:              finding.ActionRun,
		description:       fmt.Sprintf("raise the throttle to %s, or as far as the network allows", rate),
		command:           kstate("reassign", option("--throttle", rate.Argument())),
		dashboardCommands: []command.Command{command.SetThrottle{BytesPerSecond: int64(rate)}},
	})
}

// measureGrowthOfMoves returns the total rate at which the partitions that are being reassigned are known
// to grow. growthOfMoves caches the result.
func (c *knownCluster) measureGrowthOfMoves() (rate throttle.Rate) {
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Reassigning && p.IsOnline() {
			log, _ := c.logWithKnownSize(p.Leader(), tp)
			rate += throttle.Rate(max(log.Growth, 0))
		}
	}
	return rate
}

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

// This file has the actions that raise or remove a replication throttle. A throttle has two parts: each
// broker's config sets a rate limit, and each topic's config lists the replicas to which it applies, or
// "*" for all of them.
//
// raiseThrottle and removeThrottle run "kstate reassign", which is for ZooKeeper mode. Where that command
// wouldn't help, removeRateLimits deletes the brokers' limits with kafka-configs.sh.

// relieveThrottle returns a plan that lets the followers of tp catch up in spite of the given limits. A follower
// never does while producers write faster than its throttle allows.
func (ab *actionBuilder) relieveThrottle(tp model.TopicPartition, limits []rateLimit, followers ...int32) Plan {
	if ab.view.KRaft {
		return ab.removeRateLimits(limits, followers...)
	}

	switch {
	case ab.view.Partition(tp).Reassigning:
		return ab.raiseThrottle(limits).assumingCatchUp(followers)
	case ab.reassignsUnderWildcardThrottle(tp.Topic):
		// removeThrottle would keep the "*", because another partition's reassignment is using it.
		return ab.removeRateLimits(limits, followers...)
	default:
		return ab.removeThrottle(tp.Topic).assumingCatchUp(followers)
	}
}

// reassignsUnderWildcardThrottle reports whether the topic is throttled with "*" and has a running reassignment.
func (ab *actionBuilder) reassignsUnderWildcardThrottle(topic string) bool {
	return throttle.Config(ab.topicSettings(topic)).ListsAll() && ab.view.Topic(topic).Reassigning > 0
}

// assumingCatchUp returns a copy of p in whose simulation the followers catch up after the last action.
func (p Plan) assumingCatchUp(followers []int32) Plan {
	p.actions = slices.Clone(p.actions)
	last := &p.actions[len(p.actions)-1]
	last.changes = append(last.changes, changesOnBrokers(followers, replicasCatchUp)...)
	return p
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

	// An action with nil changes can't be simulated. This one can, even if there is nothing to edit.
	changes := []finding.Change{}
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
	growthRate := ab.growthRateOfMoves()
	needed := min(2*max(highestLimit, growthRate), ceiling)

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

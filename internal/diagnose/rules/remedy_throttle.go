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

// This file has the remedies for a throttle that is left over, or that starves a replica.

// removeLeftoverThrottle returns the plan for a topic that is throttled without being reassigned.
func (rp *remedyPlanner) removeLeftoverThrottle(f *finding.Finding) Plan {
	if f.InProgress {
		return waitStep("wait until the other topics have moved; their throttle is usually removed together")
	}
	if rp.view.KRaft {
		return rp.unconfigure(RemoveThrottle, f.Topic, rp.throttledReplicaKeysOf(f.Topic)...)
	}
	return rp.removeThrottle(f.Topic)
}

// relieveThrottle returns a plan that lets the followers of tp catch up in spite of the given limits. A follower
// never does while producers write faster than its throttle allows.
func (ab *actionBuilder) relieveThrottle(tp model.TopicPartition, limits []rateLimit, followers ...int32) Plan {
	isMoving := ab.view.Partition(tp).Reassigning
	starIsInUse := throttle.Config(ab.topicSettings(tp.Topic)).ListsAll() && ab.view.Topic(tp.Topic).Reassigning > 0

	var plan Plan
	switch {
	case ab.view.KRaft || (!isMoving && starIsInUse): // kstate reassign would not change these limits
		return ab.removeRateLimits(limits, followers...)
	case isMoving:
		plan = ab.raiseThrottle(limits)
	default:
		plan = ab.removeThrottle(tp.Topic)
	}

	a := &plan.actions[0]
	a.changes = append(a.changes, changesOnBrokers(followers, replicasCatchUp)...)
	return plan
}

// removeThrottle returns a plan that removes a topic's throttle, except from partitions that are being reassigned.
// The command also removes the brokers' rates if no other topic needs them, but simulated brokers have none.
func (ab *actionBuilder) removeThrottle(topic string) Plan {
	a := action{
		kind:              RemoveThrottle,
		verb:              finding.ActionRun,
		words:             "remove the throttle from " + topic,
		command:           kstate("reassign --throttle none", option("--topic", topic)),
		dashboardCommands: []command.Command{command.RemoveThrottle{Topic: topic}},
		changes:           []finding.Change{},
	}

	running := throttle.Moves{}
	for n, p := range ab.view.Topic(topic).Partitions() {
		if p.Reassigning {
			running.Add(model.TP(topic, n), *p.Assignment, p.Assignment.Target())
		}
	}
	configs := throttle.Configs{Topics: map[string]throttle.Config{topic: ab.topicSettings(topic)}}
	for _, edit := range configs.RemoveTopics([]string{topic}, running) {
		data := znode.EncodeConfig(edit.Apply(configs.Topics[topic]))
		a.changes = append(a.changes, writeChange(znodeSet, edit.Path(), data))
	}
	return planOf(a)
}

// raiseThrottle returns a plan that gives the running reassignments a rate well above the given limits.
func (ab *actionBuilder) raiseThrottle(limits []rateLimit) Plan {
	rate := throttle.Suggested
	highestLimit := throttle.Rate(slices.MaxFunc(limits, compareRates).rate)
	const ceiling = 1 << 40 // beyond any network, and far from an overflow
	for rate < min(2*max(highestLimit, ab.growthOfMoves()), ceiling) {
		rate *= 2
	}

	return planOf(action{
		kind:              RemoveThrottle,
		verb:              finding.ActionRun,
		words:             fmt.Sprintf("raise the throttle to %s, or as far as the network allows", rate),
		command:           kstate("reassign", option("--throttle", rate.Argument())),
		dashboardCommands: []command.Command{command.SetThrottle{BytesPerSecond: int64(rate)}},
	})
}

// measureGrowthOfMoves returns how fast the partitions that are being reassigned are known to grow, all together.
func (c *knownCluster) measureGrowthOfMoves() (rate throttle.Rate) {
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Reassigning && p.IsOnline() {
			log, _ := c.sizedLog(p.Leader(), tp)
			rate += throttle.Rate(max(log.Growth, 0))
		}
	}
	return rate
}

package rules

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// removeLeftoverThrottle returns the plan for a topic that is throttled without being reassigned. The brokers' rates
// go with the last such topic, or they would slow the next reassignment that lists any replicas.
// Kafka: ReassignPartitionsCommand.clearAllThrottles.
func (adv *adviser) removeLeftoverThrottle(f *finding.Finding) Plan {
	if f.InProgress {
		return wait("when all partitions have moved, remove the throttle with kafka-reassign-partitions --verify")
	}

	plan := adv.unconfigure(RemoveThrottle, f.Topic, adv.throttledReplicaKeysOf(f.Topic)...)
	if adv.mayNeedRates() || adv.lastThrottledTopic() != f.Topic {
		return plan
	}
	return then(plan, adv.removeBrokerRates())
}

// mayNeedRates reports whether a reassignment is or may be relying on the brokers' throttle rates.
func (c *knownCluster) mayNeedRates() bool {
	isUnknown := c.znodes.CheckFacts(state.Assignments|state.TopicSettings|state.Requests) != nil
	return isUnknown || c.view.ReassigningCount() > 0 || c.lookup(znode.ReassignPartitionsPath).Exists
}

// lastThrottledTopic returns the last topic, by name, that lists throttled replicas.
func (c *knownCluster) lastThrottledTopic() (name string) {
	for t := range c.view.Topics() {
		if t.Name > name && c.HasThrottle(t.Name) {
			name = t.Name
		}
	}
	return name
}

// removeBrokerRates returns a plan that removes the throttle rates from each live broker's own config. A default for
// all brokers stays, because no reassignment tool sets one. kafka-configs.sh can't change a broker that is down.
func (pl *planner) removeBrokerRates() Plan {
	var steps []Plan
	for _, id := range pl.view.Live() {
		path := znode.BrokerConfigPath(id)

		var keys []string
		for _, side := range []throttleSide{leaderSide, followerSide} {
			if key := side.rateKey(); pl.settings.Find(key, "", id).Path == path {
				keys = append(keys, key)
			}
		}
		if keys == nil {
			continue
		}

		a := action{
			kind:    RemoveThrottle,
			words:   fmt.Sprintf("remove the throttle rates from broker %d", id),
			changes: []finding.Change{}, // simulated brokers have no rates
		}
		steps = append(steps, pl.alterConfig(a, path, "--delete-config", strings.Join(keys, ",")))
	}
	return series(steps, "remove the throttle rates from %d brokers", len(steps))
}

package rules

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// alterConfig returns a plan that uses kafka-configs.sh to change the config of a topic, a broker
// or all brokers. It completes a with the command. The config is identified by the path of its
// znode, and change holds the tool's arguments, such as "--delete-config" and a key.
//
// The tool connects to ZooKeeper before Kafka 2.5 and to a broker from 3.0 on. In the releases
// between, topic configs can be changed either way. Kafka: ConfigCommand.
func (pl *planner) alterConfig(a action, path string, change ...string) Plan {
	release := pl.release()
	mayPredate25 := !release.Has(model.IBP_2_5_IV0)
	byZooKeeper := pl.predates24() || release.Lacks(model.IBP_2_5_IV0)

	var entity []string
	switch topic := model.ParsePath(path).Topic; {
	case topic != "":
		entity = []string{"topics", "--entity-name", topic}
		if mayPredate25 && release.Lacks(model.IBP_3_0_IV0) {
			// The exact release is unknown, but --zookeeper works on each one that is possible.
			byZooKeeper = true
		}
	case path == model.BrokerDefaultConfigPath():
		entity = []string{"brokers", "--entity-default"}
	default:
		entity = []string{"brokers", "--entity-name", model.ChildName(path)}
	}
	args := slices.Concat([]string{"--alter", "--entity-type"}, entity, change)

	a.verb = model.ActionRun
	if byZooKeeper {
		a.command = command{configsByZooKeeper, args}
		return planOf(a)
	}
	a.command = command{configsByBroker, append(pl.bootstrapOption(), args...)}
	if mayPredate25 {
		return planOf(a).withCaveat("before Kafka 2.5, pass --zookeeper to kafka-configs.sh instead of --bootstrap-server")
	}
	return planOf(a)
}

// changedSettings returns the new contents of a topic's config znode after removing the given keys
// and setting the given values.
func (pl *planner) changedSettings(topic string, removed []string, set map[string]string) []byte {
	settings := map[string]string{}
	maps.Copy(settings, pl.topicSettings(topic))
	for _, key := range removed {
		delete(settings, key)
	}
	maps.Copy(settings, set)
	return model.EncodeConfig(settings)
}

// configure returns a plan that sets one topic config. If no broker is up, the plan edits the
// config znode directly where possible.
func (pl *planner) configure(kind model.RemedyKind, topic, key, value string) Plan {
	path := model.TopicConfigPath(topic)
	data := pl.changedSettings(topic, nil, map[string]string{key: value})
	words := fmt.Sprintf("set %s=%s for %s", key, value, topic)

	allBrokersDown := len(pl.view.Live()) == 0
	if allBrokersDown && pl.lookup(path).Err == "" && !pl.pasted() && !pl.view.KRaft {
		if _, unparsable := pl.znodes.ZnodeError(path); unparsable {
			// Writing data would lose the topic's other settings, so the operator must supply the value.
			data = nil
		}
		return pl.write(words, path, data)
	}

	a := action{
		kind:              kind,
		words:             words,
		dashboardCommands: []model.Command{model.WriteZnode{Path: path, Data: data}},
		changes:           []model.Change{pl.upsertChange(path, data)},
	}
	return pl.alterConfig(a, path, "--add-config", key+"="+value)
}

// unconfigure returns a plan that removes keys from a topic's config. Every key must be set on the
// topic, or kafka-configs.sh will fail.
func (pl *planner) unconfigure(kind model.RemedyKind, topic string, keys ...string) Plan {
	path := model.TopicConfigPath(topic)
	data := pl.changedSettings(topic, keys, nil)
	a := action{
		kind:              kind,
		words:             fmt.Sprintf("remove %s from %s", strings.Join(keys, " and "), topic),
		dashboardCommands: []model.Command{model.WriteZnode{Path: path, Data: data}},
		changes:           []model.Change{writeChange(znodeSet, path, data)},
	}
	return pl.alterConfig(a, path, "--delete-config", strings.Join(keys, ","))
}

// configureAll is like configure but applies the same setting to several topics.
func (pl *planner) configureAll(kind model.RemedyKind, topics []string, key, value string) Plan {
	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, pl.configure(kind, topic, key, value))
	}
	return series(steps, "set %s=%s for %d topics: %s", key, value, len(topics), model.FirstOf(topics, FewLines, ", "))
}

// disableUnclean returns a plan that stops the controller from electing out-of-sync replicas for
// the given topics. If there are only a few topics and a broker is up, the plan disables unclean
// election without checking the current setting. Otherwise disableUnclean delegates to
// disableUncleanWhereEnabled.
func (pl *planner) disableUnclean(topics []string) Plan {
	// Skip topics that have both offline partitions and a config that stops brokers. The plan from
	// correctSettings disables unclean election for them while it repairs the config.
	needsCorrection := func(topic string) bool {
		return pl.fatalSettings(topic).certainty == engine.Certainly &&
			pl.view.Topic(topic).PartitionCounts[model.OfflinePartition] > 0
	}
	topics = slices.DeleteFunc(slices.Clone(topics), needsCorrection)

	if len(topics) <= FewLines && len(pl.view.Live()) > 0 {
		return pl.disableUncleanOnAll(topics)
	}
	return pl.disableUncleanWhereEnabled(topics)
}

// disableUncleanOnAll returns a plan that disables unclean election for the given topics. Whether to
// re-enable it later is left to the operator.
func (pl *planner) disableUncleanOnAll(topics []string) Plan {
	plan := pl.configureAll(DisableUnclean, topics, model.UncleanSetting, "false")
	if !slices.ContainsFunc(topics, pl.allowsUnclean) {
		return plan
	}
	return plan.withCaveat("unclean election will stay off. If you need it, re-enable it once all replicas are in sync")
}

// disableUncleanWhereEnabled returns a plan that disables unclean election on those topics where it is known to
// be enabled. The plan asks the operator to check the remaining topics.
func (pl *planner) disableUncleanWhereEnabled(topics []string) Plan {
	var enabled, unconfirmed []string
	for _, topic := range topics {
		if pl.allowsUnclean(topic) {
			enabled = append(enabled, topic)
		} else {
			unconfirmed = append(unconfirmed, topic)
		}
	}
	plan := pl.disableUncleanOnAll(enabled)

	// While all brokers are down, changing their default is easier than editing many topics.
	hasOverride := func(topic string) bool { return pl.topicSettings(topic)[model.UncleanSetting] != "" }
	if len(enabled) > FewLines && len(pl.view.Live()) == 0 && !slices.ContainsFunc(enabled, hasOverride) {
		plan = plan.withCaveat("these topics inherit the unclean election setting, so you can disable it in every broker's configuration instead")
	}
	if len(unconfirmed) == 0 {
		return plan
	}

	// The simulation assumes that the operator's check leaves unclean election off.
	check := action{
		kind: DisableUnclean,
		verb: model.ActionLook,
		words: "make sure that " + model.UncleanSetting + " is false on the brokers, " +
			"or the next steps can lose records (pass --properties so kstate can check)",
		changes: pl.configureAll(DisableUnclean, unconfirmed, model.UncleanSetting, "false").Changes(),
	}
	return then(plan, planOf(check))
}

// lowerMinISR returns a plan that lowers the topic's min.insync.replicas to n so that it can accept
// writes with its remaining in-sync replicas.
func (pl *planner) lowerMinISR(topic string, n int) Plan {
	return pl.configure(LowerMinISR, topic, config.MinISR, strconv.Itoa(n)).
		withSideEffect(model.HarmsWrites, "new records will be protected by fewer copies").
		asRetreat()
}

// removeRateLimits returns a plan that removes the given throttles so that the followers can catch
// up. A follower will never catch up while producers write faster than its throttle allows.
func (pl *planner) removeRateLimits(limits []rateLimit, followers ...int32) Plan {
	var steps []Plan
	for i, limit := range limits {
		// Several brokers may inherit one throttle from the cluster-wide default. Remove it only once.
		sameSetting := func(other rateLimit) bool { return other.path == limit.path && other.side == limit.side }
		if slices.ContainsFunc(limits[:i], sameSetting) {
			continue
		}

		owner := fmt.Sprintf("broker %d", limit.broker)
		if limit.path == model.BrokerDefaultConfigPath() {
			owner = "all brokers"
		}
		a := action{
			kind:    RemoveThrottle,
			words:   fmt.Sprintf("remove the %s throttle from %s", limit.side, owner),
			changes: changesOnBrokers(followers, replicasCatchUp),
		}
		steps = append(steps, pl.alterConfig(a, limit.path, "--delete-config", limit.key()))
	}
	return then(steps...)
}

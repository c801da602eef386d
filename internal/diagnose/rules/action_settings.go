package rules

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that change dynamic configs, usually with kafka-configs.sh. Each plan
// has the command for the operator, and the equivalent change for kstate to simulate.

// configure returns a plan that sets one topic config. If no broker is up, the plan edits the
// config znode directly where possible.
func (ab *actionBuilder) configure(kind finding.RemedyKind, topic, key, value string) Plan {
	path := znode.TopicConfigPath(topic)
	data := ab.changedSettings(topic, nil, map[string]string{key: value})
	words := fmt.Sprintf("set %s=%s for %s", key, value, topic)

	allBrokersDown := len(ab.view.Live()) == 0
	if allBrokersDown && ab.lookup(path).Err == "" && !ab.isPastedOutput() && !ab.view.KRaft {
		if _, unparsable := ab.znodes.ZnodeError(path); unparsable {
			// Writing data would lose the topic's other settings, so the operator must supply the value.
			data = nil
		}
		return ab.write(words, path, data)
	}

	a := action{
		kind:              kind,
		words:             words,
		dashboardCommands: []command.Command{command.WriteZnode{Path: path, Data: data}},
		changes:           []finding.Change{ab.upsertChange(path, data)},
	}
	return ab.alterConfig(a, path, "--add-config", key+"="+value)
}

// unconfigure returns a plan that removes keys from a topic's config. Every key must be set on the
// topic, or kafka-configs.sh will fail.
func (ab *actionBuilder) unconfigure(kind finding.RemedyKind, topic string, keys ...string) Plan {
	path := znode.TopicConfigPath(topic)
	data := ab.changedSettings(topic, keys, nil)
	a := action{
		kind:              kind,
		words:             fmt.Sprintf("remove %s from %s", strings.Join(keys, " and "), topic),
		dashboardCommands: []command.Command{command.WriteZnode{Path: path, Data: data}},
		changes:           []finding.Change{writeChange(znodeSet, path, data)},
	}
	return ab.alterConfig(a, path, "--delete-config", strings.Join(keys, ","))
}

// configureAll is like configure but applies the same setting to several topics.
func (ab *actionBuilder) configureAll(kind finding.RemedyKind, topics []string, key, value string) Plan {
	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, ab.configure(kind, topic, key, value))
	}
	return series(steps, "set %s=%s for %d topics: %s", key, value, len(topics), text.FirstOf(topics, FewLines, ", "))
}

// lowerMinISR returns a plan that lowers the topic's min.insync.replicas to n so that it can accept
// writes with its remaining in-sync replicas.
func (ab *actionBuilder) lowerMinISR(topic string, n int) Plan {
	return ab.configure(LowerMinISR, topic, config.MinISR, strconv.Itoa(n)).
		withSideEffect(finding.HarmsWrites, "new records will be protected by fewer copies").
		withLowerRank()
}

// removeRateLimits returns a plan that removes the given throttles with Kafka's tool, so that the followers can
// catch up.
func (ab *actionBuilder) removeRateLimits(limits []rateLimit, followers ...int32) Plan {
	var steps []Plan
	for i, limit := range limits {
		// Several brokers may inherit one throttle from the cluster-wide default. Remove it only once.
		sameSetting := func(other rateLimit) bool { return other.path == limit.path && other.side == limit.side }
		if slices.ContainsFunc(limits[:i], sameSetting) {
			continue
		}

		owner := fmt.Sprintf("broker %d", limit.broker)
		if limit.path == znode.BrokerDefaultConfigPath() {
			owner = "all brokers"
		}
		a := action{
			kind:    RemoveThrottle,
			words:   fmt.Sprintf("remove the %s throttle from %s", limit.side, owner),
			changes: changesOnBrokers(followers, replicasCatchUp),
		}
		steps = append(steps, ab.alterConfig(a, limit.path, "--delete-config", limit.key()))
	}
	return sequence(steps...)
}

// changedSettings returns the new contents of a topic's config znode after removing the given keys
// and setting the given values.
func (ab *actionBuilder) changedSettings(topic string, removed []string, set map[string]string) []byte {
	settings := map[string]string{}
	maps.Copy(settings, ab.topicSettings(topic))
	for _, key := range removed {
		delete(settings, key)
	}
	maps.Copy(settings, set)
	return znode.EncodeConfig(settings)
}

// alterConfig returns a plan for action a, with the kafka-configs.sh command that carries it out.
// The path is that of the config's znode, and changeArgs are arguments such as "--delete-config"
// and a key.
func (ab *actionBuilder) alterConfig(a action, path string, changeArgs ...string) Plan {
	args := slices.Concat([]string{"--alter"}, configEntityArgs(path), changeArgs)

	a.verb = finding.ActionRun
	if ab.configToolUsesZooKeeper(path) {
		a.command = commandLine{program: configsByZooKeeper, args: args}
		return planOf(a)
	}

	a.command = commandLine{program: configsByBroker, args: append(ab.bootstrapOption(), args...)}
	if ab.releases().Has(model.IBP_2_5_IV0) {
		return planOf(a)
	}
	return planOf(a).withCaveat("before Kafka 2.5, pass --zookeeper to kafka-configs.sh instead of --bootstrap-server")
}

// configEntityArgs returns the arguments of kafka-configs.sh that select the config stored at path:
// that of a topic, of all brokers or of one broker.
func configEntityArgs(path string) []string {
	if topic := znode.ParsePath(path).Topic; topic != "" {
		return []string{"--entity-type", "topics", "--entity-name", topic}
	}
	if path == znode.BrokerDefaultConfigPath() {
		return []string{"--entity-type", "brokers", "--entity-default"}
	}
	return []string{"--entity-type", "brokers", "--entity-name", znode.ChildName(path)}
}

// configToolUsesZooKeeper reports whether kafka-configs.sh should connect to ZooKeeper, rather than
// to a broker, to change the config stored at path. The tool needs ZooKeeper before Kafka 2.5 and a
// broker from 3.0 on. In the releases between, a topic's config can be changed either way.
// Kafka: ConfigCommand.
func (ab *actionBuilder) configToolUsesZooKeeper(path string) bool {
	// Has and Lacks are both false if it is unknown whether the release has reached a version.
	releases := ab.releases()
	switch {
	case ab.predates24() || releases.Lacks(model.IBP_2_5_IV0):
		return true
	case releases.Has(model.IBP_2_5_IV0):
		return false
	}

	// The release may be on either side of 2.5. For a topic, --zookeeper works on all of them before 3.0.
	isTopicConfig := znode.ParsePath(path).Topic != ""
	return isTopicConfig && releases.Lacks(model.IBP_3_0_IV0)
}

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

// configure returns a plan that sets one topic config.
func (ab *actionBuilder) configure(kind finding.RemedyKind, topic, key, value string) Plan {
	description := fmt.Sprintf("set %s=%s for %s", key, value, topic)
	path := znode.TopicConfigPath(topic)
	overrides := map[string]string{key: value}
	data := ab.encodeChangedConfig(topic, nil, overrides)

	// While all brokers are down, edit the config znode directly if possible.
	allBrokersDown := len(ab.view.Live()) == 0
	if allBrokersDown && ab.canEditConfigZnode(path) {
		if _, unparsable := ab.znodes.ZnodeError(path); unparsable {
			// Writing data would lose the topic's other settings. With nil, the operator supplies the value.
			return ab.writeZnode(description, path, nil)
		}
		return ab.writeZnode(description, path, data)
	}

	return planOf(action{
		kind:              kind,
		verb:              finding.ActionRun,
		description:       description,
		command:           ab.alterConfig(path, "--add-config", key+"="+value),
		dashboardCommands: []command.Command{command.WriteZnode{Path: path, Data: data}},
		changes:           []finding.Change{ab.znodeUpsertChange(path, data)},
	}).withCaveat(ab.configToolCaveat(path))
}

// canEditConfigZnode reports whether the cluster keeps its configs in ZooKeeper, and kstate knows what is at
// path. It doesn't know that if its input is the pasted output of a tool such as kafka-topics.sh.
func (ab *actionBuilder) canEditConfigZnode(path string) bool {
	lookupSucceeded := ab.lookupZnode(path).Err == ""
	return lookupSucceeded && !ab.isPastedOutput() && !ab.view.KRaft
}

// configureAll is like configure but applies the same setting to several topics. If there are many, the
// plan shows them as one step.
func (ab *actionBuilder) configureAll(kind finding.RemedyKind, topics []string, key, value string) Plan {
	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, ab.configure(kind, topic, key, value))
	}
	names := text.FirstOf(topics, ShortListLen, ", ")
	return series(steps, "set %s=%s for %d topics: %s", key, value, len(topics), names)
}

// unconfigure returns a plan that removes keys from a topic's config. Every key must be set on the
// topic, or kafka-configs.sh will fail.
func (ab *actionBuilder) unconfigure(kind finding.RemedyKind, topic string, keys ...string) Plan {
	path := znode.TopicConfigPath(topic)
	data := ab.encodeChangedConfig(topic, keys, nil)
	return planOf(action{
		kind:              kind,
		verb:              finding.ActionRun,
		description:       fmt.Sprintf("remove %s from %s", strings.Join(keys, " and "), topic),
		command:           ab.alterConfig(path, "--delete-config", strings.Join(keys, ",")),
		dashboardCommands: []command.Command{command.WriteZnode{Path: path, Data: data}},
		changes:           []finding.Change{znodeWriteChange(znodeSet, path, data)},
	}).withCaveat(ab.configToolCaveat(path))
}

// lowerMinISR returns a plan that lowers the topic's min.insync.replicas to n so that it can accept
// writes with its remaining in-sync replicas. That reduces durability, so other remedies are listed first.
func (ab *actionBuilder) lowerMinISR(topic string, n int) Plan {
	return ab.configure(LowerMinISR, topic, config.MinISR, strconv.Itoa(n)).
		withSideEffect(finding.HarmsWrites, "new records will be protected by fewer copies").
		withLowerRank()
}

// removeRateLimits returns a plan that removes the given replication throttles, so that the followers can catch up.
func (ab *actionBuilder) removeRateLimits(throttles []rateLimit, followers ...int32) Plan {
	var steps []Plan
	for i, throttle := range throttles {
		// Several brokers may inherit one throttle from the cluster-wide default. Remove it only once.
		sameSetting := func(other rateLimit) bool { return other.path == throttle.path && other.side == throttle.side }
		if slices.ContainsFunc(throttles[:i], sameSetting) {
			continue
		}

		description := fmt.Sprintf("remove the %s throttle from broker %d", throttle.side, throttle.broker)
		if throttle.path == znode.BrokerDefaultConfigPath() {
			description = fmt.Sprintf("remove the %s throttle from all brokers", throttle.side)
		}
		step := planOf(action{
			kind:        RemoveThrottle,
			verb:        finding.ActionRun,
			description: description,
			command:     ab.alterConfig(throttle.path, "--delete-config", throttle.configKey()),
			changes:     changesOnBrokers(followers, replicasCatchUp),
		}).withCaveat(ab.configToolCaveat(throttle.path))
		steps = append(steps, step)
	}
	return sequence(steps...)
}

// encodeChangedConfig returns the new contents of a topic's config znode, without removedKeys and with overrides.
func (ab *actionBuilder) encodeChangedConfig(topic string, removedKeys []string, overrides map[string]string) []byte {
	settings := map[string]string{}
	maps.Copy(settings, ab.topicSettings(topic))
	for _, key := range removedKeys {
		delete(settings, key)
	}
	maps.Copy(settings, overrides)
	return znode.EncodeConfig(settings)
}

// alterConfig returns the kafka-configs.sh command that changes the config stored in the znode at path. The
// flag is --add-config or --delete-config. A plan with this command needs configToolCaveat.
func (ab *actionBuilder) alterConfig(path, flag, value string) commandLine {
	args := slices.Concat([]string{"--alter"}, configEntityArgs(path), []string{flag, value})
	if ab.configToolUsesZooKeeper(path) {
		return commandLine{program: configsViaZooKeeperProgram, args: args}
	}
	return commandLine{program: configsViaBrokerProgram, args: append(ab.bootstrapOption(), args...)}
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

// configToolCaveat returns a caveat if the command from alterConfig uses --bootstrap-server, but the release may
// be too old for that. Otherwise it returns "".
func (ab *actionBuilder) configToolCaveat(path string) string {
	if ab.configToolUsesZooKeeper(path) || ab.releases().Has(model.IBP_2_5_IV0) {
		return ""
	}
	return "before Kafka 2.5, pass --zookeeper to kafka-configs.sh instead of --bootstrap-server"
}

// configToolUsesZooKeeper reports whether kafka-configs.sh should connect to ZooKeeper, rather than
// to a broker, to change the config stored at path. The tool needs ZooKeeper before Kafka 2.5 and a
// broker from 3.0 on. In the releases between, a topic's config can be changed either way.
// Kafka: ConfigCommand.
func (ab *actionBuilder) configToolUsesZooKeeper(path string) bool {
	// kstate knows only a range of possible releases. Has and Lacks report what holds for the whole range.
	releases := ab.releases()
	if ab.predatesKafka24() || releases.Lacks(model.IBP_2_5_IV0) {
		return true
	}
	if releases.Has(model.IBP_2_5_IV0) {
		return false
	}

	// The release may be on either side of 2.5. For a topic, --zookeeper works on all of them before 3.0.
	isTopicConfig := znode.ParsePath(path).Topic != ""
	return isTopicConfig && releases.Lacks(model.IBP_3_0_IV0)
}

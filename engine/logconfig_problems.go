package engine

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// TieredStorageSetting is the broker config that must be enabled before any topic can use tiered storage.
const TieredStorageSetting = "remote.log.storage.system.enable"

// BrokerTraits describes a cluster's brokers for the purpose of validating topic configs.
type BrokerTraits struct {
	Release  model.Release
	Protocol model.InterBrokerProtocol // inter-broker protocol version, or NoIBP if unknown
	Settings map[string]string         // values from server.properties; a missing key means unknown
}

// A Certainty expresses how sure a conclusion is, given that information about the brokers may be incomplete.
type Certainty uint8

// Certainty levels, in increasing order of likelihood.
const (
	CertainlyNot Certainty = iota
	Perhaps
	Certainly
)

// A TopicConfigProblem describes a problem with a topic's config.
type TopicConfigProblem struct {
	Setting string // the config key to remove in order to fix the problem
	Text    string
	Invalid Certainty // whether the setting is invalid for a new topic
	// StopsBrokers indicates whether storing the setting in ZooKeeper would prevent brokers from
	// starting. All brokers are affected, because each one reads every topic's config at startup,
	// even if it hosts none of the topic's replicas.
	// Kafka: LogManager.fetchTopicConfigOverrides, ZkConfigManager.startup.
	StopsBrokers Certainty
}

// TopicConfigProblems validates a topic's config and returns the problems it finds. It checks that
// each setting is valid by itself and consistent with the other settings. It also checks that the
// brokers' version and config allow the setting. Kafka: LogConfig.validate.
func TopicConfigProblems(config map[string]string, brokers BrokerTraits) []TopicConfigProblem {
	brokers.Release = brokers.Release.Since(brokers.Protocol)
	c := &configCheck{BrokerTraits: brokers, valid: map[string]string{}}
	for _, key := range slices.Sorted(maps.Keys(config)) {
		c.single(key, config[key])
	}
	c.compression()
	c.messageFormat()
	c.throttles()
	c.tieredStorage()
	c.atMost("min.compaction.lag.ms", "max.compaction.lag.ms")
	return c.problems
}

type configCheck struct {
	BrokerTraits
	valid    map[string]string // the settings that are fine by themselves, trimmed
	problems []TopicConfigProblem
}

func (c *configCheck) add(key string, invalid, stops Certainty, format string, args ...any) {
	c.problems = append(c.problems, TopicConfigProblem{Setting: key, Text: fmt.Sprintf(format, args...), Invalid: invalid, StopsBrokers: stops})
}

// from tells whether the brokers run the release of a protocol version, or a newer one.
func (c *configCheck) from(v model.InterBrokerProtocol) Certainty {
	switch {
	case c.Release.Has(v):
		return Certainly
	case c.Release.Lacks(v):
		return CertainlyNot
	}
	return Perhaps
}

// before is the opposite of from.
func (c *configCheck) before(v model.InterBrokerProtocol) Certainty { return Certainly - c.from(v) }

// settingSince has the settings that Kafka 0.11 does not know, with the first release that does.
var settingSince = map[string]model.InterBrokerProtocol{
	"message.downconversion.enable":   model.IBP_2_0_IV0,
	"max.compaction.lag.ms":           model.IBP_2_3_IV0,
	"remote.storage.enable":           model.IBP_3_0_IV0,
	"local.retention.ms":              model.IBP_3_0_IV0,
	"local.retention.bytes":           model.IBP_3_0_IV0,
	"message.timestamp.before.max.ms": model.IBP_3_6_IV0,
	"message.timestamp.after.max.ms":  model.IBP_3_6_IV0,
	"compression.gzip.level":          model.IBP_3_8_IV0,
	"compression.lz4.level":           model.IBP_3_8_IV0,
	"compression.zstd.level":          model.IBP_3_8_IV0,
	"remote.log.copy.disable":         model.IBP_3_9_IV0,
	"remote.log.delete.on.disable":    model.IBP_3_9_IV0,
}

// minimumSince has the numbers of which older releases accept lower values than 3.9.
var minimumSince = map[string]model.InterBrokerProtocol{
	"segment.ms":          model.IBP_2_0_IV0,
	"retention.ms":        model.IBP_2_2_IV0,
	"flush.messages":      model.IBP_3_3_IV0,
	"segment.index.bytes": model.IBP_3_3_IV0,
}

// single checks one setting. Brokers ignore a name that they don't know, whatever its value.
func (c *configCheck) single(key, value string) {
	since := settingSince[key]
	_, known := logSettings[key]
	switch err := CheckTopicConfig(key, value); {
	case !known:
		c.add(key, Certainly, CertainlyNot, "%v", err)
	case err != nil:
		if _, err := strconv.ParseInt(javaTrim(value), 10, 64); err == nil {
			since = max(since, minimumSince[key])
		}
		c.add(key, Certainly, c.from(since), "%v", err)
	default:
		c.valid[key] = javaTrim(value)
		if old := c.before(since); old != CertainlyNot {
			c.add(key, old, CertainlyNot, "brokers older than Kafka %s do not know %s, and ignore it", since.Release(), key)
		}
	}
}

// compression. Kafka: LogValidator.validateMessagesAndAssignOffsetsCompressed.
func (c *configCheck) compression() {
	const key, since = "compression.type", model.IBP_2_1_IV0
	if c.valid[key] != "zstd" {
		return
	}
	if c.Protocol != model.NoIBP && c.Protocol < since {
		c.add(key, Certainly, c.before(since), "%s=zstd needs inter.broker.protocol.version 2.1 or newer, not %s", key, c.Protocol.Release())
	} else if old := c.before(since); old != CertainlyNot {
		c.add(key, old, old, "%s=zstd needs Kafka 2.1 or newer", key)
	}
}

// messageFormat: a broker fails on a version that it does not know, and ignores one that is newer
// than its protocol.
// Kafka: TopicConfigHandler.excludedConfigs.
func (c *configCheck) messageFormat() {
	const key = "message.format.version"
	format, err := model.ParseInterBrokerProtocol(c.valid[key])
	if err != nil {
		return // it is not set
	}
	format = min(format, model.LatestIBP) // 3.9 knows the name 4.0
	old := c.before(format)
	if old != CertainlyNot && c.Protocol != model.NoIBP {
		c.add(key, Certainly, old, "%s=%s is newer than inter.broker.protocol.version %s", key, c.valid[key], c.Protocol.Release())
	} else if old != CertainlyNot {
		c.add(key, old, old, "%s=%s needs Kafka %s or newer", key, c.valid[key], format.Release())
	}
}

// throttles finds lists that pass Kafka's check, but on which a broker fails when it uses them.
// Kafka: TopicConfigHandler.parseThrottledPartitions.
func (c *configCheck) throttles() {
	for _, key := range []string{"follower.replication.throttled.replicas", "leader.replication.throttled.replicas"} {
		list := strings.TrimRight(c.valid[key], ",")
		if list == "" || c.valid[key] == "*" {
			continue
		}
		stops := CertainlyNot
		for replica := range strings.SplitSeq(list, ",") {
			partition, broker, _ := strings.Cut(replica, ":")
			if _, err := strconv.ParseInt(broker, 10, 32); err != nil {
				stops = Certainly
			} else if _, err := strconv.ParseInt(partition, 10, 32); err != nil {
				stops = max(stops, Perhaps) // only the broker that it names reads this
			}
		}
		if stops != CertainlyNot {
			c.add(key, Certainly, stops, "%s must be * or a list such as 0:1,1:2, without spaces or empty entries", key)
		}
	}
}

// tieredStorage. Kafka: LogConfig.validateTopicLogConfigValues, LogManager.updateTopicConfig.
func (c *configCheck) tieredStorage() {
	for _, key := range []string{"remote.log.copy.disable", "remote.log.delete.on.disable"} {
		if model.IsOn(c.valid[key]) {
			c.add(key, Certainly, c.from(settingSince[key]), "%s=true is only for clusters with KRaft", key)
		}
	}
	const key, since = "remote.storage.enable", model.IBP_3_6_IV0
	if !model.IsOn(c.valid[key]) {
		return
	}
	if on, known := c.Settings[TieredStorageSetting]; !known {
		c.add(key, Certainly, min(Perhaps, c.from(since)), "%s=true needs %s=true on all brokers, and no --properties or --override shows that", key, TieredStorageSetting)
	} else if !model.IsOn(on) {
		c.add(key, Certainly, c.from(since), "%s=true needs %s=true, which the brokers do not have", key, TieredStorageSetting)
	}
	if policy, _ := c.effective("cleanup.policy"); slices.Contains(splitList(policy), "compact") {
		c.add(key, Certainly, CertainlyNot, "%s=true is not possible with cleanup.policy=%s", key, policy)
	}
	c.atMost("local.retention.ms", "retention.ms")
	c.atMost("local.retention.bytes", "retention.bytes")
}

// atMost checks that one limit is not above another. For both, -1 is no limit; -2 in the first
// means the same as the second.
// Kafka: LogConfig.validateValues, validateRemoteStorageRetentionTime.
func (c *configCheck) atMost(key, maxKey string) {
	limit := func(text string) int64 {
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil || n < 0 {
			return math.MaxInt64
		}
		return n
	}
	value, known := c.effective(key)
	maxValue, maxKnown := c.effective(maxKey)
	if value == "-2" || limit(value) <= limit(maxValue) {
		return
	}
	blamed := key
	if _, own := c.valid[key]; !own {
		blamed = maxKey
	}
	if known && maxKnown {
		c.add(blamed, Certainly, CertainlyNot, "%s=%s goes beyond %s=%s", key, value, maxKey, maxValue)
	} else {
		c.add(blamed, Perhaps, CertainlyNot, "%s=%s goes beyond %s=%s, unless the brokers have another default", key, value, maxKey, maxValue)
	}
}

// A brokerDefault identifies a broker config that supplies the default for a topic config.
type brokerDefault struct {
	name   string
	millis int64 // of its unit, if it is a time in another unit than the topic's setting
}

// topicDefaults has the settings that are checked against each other: Kafka's default, and the
// brokers' settings that replace it, the strongest first.
// Kafka: KafkaConfig.extractLogConfigMap.
var topicDefaults = map[string]struct {
	value string
	from  []brokerDefault
}{
	"cleanup.policy":        {"delete", []brokerDefault{{name: "log.cleanup.policy"}}},
	"min.compaction.lag.ms": {"0", []brokerDefault{{name: "log.cleaner.min.compaction.lag.ms"}}},
	"max.compaction.lag.ms": {"9223372036854775807", []brokerDefault{{name: "log.cleaner.max.compaction.lag.ms"}}},
	"local.retention.ms":    {"-2", []brokerDefault{{name: "log.local.retention.ms"}}},
	"local.retention.bytes": {"-2", []brokerDefault{{name: "log.local.retention.bytes"}}},
	"retention.bytes":       {"-1", []brokerDefault{{name: "log.retention.bytes"}}},
	"retention.ms":          {"604800000", []brokerDefault{{name: "log.retention.ms"}, {"log.retention.minutes", 60_000}, {"log.retention.hours", 3_600_000}}},
}

// IsTopicDefault reports whether [TopicConfigProblems] uses the named broker config as the default
// for a topic config.
func IsTopicDefault(name string) bool {
	for _, d := range topicDefaults {
		if slices.ContainsFunc(d.from, func(b brokerDefault) bool { return b.name == name }) {
			return true
		}
	}
	return false
}

// effective is the topic's value of a setting, or else the brokers'. If neither is known, it is
// Kafka's default.
func (c *configCheck) effective(key string) (value string, known bool) {
	if value, own := c.valid[key]; own {
		return value, true
	}
	for _, d := range topicDefaults[key].from {
		value, given := c.Settings[d.name]
		if !given {
			continue
		}
		value = javaTrim(value)
		if n, err := strconv.ParseInt(value, 10, 32); err == nil && n > 0 && d.millis > 0 {
			value = strconv.FormatInt(n*d.millis, 10)
		}
		return value, true
	}
	return topicDefaults[key].value, false
}

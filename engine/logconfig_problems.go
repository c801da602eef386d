package engine

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/java"
	"kstate/model"
)

// TieredStorageSetting is the broker config that must be enabled before any topic can use tiered storage.
const TieredStorageSetting = "remote.log.storage.system.enable"

// BrokerTraits describes a cluster's brokers for the purpose of validating topic configs.
type BrokerTraits struct {
	Releases model.ReleaseRange
	Protocol model.InterBrokerProtocol // inter-broker protocol version, or NoIBP if unknown
	Settings map[string]string         // values from server.properties; a missing key means unknown

	// KnowDecompressionLimit says whether the brokers know model.DecompressionLimitSetting. Releases can't
	// tell, because Kafka 3.9.2 and 3.9.3 speak the same protocol.
	KnowDecompressionLimit Certainty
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
	// The brokers must be at least as new as the protocol that they speak.
	brokers.Releases = brokers.Releases.Since(brokers.Protocol)
	check := &configCheck{brokers: brokers, valid: map[string]string{}}

	// Check each setting by itself first. The later checks see only the settings that pass.
	for _, key := range slices.Sorted(maps.Keys(config)) {
		check.setting(key, config[key])
	}

	check.compression()
	check.messageFormat()
	check.throttles()
	check.tieredStorage()
	check.atMost("min.compaction.lag.ms", "max.compaction.lag.ms")
	return check.problems
}

// A configCheck holds the state of one call to TopicConfigProblems.
type configCheck struct {
	brokers  BrokerTraits
	valid    map[string]string // the settings that are valid by themselves, with trimmed values
	problems []TopicConfigProblem
}

func (c *configCheck) report(problem TopicConfigProblem) {
	c.problems = append(c.problems, problem)
}

// brokersAtLeast returns how certain it is that the brokers run the Kafka release that introduced
// version, or a newer one. The answer is Perhaps if their release isn't known precisely enough.
func (c *configCheck) brokersAtLeast(version model.InterBrokerProtocol) Certainty {
	switch {
	case c.brokers.Releases.Has(version):
		return Certainly
	case c.brokers.Releases.Lacks(version):
		return CertainlyNot
	}
	return Perhaps
}

// brokersOlderThan is the negation of brokersAtLeast.
func (c *configCheck) brokersOlderThan(version model.InterBrokerProtocol) Certainty {
	switch c.brokersAtLeast(version) {
	case Certainly:
		return CertainlyNot
	case CertainlyNot:
		return Certainly
	}
	return Perhaps
}

// settingSince maps each topic config that is newer than Kafka 0.11 to the release that added it.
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

// minimumSince maps numeric topic configs to the release that introduced their current minimum.
// Older releases accept lower values.
var minimumSince = map[string]model.InterBrokerProtocol{
	"segment.ms":          model.IBP_2_0_IV0,
	"retention.ms":        model.IBP_2_2_IV0,
	"flush.messages":      model.IBP_3_3_IV0,
	"segment.index.bytes": model.IBP_3_3_IV0,
}

// setting checks one setting by itself, and adds it to c.valid if it passes. A broker ignores a key
// that it doesn't know, whatever the value, so such a key doesn't stop it.
func (c *configCheck) setting(key, value string) {
	since := settingSince[key]
	_, isKnown := logSettings[key]
	err := CheckTopicConfig(key, value)

	switch {
	case key == model.DecompressionLimitSetting && c.brokersKnowDecompressionLimit() != CertainlyNot:
		c.decompressionLimit(value)

	case !isKnown:
		c.report(TopicConfigProblem{Setting: key, Text: err.Error(), Invalid: Certainly, StopsBrokers: CertainlyNot})

	case err != nil:
		// A well-formed integer is out of range, which older releases may not check.
		if _, parseErr := strconv.ParseInt(java.Trim(value), 10, 64); parseErr == nil {
			since = max(since, minimumSince[key])
		}
		c.report(TopicConfigProblem{
			Setting:      key,
			Text:         err.Error(),
			Invalid:      Certainly,
			StopsBrokers: c.brokersAtLeast(since),
		})

	default:
		c.valid[key] = java.Trim(value)
		if tooOld := c.brokersOlderThan(since); tooOld != CertainlyNot {
			text := fmt.Sprintf("brokers older than Kafka %s do not know %s, and ignore it", since.Release(), key)
			c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: tooOld, StopsBrokers: CertainlyNot})
		}
	}
}

// brokersKnowDecompressionLimit returns how certain it is that the brokers run Kafka 3.9.3 or newer.
func (c *configCheck) brokersKnowDecompressionLimit() Certainty {
	if c.brokersAtLeast(model.IBP_3_9_IV0) == CertainlyNot {
		return CertainlyNot
	}
	return c.brokers.KnowDecompressionLimit
}

// decompressionLimit checks model.DecompressionLimitSetting for brokers that may know it. One that doesn't
// would reject every later change of the topic's configs. Kafka: LogConfig.validateNames.
func (c *configCheck) decompressionLimit(value string) {
	const key = model.DecompressionLimitSetting
	knowKey := c.brokersKnowDecompressionLimit()

	if err := decompressionLimitSetting.validate(key, value); err != nil {
		c.report(TopicConfigProblem{Setting: key, Text: err.Error(), Invalid: Certainly, StopsBrokers: knowKey})
		return
	}
	if knowKey == Perhaps {
		text := fmt.Sprintf("brokers older than Kafka 3.9.3 do not know %s, "+
			"and would reject later changes of the topic's configs", key)
		c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: Perhaps, StopsBrokers: CertainlyNot})
	}
}

// compression checks that the brokers and their protocol support zstd, if the topic uses it.
// Kafka: LogValidator.validateMessagesAndAssignOffsetsCompressed.
func (c *configCheck) compression() {
	const key = "compression.type"
	const zstdSince = model.IBP_2_1_IV0
	if c.valid[key] != "zstd" {
		return
	}

	protocol := c.brokers.Protocol
	tooOld := c.brokersOlderThan(zstdSince)
	switch {
	case protocol != model.NoIBP && protocol < zstdSince:
		text := fmt.Sprintf("%s=zstd needs inter.broker.protocol.version 2.1 or newer, not %s", key, protocol.Release())
		c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: Certainly, StopsBrokers: tooOld})
	case tooOld != CertainlyNot:
		text := fmt.Sprintf("%s=zstd needs Kafka 2.1 or newer", key)
		c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: tooOld, StopsBrokers: tooOld})
	}
}

// messageFormat checks that message.format.version isn't too new for the brokers. A broker fails on
// a version that it doesn't know, and ignores one that is newer than its inter-broker protocol.
// Kafka: TopicConfigHandler.excludedConfigs.
func (c *configCheck) messageFormat() {
	const key = "message.format.version"
	value := c.valid[key]
	format, err := model.ParseInterBrokerProtocol(value)
	if err != nil {
		return // the key is not set, or its value has already been reported
	}
	format = min(format, model.LatestIBP) // Kafka 3.9 already accepts the name "4.0"

	tooOld := c.brokersOlderThan(format)
	if tooOld == CertainlyNot {
		return
	}
	if protocol := c.brokers.Protocol; protocol != model.NoIBP {
		text := fmt.Sprintf("%s=%s is newer than inter.broker.protocol.version %s", key, value, protocol.Release())
		c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: Certainly, StopsBrokers: tooOld})
	} else {
		text := fmt.Sprintf("%s=%s needs Kafka %s or newer", key, value, format.Release())
		c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: tooOld, StopsBrokers: tooOld})
	}
}

// throttles checks for lists of throttled replicas that pass Kafka's validation, but make a broker
// fail when it uses them.
// Kafka: TopicConfigHandler.parseThrottledPartitions.
func (c *configCheck) throttles() {
	for _, key := range []string{"follower.replication.throttled.replicas", "leader.replication.throttled.replicas"} {
		if stops := throttleStopsBrokers(c.valid[key]); stops != CertainlyNot {
			text := fmt.Sprintf("%s must be * or a list such as 0:1,1:2, without spaces or empty entries", key)
			c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: Certainly, StopsBrokers: stops})
		}
	}
}

// throttleStopsBrokers returns how certain it is that a broker fails to parse a list of throttled
// replicas, whose elements should have the form PARTITION:BROKER.
func throttleStopsBrokers(value string) Certainty {
	list := strings.TrimRight(value, ",")
	if list == "" || value == "*" {
		return CertainlyNot
	}

	stops := CertainlyNot
	for replica := range strings.SplitSeq(list, ",") {
		// Every broker parses the broker ID, but only the broker with that ID parses the partition.
		partition, broker, _ := strings.Cut(replica, ":")
		if _, err := strconv.ParseInt(broker, 10, 32); err != nil {
			return Certainly
		}
		if _, err := strconv.ParseInt(partition, 10, 32); err != nil {
			stops = Perhaps
		}
	}
	return stops
}

// tieredStorage checks the settings for tiered storage against each other and against the brokers.
// Kafka: LogConfig.validateTopicLogConfigValues, LogManager.updateTopicConfig.
func (c *configCheck) tieredStorage() {
	for _, key := range []string{"remote.log.copy.disable", "remote.log.delete.on.disable"} {
		if model.IsOn(c.valid[key]) {
			c.report(TopicConfigProblem{
				Setting:      key,
				Text:         fmt.Sprintf("%s=true is only for clusters with KRaft", key),
				Invalid:      Certainly,
				StopsBrokers: c.brokersAtLeast(settingSince[key]),
			})
		}
	}

	const key = "remote.storage.enable"
	if !model.IsOn(c.valid[key]) {
		return
	}

	// Since Kafka 3.6, such a topic stops any broker on which tiered storage is off.
	enforced := c.brokersAtLeast(model.IBP_3_6_IV0)
	brokerValue, isKnown := c.brokers.Settings[TieredStorageSetting]
	switch {
	case !isKnown:
		text := fmt.Sprintf("%s=true needs %s=true on all brokers, and no --properties or --override shows that",
			key, TieredStorageSetting)
		c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: Certainly, StopsBrokers: min(Perhaps, enforced)})
	case !model.IsOn(brokerValue):
		text := fmt.Sprintf("%s=true needs %s=true, which the brokers do not have", key, TieredStorageSetting)
		c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: Certainly, StopsBrokers: enforced})
	}

	policy, _ := c.effectiveValue("cleanup.policy")
	if slices.Contains(splitList(policy), "compact") {
		text := fmt.Sprintf("%s=true is not possible with cleanup.policy=%s", key, policy)
		c.report(TopicConfigProblem{Setting: key, Text: text, Invalid: Certainly, StopsBrokers: CertainlyNot})
	}

	c.atMost("local.retention.ms", "retention.ms")
	c.atMost("local.retention.bytes", "retention.bytes")
}

// sameAsTotalRetention is the value that makes local.retention.ms or local.retention.bytes follow
// retention.ms or retention.bytes.
const sameAsTotalRetention = "-2"

// atMost checks that the limit in the setting key doesn't exceed the limit in the setting maxKey.
// Kafka: LogConfig.validateValues, validateRemoteStorageRetentionTime.
func (c *configCheck) atMost(key, maxKey string) {
	value, valueIsKnown := c.effectiveValue(key)
	maxValue, maxIsKnown := c.effectiveValue(maxKey)
	if value == sameAsTotalRetention || parseConfigLimit(value) <= parseConfigLimit(maxValue) {
		return
	}

	problem := TopicConfigProblem{
		Setting:      key,
		Text:         fmt.Sprintf("%s=%s goes beyond %s=%s", key, value, maxKey, maxValue),
		Invalid:      Certainly,
		StopsBrokers: CertainlyNot,
	}
	// The problem must name a setting to remove from the topic, not one that is only a default.
	if _, setForTopic := c.valid[key]; !setForTopic {
		problem.Setting = maxKey
	}
	if !valueIsKnown || !maxIsKnown {
		problem.Text += ", unless the brokers have another default"
		problem.Invalid = Perhaps
	}
	c.report(problem)
}

// parseConfigLimit parses a limit on time or size. A negative or malformed value means no limit.
func parseConfigLimit(value string) int64 {
	limit, err := strconv.ParseInt(value, 10, 64)
	if err != nil || limit < 0 {
		return math.MaxInt64
	}
	return limit
}

// A topicDefault describes where a topic config's value comes from if the topic doesn't set it.
type topicDefault struct {
	brokerConfigs []brokerDefault // in order of precedence
	builtIn       string          // Kafka's default, if the brokers set none of those
}

// A brokerDefault identifies a broker config that supplies the default for a topic config.
type brokerDefault struct {
	name          string
	millisPerUnit int64 // converts a time in minutes or hours to the topic config's unit; otherwise 0
}

// topicDefaults holds the defaults of the topic configs that are checked against each other.
// Kafka: KafkaConfig.extractLogConfigMap.
var topicDefaults = map[string]topicDefault{
	"cleanup.policy": {
		brokerConfigs: []brokerDefault{{name: "log.cleanup.policy"}},
		builtIn:       "delete",
	},
	"min.compaction.lag.ms": {
		brokerConfigs: []brokerDefault{{name: "log.cleaner.min.compaction.lag.ms"}},
		builtIn:       "0",
	},
	"max.compaction.lag.ms": {
		brokerConfigs: []brokerDefault{{name: "log.cleaner.max.compaction.lag.ms"}},
		builtIn:       "9223372036854775807", // Long.MAX_VALUE
	},
	"local.retention.ms": {
		brokerConfigs: []brokerDefault{{name: "log.local.retention.ms"}},
		builtIn:       sameAsTotalRetention,
	},
	"local.retention.bytes": {
		brokerConfigs: []brokerDefault{{name: "log.local.retention.bytes"}},
		builtIn:       sameAsTotalRetention,
	},
	"retention.bytes": {
		brokerConfigs: []brokerDefault{{name: "log.retention.bytes"}},
		builtIn:       "-1", // no limit
	},
	"retention.ms": {
		brokerConfigs: []brokerDefault{
			{name: "log.retention.ms"},
			{name: "log.retention.minutes", millisPerUnit: 60_000},
			{name: "log.retention.hours", millisPerUnit: 3_600_000},
		},
		builtIn: "604800000", // 7 days
	},
}

// IsTopicDefault reports whether [TopicConfigProblems] uses the named broker config as the default
// for a topic config.
func IsTopicDefault(name string) bool {
	for _, defaults := range topicDefaults {
		if slices.ContainsFunc(defaults.brokerConfigs, func(b brokerDefault) bool { return b.name == name }) {
			return true
		}
	}
	return false
}

// effectiveValue returns the topic's value for key, or else the brokers' default. If neither is
// known, it returns Kafka's built-in default and false.
func (c *configCheck) effectiveValue(key string) (value string, isKnown bool) {
	if value, ok := c.valid[key]; ok {
		return value, true
	}

	defaults := topicDefaults[key]
	for _, config := range defaults.brokerConfigs {
		if value, ok := c.brokers.Settings[config.name]; ok {
			return config.toTopicUnit(java.Trim(value)), true
		}
	}
	return defaults.builtIn, false
}

// toTopicUnit converts a positive number of minutes or hours to milliseconds. It returns any other
// value unchanged.
func (b brokerDefault) toTopicUnit(value string) string {
	n, err := strconv.ParseInt(value, 10, 32)
	if err != nil || n <= 0 || b.millisPerUnit == 0 {
		return value
	}
	return strconv.FormatInt(n*b.millisPerUnit, 10)
}

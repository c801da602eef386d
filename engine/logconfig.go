package engine

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/java"
	"kstate/model"
	"kstate/model/znode"
)

// This file mirrors Kafka's LogConfig, which defines the topic configs and their valid values.
//
// The controller needs only one of them, unclean.leader.election.enable. But Kafka parses a topic's
// config as a whole, so an invalid value for any other key makes that lookup fail as well.

// A logSetting describes the valid values of a topic config. Only the fields relevant to its kind are set.
type logSetting struct {
	kind     settingKind
	min, max float64  // the inclusive range of a number
	choices  []string // the allowed values of a text, or of a list's elements; nil allows any

	// isValid is an optional extra check. validValues describes what it accepts, for error messages.
	isValid     func(value string) bool
	validValues string
}

// A settingKind is the type of a topic config's value.
type settingKind byte

const (
	boolSetting settingKind = iota
	intSetting
	longSetting
	doubleSetting
	textSetting
	listSetting
)

func atLeast(kind settingKind, min float64) logSetting {
	return logSetting{kind: kind, min: min, max: math.Inf(1)}
}

func between(kind settingKind, min, max float64) logSetting {
	return logSetting{kind: kind, min: min, max: max}
}

func oneOf(kind settingKind, choices ...string) logSetting {
	return logSetting{kind: kind, choices: choices}
}

// TopicSettingNames returns the names of the topic configs of Kafka 3.9.2 in sorted order.
func TopicSettingNames() []string { return slices.Sorted(maps.Keys(logSettings)) }

// logSettings holds all the topic configs of Kafka 3.9.2, by name.
// Kafka: LogConfig (ConfigDef).
var logSettings = map[string]logSetting{
	// Segments and flushing.
	"segment.bytes":        atLeast(intSetting, 14),
	"segment.ms":           atLeast(longSetting, 1),
	"segment.jitter.ms":    atLeast(longSetting, 0),
	"segment.index.bytes":  atLeast(intSetting, 4),
	"index.interval.bytes": atLeast(intSetting, 0),
	"preallocate":          {kind: boolSetting},
	"flush.messages":       atLeast(longSetting, 1),
	"flush.ms":             atLeast(longSetting, 0),

	// Retention and compaction.
	"cleanup.policy":            oneOf(listSetting, "compact", "delete"),
	"retention.bytes":           atLeast(longSetting, math.Inf(-1)),
	"retention.ms":              atLeast(longSetting, -1),
	"delete.retention.ms":       atLeast(longSetting, 0),
	"file.delete.delay.ms":      atLeast(longSetting, 0),
	"min.compaction.lag.ms":     atLeast(longSetting, 0),
	"max.compaction.lag.ms":     atLeast(longSetting, 1),
	"min.cleanable.dirty.ratio": between(doubleSetting, 0, 1),

	// Replication.
	model.UncleanSetting:                      {kind: boolSetting},
	"min.insync.replicas":                     atLeast(intSetting, 1),
	"leader.replication.throttled.replicas":   throttledReplicasSetting,
	"follower.replication.throttled.replicas": throttledReplicasSetting,

	// Compression.
	"compression.type":       oneOf(textSetting, "uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
	"compression.gzip.level": gzipLevelSetting,
	"compression.lz4.level":  between(intSetting, 1, 17),
	"compression.zstd.level": between(intSetting, -131072, 22),

	// Messages.
	"max.message.bytes":                   atLeast(intSetting, 0),
	"message.format.version":              messageFormatSetting,
	"message.downconversion.enable":       {kind: boolSetting},
	"message.timestamp.type":              oneOf(textSetting, "CreateTime", "LogAppendTime"),
	"message.timestamp.difference.max.ms": atLeast(longSetting, 0),
	"message.timestamp.before.max.ms":     atLeast(longSetting, 0),
	"message.timestamp.after.max.ms":      atLeast(longSetting, 0),

	// Tiered storage.
	"remote.storage.enable":        {kind: boolSetting},
	"remote.log.copy.disable":      {kind: boolSetting},
	"remote.log.delete.on.disable": {kind: boolSetting},
	"local.retention.ms":           atLeast(longSetting, -2),
	"local.retention.bytes":        atLeast(longSetting, -2),
}

// decompressionLimitSetting describes model.DecompressionLimitSetting. It is not in logSettings, because
// the controller of Kafka 3.9.2 ignores its value. Kafka: Records.SOFT_MAX_ARRAY_LENGTH.
var decompressionLimitSetting = between(intSetting, 1, math.MaxInt32-8)

// The topic configs that need an extra check.
var (
	gzipLevelSetting = logSetting{
		kind:        intSetting,
		min:         -1,
		max:         9,
		validValues: "-1, or from 1 to 9",
		isValid: func(value string) bool {
			level, _ := strconv.Atoi(value)
			return level != 0
		},
	}
	messageFormatSetting = logSetting{
		kind:        textSetting,
		validValues: "a version of Kafka, such as 2.8",
		isValid: func(value string) bool {
			_, err := model.ParseInterBrokerProtocol(value)
			return err == nil
		},
	}
	throttledReplicasSetting = logSetting{
		kind:        listSetting,
		validValues: "* or a list of PARTITION:BROKER, such as 0:1,1:2",
		isValid:     isThrottledReplicaList,
	}
)

// throttledReplicaPattern matches one element of a list of throttled replicas, which may be empty.
var throttledReplicaPattern = regexp.MustCompile(`^([0-9]+:[0-9]+)?$`)

func isThrottledReplicaList(value string) bool {
	replicas := splitList(value)
	if strings.Join(replicas, "") == "*" {
		return true
	}
	for _, replica := range replicas {
		if !throttledReplicaPattern.MatchString(replica) {
			return false
		}
	}
	return true
}

// UncleanAllowed reports whether unclean.leader.election.enable is on for a topic. The topic's
// config znode takes precedence over the broker's config, and the default is false.
func UncleanAllowed(broker map[string]string, config model.Znode) (bool, error) {
	if config.Err != "" {
		return false, errors.New(config.Err)
	}

	var overrides map[string]string
	if !config.Missing {
		var err error
		overrides, err = znode.DecodeConfig(config.Path, config.Data)
		if err != nil {
			return false, err
		}
	}

	value, err := effectiveSetting(model.UncleanSetting, broker, overrides)
	return model.IsOn(value), err
}

// UncleanOrigin describes a topic's unclean leader election setting and where it is configured, as
// in "unclean.leader.election.enable=true, set for the topic". The value is determined as in
// [UncleanAllowed].
func UncleanOrigin(broker map[string]string, config model.Znode) string {
	text, _ := uncleanOrigin(broker, config)
	return text
}

// uncleanOrigin is like UncleanOrigin, and also reports whether the value is Kafka's default.
func uncleanOrigin(broker map[string]string, config model.Znode) (text string, byDefault bool) {
	allowed, err := UncleanAllowed(broker, config)
	if err != nil {
		return model.UncleanSetting + " cannot be read", false
	}

	overrides, _ := znode.DecodeConfig(config.Path, config.Data)
	var source string
	switch {
	case overrides[model.UncleanSetting] != "":
		source = "set for the topic"
	case broker[model.UncleanSetting] != "":
		source = "set for the controller's broker"
	default:
		source = "Kafka's default"
		byDefault = true
	}
	return fmt.Sprintf("%s=%t, %s", model.UncleanSetting, allowed, source), byDefault
}

// WithDynamicSettings returns the broker config with any dynamic value of
// unclean.leader.election.enable from ZooKeeper applied. A value set for the given broker ID takes
// precedence over the cluster-wide default. See [znode.FindSetting].
// Kafka: DynamicBrokerConfig.initialize.
func WithDynamicSettings(broker map[string]string, id int32, read func(path string) []byte) map[string]string {
	value, path := znode.FindSetting(model.UncleanSetting, "", id, read)
	if path == "" {
		return broker
	}
	return WithUnclean(broker, value)
}

// WithUnclean returns a copy of the broker config in which unclean.leader.election.enable has the
// given value. It leaves the original unchanged because other code may still be reading it.
func WithUnclean(broker map[string]string, value string) map[string]string {
	updated := map[string]string{}
	maps.Copy(updated, broker)
	updated[model.UncleanSetting] = value
	return updated
}

// effectiveSetting returns the topic's override for key, or else the broker's value. It returns an
// error if any of the topic's overrides is invalid, even one for another key.
// Kafka: LogConfig.fromProps.
func effectiveSetting(key string, broker, overrides map[string]string) (string, error) {
	for _, name := range slices.Sorted(maps.Keys(overrides)) {
		if err := validateSetting(name, overrides[name]); err != nil {
			return "", err
		}
	}

	if value, ok := overrides[key]; ok {
		return value, nil
	}
	return broker[key], nil
}

// CheckTopicConfig validates a single topic config. It returns an error if Kafka 3.9.2 does not
// recognize key or if value is invalid. Use [TopicConfigProblems] to check a topic's whole config
// against a particular cluster.
// Kafka: LogConfig.validateNames, ConfigDef.parse.
func CheckTopicConfig(key, value string) error {
	if _, known := logSettings[key]; !known {
		return fmt.Errorf("unknown topic config name: %s", key)
	}
	return validateSetting(key, value)
}

// validateSetting returns an error if value is invalid for the topic config key. It accepts any value
// for an unknown key.
func validateSetting(key, value string) error {
	setting, known := logSettings[key]
	if !known {
		return nil
	}
	return setting.validate(key, value)
}

// validate returns an error if value is invalid for s, which describes the topic config key.
func (s *logSetting) validate(key, value string) error {
	if why := s.whyInvalid(java.Trim(value)); why != "" {
		return fmt.Errorf("topic config %s has the value %q: %s", key, value, why)
	}
	return nil
}

// whyInvalid explains what is wrong with value, or returns "" if it is valid.
func (s *logSetting) whyInvalid(value string) string {
	if why := s.whyInvalidForKind(value); why != "" {
		return why
	}
	if s.isValid != nil && !s.isValid(value) {
		return "it must be " + s.validValues
	}
	return ""
}

// whyInvalidForKind is the part of whyInvalid that checks the value's syntax, range and choices.
func (s *logSetting) whyInvalidForKind(value string) string {
	switch s.kind {
	case boolSetting:
		if !strings.EqualFold(value, "true") && !strings.EqualFold(value, "false") {
			return "it is not true or false"
		}

	case intSetting:
		n, err := strconv.ParseInt(value, 10, 32)
		if err != nil {
			return "it must be a whole number up to 2147483647, without a unit"
		}
		return s.whyOutOfRange(float64(n))

	case longSetting:
		n, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			return "it must be a whole number of 64 bits, without a unit"
		}
		return s.whyOutOfRange(float64(n))

	case doubleSetting:
		n, ok := java.ParseDouble(value)
		if !ok {
			return "it must be a number, such as 0.5"
		}
		return s.whyOutOfRange(n)

	case textSetting:
		return s.whyNotAmongChoices(value)

	case listSetting:
		return s.whyNotAmongChoices(splitList(value)...)
	}
	return ""
}

func (s *logSetting) whyOutOfRange(n float64) string {
	switch {
	case n < s.min:
		return fmt.Sprintf("it is less than %v", s.min)
	case n > s.max:
		return fmt.Sprintf("it is more than %.0f", s.max)
	}
	return ""
}

func (s *logSetting) whyNotAmongChoices(values ...string) string {
	if s.choices == nil {
		return ""
	}
	for _, value := range values {
		if !slices.Contains(s.choices, value) {
			return "it must be one of " + strings.Join(s.choices, ", ")
		}
	}
	return ""
}

// splitList splits a comma-separated config value as Kafka does. A blank value is an empty list.
func splitList(value string) []string {
	value = java.Trim(value)
	if value == "" {
		return nil
	}

	elements := strings.Split(value, ",")
	for i := range elements {
		elements[i] = strings.Trim(elements[i], " \t\n\v\f\r")
	}
	return elements
}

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

	"kstate/model"
)

// A logSetting describes the valid values of a topic config. Only the fields relevant to its kind are set.
type logSetting struct {
	kind     settingKind
	min, max float64  // of numbers
	words    []string // that a text or a list may have; nil: any
	valid    func(string) bool
	form     string // what valid accepts, in words
}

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

func oneOf(kind settingKind, words ...string) logSetting {
	return logSetting{kind: kind, words: words}
}

var throttled = logSetting{kind: listSetting, form: "* or a list of PARTITION:BROKER, such as 0:1,1:2", valid: func(v string) bool {
	return strings.Join(splitList(v), "") == "*" || !slices.ContainsFunc(splitList(v), func(s string) bool { return !throttledReplica.MatchString(s) })
}}

var throttledReplica = regexp.MustCompile(`^([0-9]+:[0-9]+)?$`)

// TopicSettingNames returns the names of all known topic configs in sorted order.
func TopicSettingNames() []string { return slices.Sorted(maps.Keys(logSettings)) }

// logSettings are the settings of topics. If one of them has an invalid value, the whole
// config of the topic can't be read, so all of them matter here.
// Kafka: LogConfig (ConfigDef).
var logSettings = map[string]logSetting{
	"segment.bytes": atLeast(intSetting, 14), "segment.ms": atLeast(longSetting, 1), "segment.jitter.ms": atLeast(longSetting, 0),
	"segment.index.bytes": atLeast(intSetting, 4), "flush.messages": atLeast(longSetting, 1), "flush.ms": atLeast(longSetting, 0),
	"retention.bytes": atLeast(longSetting, math.Inf(-1)), "retention.ms": atLeast(longSetting, -1), "max.message.bytes": atLeast(intSetting, 0),
	"index.interval.bytes": atLeast(intSetting, 0), "delete.retention.ms": atLeast(longSetting, 0), "min.compaction.lag.ms": atLeast(longSetting, 0),
	"max.compaction.lag.ms": atLeast(longSetting, 1), "file.delete.delay.ms": atLeast(longSetting, 0),
	"min.cleanable.dirty.ratio": between(doubleSetting, 0, 1), "cleanup.policy": oneOf(listSetting, "compact", "delete"), model.UncleanSetting: {},
	"min.insync.replicas": atLeast(intSetting, 1), "compression.type": oneOf(textSetting, "uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
	"compression.gzip.level": {kind: intSetting, min: -1, max: 9, form: "-1, or from 1 to 9", valid: func(v string) bool {
		n, _ := strconv.Atoi(v)
		return n != 0
	}},
	"compression.lz4.level": between(intSetting, 1, 17), "compression.zstd.level": between(intSetting, -131072, 22), "preallocate": {},
	"message.format.version": {kind: textSetting, form: "a version of Kafka, such as 2.8", valid: func(v string) bool {
		_, err := model.ParseInterBrokerProtocol(v)
		return err == nil
	}},
	"message.timestamp.type": oneOf(textSetting, "CreateTime", "LogAppendTime"), "message.timestamp.difference.max.ms": atLeast(longSetting, 0),
	"message.timestamp.before.max.ms": atLeast(longSetting, 0), "message.timestamp.after.max.ms": atLeast(longSetting, 0),
	"leader.replication.throttled.replicas": throttled, "follower.replication.throttled.replicas": throttled,
	"message.downconversion.enable": {}, "remote.storage.enable": {}, "remote.log.copy.disable": {}, "remote.log.delete.on.disable": {},
	"local.retention.ms": atLeast(longSetting, -2), "local.retention.bytes": atLeast(longSetting, -2),
}

// UncleanAllowed reports whether unclean.leader.election.enable is on for a topic. The topic's
// config znode takes precedence over the broker's config, and the default is false.
func UncleanAllowed(broker map[string]string, config model.Znode) (bool, error) {
	var overrides map[string]string
	var err error
	switch {
	case config.Err != "":
		return false, errors.New(config.Err)
	case !config.Missing:
		if overrides, err = model.DecodeConfig(config.Path, config.Data); err != nil {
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

func uncleanOrigin(broker map[string]string, config model.Znode) (text string, byDefault bool) {
	on, err := UncleanAllowed(broker, config)
	own, _ := model.DecodeConfig(config.Path, config.Data)
	var from string
	switch {
	case err != nil:
		return model.UncleanSetting + " cannot be read", false
	case own[model.UncleanSetting] != "":
		from = "set for the topic"
	case broker[model.UncleanSetting] != "":
		from = "set for the controller's broker"
	default:
		from, byDefault = "Kafka's default", true
	}
	return fmt.Sprintf("%s=%t, %s", model.UncleanSetting, on, from), byDefault
}

// WithDynamicSettings returns the broker config with any dynamic value of
// unclean.leader.election.enable from ZooKeeper applied. A value set for the given broker ID takes
// precedence over the cluster-wide default. See [model.FindSetting].
// Kafka: DynamicBrokerConfig.initialize.
func WithDynamicSettings(broker map[string]string, id int32, read func(path string) []byte) map[string]string {
	value, path := model.FindSetting(model.UncleanSetting, "", id, read)
	if path == "" {
		return broker
	}
	return WithUnclean(broker, value)
}

// WithUnclean returns a copy of the broker config in which unclean.leader.election.enable has the
// given value. It leaves the original unchanged because other code may still be reading it.
func WithUnclean(broker map[string]string, value string) map[string]string {
	out := map[string]string{}
	maps.Copy(out, broker)
	out[model.UncleanSetting] = value
	return out
}

// effectiveSetting is the topic's value of a setting, or else the broker's. If any of the
// topic's settings has an invalid value, there is an error.
// Kafka: LogConfig.fromProps.
func effectiveSetting(key string, broker, overrides map[string]string) (string, error) {
	for _, k := range slices.Sorted(maps.Keys(overrides)) {
		if err := parseSetting(k, overrides[k]); err != nil {
			return "", err
		}
	}
	if value, ok := overrides[key]; ok {
		return value, nil
	}
	return broker[key], nil
}

// CheckTopicConfig validates a single topic config. It returns an error if Kafka 3.9 does not
// recognize key or if value is invalid. Use [TopicConfigProblems] to check a topic's whole config
// against a particular cluster.
// Kafka: LogConfig.validateNames, ConfigDef.parse.
func CheckTopicConfig(key, value string) error {
	if _, known := logSettings[key]; !known {
		return fmt.Errorf("unknown topic config name: %s", key)
	}
	return parseSetting(key, value)
}

// parseSetting tells what is wrong with a value. Unknown settings are ignored.
func parseSetting(key, value string) error {
	s, ok := logSettings[key]
	if !ok {
		return nil
	}
	if why := s.refuse(javaTrim(value)); why != "" {
		return fmt.Errorf("topic config %s has the value %q: %s", key, value, why)
	}
	return nil
}

// refuse tells in words why a value is invalid. It is empty if the value is fine.
func (s *logSetting) refuse(v string) string {
	n := s.min
	var err error
	switch s.kind {
	case boolSetting:
		if !strings.EqualFold(v, "true") && !strings.EqualFold(v, "false") {
			return "it is not true or false"
		}
	case intSetting, longSetting:
		var i int64
		i, err = strconv.ParseInt(v, 10, map[settingKind]int{intSetting: 32, longSetting: 64}[s.kind])
		n = float64(i)
	case doubleSetting:
		n, err = parseJavaDouble(v)
	}
	words := []string{v}
	if s.kind == listSetting {
		words = splitList(v)
	}
	switch {
	case err != nil && s.kind == intSetting:
		return "it must be a whole number up to 2147483647, without a unit"
	case err != nil && s.kind == longSetting:
		return "it must be a whole number of 64 bits, without a unit"
	case err != nil:
		return "it must be a number, such as 0.5"
	case n < s.min:
		return fmt.Sprintf("it is less than %v", s.min)
	case n > s.max && s.kind != textSetting && s.kind != listSetting:
		return fmt.Sprintf("it is more than %v", s.max)
	case s.words != nil && slices.ContainsFunc(words, func(w string) bool { return !slices.Contains(s.words, w) }):
		return "it must be one of " + strings.Join(s.words, ", ")
	case s.valid != nil && !s.valid(v):
		return "it must be " + s.form
	}
	return ""
}

// splitList splits a list in a setting as Kafka does. An empty text is an empty list.
func splitList(v string) []string {
	v = javaTrim(v)
	if v == "" {
		return nil
	}
	out := strings.Split(v, ",")
	for i := range out {
		out[i] = strings.Trim(out[i], " \t\n\v\f\r")
	}
	return out
}

// javaTrim trims as Java does. strings.TrimSpace would also take away a no-break space, which
// comes with values that are copied from a web page, and on which brokers fail.
func javaTrim(v string) string { return strings.TrimFunc(v, func(r rune) bool { return r <= ' ' }) }

// parseJavaDouble reads a number as Java does: 0.5d and NaN are numbers, nan and 0_1 are not.
func parseJavaDouble(v string) (float64, error) {
	if v != "" && strings.ContainsAny(v[len(v)-1:], "dDfF") {
		v = v[:len(v)-1]
	}
	n, err := strconv.ParseFloat(v, 64)
	if strings.Contains(v, "_") || math.IsNaN(n) && v != "NaN" {
		return 0, strconv.ErrSyntax
	}
	return n, err
}

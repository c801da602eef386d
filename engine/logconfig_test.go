package engine

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests check that each topic config accepts the same values as in Kafka's LogConfig.

func TestValidTopicSettingsAreAccepted(t *testing.T) {
	valid := map[string]string{
		"cleanup.policy":            "compact, delete",
		"compression.gzip.level":    "-1",
		"compression.lz4.level":     "17",
		"compression.type":          "zstd",
		"compression.zstd.level":    "-7",
		"local.retention.ms":        "-2",
		"max.message.bytes":         "+0",
		"message.format.version":    "2.8",
		"message.timestamp.type":    "LogAppendTime",
		"min.cleanable.dirty.ratio": "0.5",
		"no.such.setting":           "x", // unknown keys aren't validated
		"remote.log.copy.disable":   "TRUE",
		"retention.bytes":           "-5",
		"retention.ms":              "-1",
		"segment.bytes":             " 14 ",

		"leader.replication.throttled.replicas":   "*",
		"follower.replication.throttled.replicas": "0:1,1:2",
	}
	for key, value := range valid {
		if err := validateSetting(key, value); err != nil {
			t.Errorf("validateSetting(%q, %q) = %v, want nil", key, value, err)
		}
	}
}

// As in Kafka, any invalid setting also keeps the controller from reading whether the topic allows
// unclean elections.
func TestInvalidTopicSettingsAreRejected(t *testing.T) {
	invalid := map[string]string{
		"cleanup.policy":                 "compact,shrink",
		"compression.gzip.level":         "0",
		"compression.lz4.level":          "18",
		"compression.type":               "zip",
		"compression.zstd.level":         "23",
		"flush.messages":                 "1.0",
		"local.retention.bytes":          "-3",
		"message.format.version":         "x",
		"message.timestamp.type":         "createtime",
		"min.cleanable.dirty.ratio":      "1.5",
		"min.insync.replicas":            "0",
		"retention.ms":                   "-2",
		"segment.bytes":                  "13",
		"segment.index.bytes":            "99999999999",
		"segment.ms":                     "0",
		"unclean.leader.election.enable": "yes",

		"leader.replication.throttled.replicas":   "*,0:1",
		"follower.replication.throttled.replicas": "0-1",
	}
	for key, value := range invalid {
		if err := validateSetting(key, value); err == nil {
			t.Errorf("validateSetting(%q, %q) = nil, want an error", key, value)
		}

		node := model.Znode{Data: znode.EncodeConfig(map[string]string{key: value})}
		if _, err := UncleanAllowed(nil, node); err == nil {
			t.Errorf("UncleanAllowed succeeded with %s=%s, want an error", key, value)
		}
	}
}

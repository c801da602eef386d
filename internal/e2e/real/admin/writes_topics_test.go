//go:build real

package admin_test

import (
	"slices"
	"strings"

	"kstate/model"
)

// These parts of TestRealWritesBesideKafkasTools compare "kstate topics" with kafka-topics.sh.
// checkSameResult runs both, each on a topic of its own, and compares the znodes. checkRejected
// checks that neither changes anything. $TOPIC stands for the topic. See writes_rig_test.go.

// validConfigs are topic configs that Kafka 2.4 and 3.9 accept, many at the edge of their range.
var validConfigs = []string{
	"cleanup.policy=compact,delete",
	"compression.type=zstd",
	"delete.retention.ms=0",
	"file.delete.delay.ms=0",
	"flush.messages=1",
	"flush.ms=0",
	"follower.replication.throttled.replicas=0:1,0:2",
	"leader.replication.throttled.replicas=*",
	"index.interval.bytes=0",
	"max.compaction.lag.ms=5000",
	"max.message.bytes=0",
	"message.downconversion.enable=FALSE",
	"message.format.version=2.4",
	"message.timestamp.difference.max.ms=0",
	"message.timestamp.type=LogAppendTime",
	"min.cleanable.dirty.ratio=.5",
	"min.compaction.lag.ms=5000",
	"min.insync.replicas=2",
	"preallocate=true",
	"retention.bytes=-5",
	"retention.ms=-1",
	"segment.bytes=14",
	"segment.index.bytes=4096",
	"segment.jitter.ms=0",
	"segment.ms=1",
	"unclean.leader.election.enable=false",
}

// validNewConfigs are accepted by Kafka 3.9, but unknown to 2.4.
var validNewConfigs = []string{
	"compression.gzip.level=-1",
	"compression.lz4.level=17",
	"compression.zstd.level=22",
	"local.retention.bytes=-2",
	"local.retention.ms=-1",
	"message.timestamp.after.max.ms=0",
	"message.timestamp.before.max.ms=0",
	"remote.storage.enable=false",
	"remote.log.copy.disable=false",
}

// compareTopicCommands leaves the topic "fixed" behind, on which later parts also try invalid changes.
func (c *toolComparison) compareTopicCommands() {
	c.checkTopicCreation()
	c.checkInvalidTopics()
	c.checkInvalidConfigs()
	c.checkGrowthAndDeletion()

	c.cluster.CreateTopic("fixed", [][]int32{{1, 2}, {2, 1}}, nil)
	c.checkInvalidGrowthAndDeletion()
}

func (c *toolComparison) checkTopicCreation() {
	configs := validConfigs
	if !c.hasOldTools() {
		configs = slices.Concat(validConfigs, validNewConfigs)
	}

	tests := []struct {
		name          string
		flags         string
		kstateFlags   string // in addition to flags
		randomBrokers bool
	}{
		{name: "assigned", flags: "--replica-assignment 1:2,2:3,3:1 --config retention.ms=60000"},
		{name: "spread", flags: "--partitions 4 --replication-factor 2", randomBrokers: true},
		{
			name:        "set",
			flags:       "--replica-assignment 2:3 --config " + strings.Join(configs, " --config "),
			kstateFlags: " --override inter.broker.protocol.version=" + c.version,
		},
	}
	for _, tt := range tests {
		c.checkSameResult(validChange{
			topicSuffix:     tt.name,
			kstate:          "topics create --topic $TOPIC " + tt.flags + tt.kstateFlags,
			kafka:           "topics --create --topic $TOPIC " + tt.flags,
			randomBrokers:   tt.randomBrokers,
			allowedWarnings: []string{"kstate-set is throttled"},
		})
	}
}

func (c *toolComparison) checkInvalidTopics() {
	const validFlags = "--partitions 1 --replication-factor 1"
	c.cluster.CreateTopic("dot.ted", [][]int32{{1}}, nil)

	tests := []struct{ topic, flags, wantErr string }{
		{"kept", validFlags, "already exists"},
		{"dot_ted", validFlags, "dot.ted"}, // "." and "_" collide in metric names
		{"no*name", validFlags, "no*name"},
		{strings.Repeat("x", 250), validFlags, "249"},
		{"new", "--partitions 0 --replication-factor 1", "partitions"},
		{"new", "--partitions 1 --replication-factor 0", "replication"},
		{"new", "--partitions 1 --replication-factor 4", "larger than"},
		{"new", "--replica-assignment 1:1", "twice"},
		{"new", "--replica-assignment 1:2,3", "replica"},
		{"new", "--replica-assignment 1 --partitions 1 --replication-factor 1", "--replica-assignment"},
	}
	for _, tt := range tests {
		c.checkRejected(invalidChange{
			topic:   tt.topic,
			kstate:  "topics create --topic $TOPIC " + tt.flags,
			kafka:   "topics --create --topic $TOPIC " + tt.flags,
			wantErr: tt.wantErr,
		})
	}

	// Kafka 2.4 doesn't reserve the name of KRaft's metadata topic yet.
	c.checkRejected(invalidChange{
		topic:   "__cluster_metadata",
		kstate:  "topics create --topic $TOPIC " + validFlags,
		kafka:   c.onlyOn("3.9.2", "topics --create --topic $TOPIC "+validFlags),
		wantErr: "__cluster_metadata",
	})
}

func (c *toolComparison) checkInvalidConfigs() {
	tests := []string{
		"no.such=1",
		"retention.ms=soon",
		"retention.ms=-2",
		"segment.bytes=13",
		"segment.bytes=2147483648",
		"cleanup.policy=shrink",
		"compression.type=ZSTD",
		"min.insync.replicas=0",
		"min.cleanable.dirty.ratio=nan",
		"preallocate=yes",
		"message.format.version=5.0",
		"leader.replication.throttled.replicas=0-1",
		"min.compaction.lag.ms=5000 max.compaction.lag.ms=1000",
		"remote.storage.enable=true",
		"remote.log.copy.disable=true",
		"remote.log.delete.on.disable=true",
		"compression.gzip.level=0",
	}
	if c.hasOldTools() {
		tests = append(tests,
			"message.format.version=2.6",
			"message.format.version=3.0",
			"compression.lz4.level=3",
			"local.retention.ms=1000")
	}

	for _, configs := range tests {
		flags := "--topic $TOPIC --partitions 1 --replication-factor 1 --config " + strings.ReplaceAll(configs, " ", " --config ")
		firstName, _, _ := strings.Cut(configs, "=")
		c.checkRejected(invalidChange{
			topic:   "new",
			kstate:  "topics create " + flags,
			kafka:   "topics --create " + flags,
			wantErr: firstName,
		})
	}
}

func (c *toolComparison) checkGrowthAndDeletion() {
	// kstate takes the assignment of the new partitions, and Kafka's tool that of all partitions.
	c.checkSameResult(validChange{
		topicSuffix:     "grown",
		prepare:         c.createsTopic([][]int32{{1, 2}}),
		kstate:          "topics alter --topic $TOPIC --partitions 3 --replica-assignment 2:3,3:1",
		kafka:           "topics --alter --topic $TOPIC --partitions 3 --replica-assignment 1:2,2:3,3:1",
		allowedWarnings: []string{"keyed records"},
	})
	c.checkSameResult(validChange{
		topicSuffix:     "grown",
		kstate:          "topics alter --topic $TOPIC --partitions 7",
		kafka:           "topics --alter --topic $TOPIC --partitions 7",
		allowedWarnings: []string{"keyed records"},
	})
	c.checkSameResult(validChange{
		topicSuffix:     "grown",
		kstate:          "topics delete --topic $TOPIC",
		kafka:           "topics --delete --topic $TOPIC",
		allowedWarnings: []string{"all records", "delete.topic.enable", "auto.create.topics.enable"},
	})
}

// checkInvalidGrowthAndDeletion expects that the topic "fixed" has the assignment 1:2,2:1.
func (c *toolComparison) checkInvalidGrowthAndDeletion() {
	const (
		kstateGrow   = "topics alter --topic $TOPIC --partitions "
		kafkaGrow    = "topics --alter --topic $TOPIC --partitions "
		kstateDelete = "topics delete --topic $TOPIC"
		kafkaDelete  = "topics --delete --topic $TOPIC"
	)

	invalidCounts := []struct{ topic, partitions, wantErr string }{
		{"fixed", "1", "cannot remove"},
		{"fixed", "2", "already has"},
		{"nosuch", "2", "there is no topic"},
	}
	for _, tt := range invalidCounts {
		c.checkRejected(invalidChange{
			topic:   tt.topic,
			kstate:  kstateGrow + tt.partitions,
			kafka:   kafkaGrow + tt.partitions,
			wantErr: tt.wantErr,
		})
	}

	invalidThirdPartitions := []struct{ replicas, wantErr string }{
		{"1:1", "twice"},
		{"1", "replica"},
		{"1:9", "broker 9"},
	}
	for _, tt := range invalidThirdPartitions {
		c.checkRejected(invalidChange{
			topic:   "fixed",
			kstate:  kstateGrow + "3 --replica-assignment " + tt.replicas,
			kafka:   kafkaGrow + "3 --replica-assignment 1:2,2:1," + tt.replicas,
			wantErr: tt.wantErr,
		})
	}

	c.checkRejected(invalidChange{topic: "nosuch", kstate: kstateDelete, kafka: kafkaDelete, wantErr: "there is no topic"})

	// Of Kafka's tools, only the old one, which writes znodes, protects the internal topics.
	for _, topic := range []string{model.GroupMetadataTopic, "__transaction_state"} {
		c.cluster.CreateTopic(topic, [][]int32{{1}}, nil)
		c.checkRejected(invalidChange{
			topic:   topic,
			kstate:  kstateGrow + "2",
			kafka:   c.onlyOn("2.4.1", kafkaGrow+"2"),
			wantErr: topic,
		})
		c.checkRejected(invalidChange{
			topic:   topic,
			kstate:  kstateDelete,
			kafka:   c.onlyOn("2.4.1", kafkaDelete),
			wantErr: topic,
		})
	}
}

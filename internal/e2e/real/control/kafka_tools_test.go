//go:build real

package control_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// testKafkaTools is a part of TestRealControlServesClients. It takes the topic "tooled" from its
// creation to its deletion with Kafka's own tools, which bootstrap from kstate's address.
func testKafkaTools(t *testing.T, cluster *realkafka.Cluster, jars *realkafka.Jars, address string) {
	tools := &kafkaTools{t: t, cluster: cluster, jars: jars, address: address}

	tools.createAndGrowTopic()
	tools.alterConfigs()
	tools.mustRun(electionTool, "--election-type", "preferred", "--all-topic-partitions")

	replicasOfPartition1 := mustSnapshot(t, cluster).Topics["tooled"].Partitions["1"]
	tools.reassignPartition0()
	tools.cancelReassignmentOfPartition1(replicasOfPartition1)
	tools.deleteTopic()
}

// The main classes of Kafka's tools.
const (
	topicsTool   = "org.apache.kafka.tools.TopicCommand"
	electionTool = "org.apache.kafka.tools.LeaderElectionCommand"
	reassignTool = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand"
	configsTool  = "kafka.admin.ConfigCommand"
	aclsTool     = "kafka.admin.AclCommand"
)

type kafkaTools struct {
	t       *testing.T
	cluster *realkafka.Cluster
	jars    *realkafka.Jars
	address string // of kstate
}

// mustRun runs a tool, and returns its standard output.
func (k *kafkaTools) mustRun(tool string, args ...string) string {
	k.t.Helper()
	output, err := k.jars.Tool(k.t, "", tool, append([]string{"--bootstrap-server", k.address}, args...)...)
	if err != nil {
		k.t.Fatal(err)
	}
	return output
}

func (k *kafkaTools) createAndGrowTopic() {
	output := k.mustRun(topicsTool, "--create", "--topic", "tooled",
		"--partitions", "2", "--replication-factor", "2", "--config", "retention.ms=100000")
	checkContains(k.t, "create", output, "Created topic tooled")

	k.mustRun(topicsTool, "--alter", "--topic", "tooled", "--partitions", "4")

	output = k.mustRun(topicsTool, "--describe", "--topic", "tooled")
	checkContains(k.t, "describe", output, "PartitionCount: 4", "ReplicationFactor: 2", "retention.ms=100000", "Partition: 3")
}

func (k *kafkaTools) alterConfigs() {
	tests := []struct{ entityType, name, configs, want string }{
		{
			entityType: "topics",
			name:       "tooled",
			configs:    "retention.ms=200000,cleanup.policy=compact",
			want:       "Completed updating config for topic tooled",
		},
		{
			entityType: "users",
			name:       "tool user",
			configs:    "SCRAM-SHA-256=[iterations=8192,password=hush]",
			want:       "Completed updating config for user tool user",
		},
		{
			entityType: "clients",
			name:       "tool client",
			configs:    "producer_byte_rate=1024",
			want:       "Completed updating config for client tool client",
		},
	}
	for _, tt := range tests {
		output := k.mustRun(configsTool, "--alter",
			"--entity-type", tt.entityType, "--entity-name", tt.name, "--add-config", tt.configs)
		checkContains(k.t, "alter "+tt.name, output, tt.want)
	}

	output := k.mustRun(configsTool, "--describe", "--entity-type", "users", "--entity-name", "tool user")
	checkContains(k.t, "describe the user", output, "SCRAM-SHA-256", "iterations=8192")

	output = k.mustRun(configsTool, "--alter",
		"--entity-type", "brokers", "--entity-default", "--add-config", "message.max.bytes=2000000")
	checkContains(k.t, "alter the brokers' default", output, "Completed updating default config for brokers")

	// The brokers learn of the changes asynchronously.
	wait.For(k.t, "the new default config at a broker", func() bool {
		output := k.mustRun(configsTool, "--describe", "--entity-type", "brokers", "--entity-default")
		return strings.Contains(output, "message.max.bytes=2000000")
	})
	wait.For(k.t, "the new topic config at a broker", func() bool {
		output := k.mustRun(configsTool, "--describe", "--entity-type", "topics", "--entity-name", "tooled")
		return strings.Contains(output, "retention.ms=200000")
	})
}

func (k *kafkaTools) reassignPartition0() {
	target := []int32{1, 2, 3}
	plan := mustWriteFile(k.t, "plan.json", reassignmentJSON(model.TP("tooled", 0), target))

	output := k.mustRun(reassignTool, "--execute", "--reassignment-json-file", plan)
	checkContains(k.t, "execute", output, "Successfully started partition reassignment for tooled-0")
	k.waitForReplicas("0", target)

	output = k.mustRun(reassignTool, "--verify", "--reassignment-json-file", plan)
	checkContains(k.t, "verify", output, "Reassignment of partition tooled-0 is completed")
}

// cancelReassignmentOfPartition1 starts a move that a throttle keeps from finishing, and cancels it.
func (k *kafkaTools) cancelReassignmentOfPartition1(original []int32) {
	const partition, megabytes = 1, 10
	realtest.ProduceMegabytes(k.t, k.cluster, "tooled", partition, megabytes)
	unusedBroker := model.Without(k.cluster.IDs(), original)[0]
	target := []int32{original[0], unusedBroker}
	plan := mustWriteFile(k.t, "plan.json", reassignmentJSON(model.TP("tooled", partition), target))

	output := k.mustRun(reassignTool, "--execute", "--throttle", "1", "--reassignment-json-file", plan)
	checkContains(k.t, "execute", output, "Successfully started partition reassignment for tooled-1")

	output = k.mustRun(reassignTool, "--list")
	checkContains(k.t, "list", output, "Current partition reassignments", "tooled-1")

	output = k.mustRun(reassignTool, "--cancel", "--preserve-throttles", "--reassignment-json-file", plan)
	checkContains(k.t, "cancel", output, "Successfully cancelled")
	k.waitForReplicas("1", original)
}

// waitForReplicas waits until a partition has these replicas, and the topic has no replicas to add.
func (k *kafkaTools) waitForReplicas(partition string, want []int32) {
	k.t.Helper()
	waitForSnapshot(k.t, k.cluster, fmt.Sprintf("replicas %v of tooled-%s", want, partition), func(s realkafka.Step) bool {
		topic := s.Topics["tooled"]
		return slices.Equal(topic.Partitions[partition], want) && len(topic.Adding) == 0
	})
}

func (k *kafkaTools) deleteTopic() {
	k.mustRun(topicsTool, "--delete", "--topic", "tooled")
	wait.For(k.t, "the topic is gone", func() bool {
		_, _, err := k.cluster.Conn.Get(k.cluster.Chroot + znode.TopicPath("tooled"))
		return err != nil
	})

	checkLacks(k.t, "list of topics", k.mustRun(topicsTool, "--list"), "tooled")
}

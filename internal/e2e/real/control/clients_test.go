//go:build real

package control_test

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// Clients use a cluster whose controller is kstate, and at first know only kstate's address. The
// subtests share the cluster.
func TestRealControlServesClients(t *testing.T) {
	jars := realkafka.Require(t, realkafka.Versions[0])
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{
		NoAutoStart: true, // the brokers start after kstate
		BrokerConf: map[string]string{
			"offsets.topic.replication.factor": "3",
			"offsets.topic.num.partitions":     "8",
			"group.initial.rebalance.delay.ms": "0",
		},
	})
	kstate := realtest.TakeControl(t, cluster)
	kstate.AwaitStderr(time.Minute, "is the controller")
	address := regexp.MustCompile(`listening on PLAINTEXT://(\S+)`).FindStringSubmatch(kstate.Errs.String())[1]
	cluster.StartAll()

	t.Run("groups", func(t *testing.T) { testConsumerGroups(t, cluster, jars, address) })
	t.Run("producer", func(t *testing.T) { testProducerDuringChanges(t, cluster, address) })
	t.Run("tools", func(t *testing.T) { testKafkaTools(t, cluster, jars, address) })
	checkPartitionsLedByBrokers(t, cluster)
	t.Run("pause timeout", func(t *testing.T) { testPauseTimesOut(t, cluster) })
}

// testConsumerGroups checks that consumer groups in Go and in Java each read all records.
func testConsumerGroups(t *testing.T, cluster *realkafka.Cluster, jars *realkafka.Jars, address string) {
	const records, partitions, replicationFactor = 300, 3, 3
	ctx := realtest.MinutesContext(t, 2)
	client := realtest.DialKafka(t, address)
	created, err := kadm.NewClient(client).CreateTopic(ctx, partitions, replicationFactor, nil, "data")
	if err != nil || created.Err != nil {
		t.Fatalf("CreateTopic: %+v, %v", created, err)
	}

	for i := range records {
		record := &kgo.Record{Topic: "data", Value: fmt.Appendf(nil, "record-%d", i)}
		client.Produce(ctx, record, func(_ *kgo.Record, err error) {
			if err != nil {
				t.Error(err)
			}
		})
	}
	if err := client.Flush(ctx); err != nil {
		t.Fatal(err)
	}

	consumer := realtest.DialKafka(t, address,
		kgo.ConsumerGroup("go"), kgo.ConsumeTopics("data"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	consumed := realtest.Consume(ctx, t, consumer, func(consumed map[string]int) bool { return len(consumed) == records })
	if len(consumed) != records {
		t.Errorf("the group in Go read %d different records, want %d", len(consumed), records)
	}
	if err := consumer.CommitUncommittedOffsets(ctx); err != nil {
		t.Errorf("commit: %v", err)
	}

	output, err := jars.Tool(t, "", "org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", address,
		"--topic", "data", "--group", "java", "--from-beginning",
		"--max-messages", fmt.Sprint(records), "--timeout-ms", "60000")
	if err != nil {
		t.Errorf("the group in Java: %v", err)
	}
	values := strings.Fields(output)
	slices.Sort(values)
	if got := len(slices.Compact(values)); got != records {
		t.Errorf("the group in Java read %d different records, want %d", got, records)
	}

	// The first group has caused the offsets topic to be created.
	offsetsTopic := mustSnapshot(t, cluster).Topics["__consumer_offsets"]
	if got := len(offsetsTopic.Partitions); got != 8 {
		t.Errorf("__consumer_offsets has %d partitions, want 8", got)
	}
	checkPartitionsLedByBrokers(t, cluster)
}

// testProducerDuringChanges checks that every acknowledged record can be read exactly once, although
// brokers and partitions change in the meantime.
func testProducerDuringChanges(t *testing.T, cluster *realkafka.Cluster, address string) {
	const partitions, replicationFactor = 3, 3
	ctx := realtest.MinutesContext(t, 5)
	client := realtest.DialKafka(t, address)
	admin := kadm.NewClient(client)
	configs := map[string]*string{"min.insync.replicas": new("2")}
	for _, topic := range []string{"kept", "doomed"} {
		created, err := admin.CreateTopic(ctx, partitions, replicationFactor, configs, topic)
		if err != nil || created.Err != nil {
			t.Fatalf("CreateTopic(%s): %+v, %v", topic, created, err)
		}
	}

	// Write to "kept" from now on.
	writer := realtest.DialKafka(t, address, kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordDeliveryTimeout(2*time.Minute))
	stopProducing, acknowledged := realtest.KeepProducing(ctx, t, writer)

	// Restart each broker in turn, and elect the preferred leaders.
	for _, id := range cluster.IDs() {
		cluster.TermBroker(id)
		cluster.StartBroker(id)
		cluster.WaitBrokers(cluster.IDs()...)
		realtest.AwaitFullISRs(t, cluster, "kept")
	}
	election := kmsg.NewPtrElectLeadersRequest()
	election.TimeoutMillis = 30_000
	election.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: "kept", Partitions: []int32{0, 1, 2}}}
	elected, err := election.RequestWith(ctx, client)
	if err != nil || elected.ErrorCode != 0 {
		t.Errorf("preferred election: %+v, %v", elected, err)
	}

	// Reassign a partition.
	target := []int32{2, 3}
	var move kadm.AlterPartitionAssignmentsReq
	move.Assign("kept", 0, target)
	moved, err := admin.AlterPartitionAssignments(ctx, move)
	if err != nil || moved.Error() != nil {
		t.Errorf("reassignment: %+v, %v", moved, err)
	}
	waitForSnapshot(t, cluster, "the reassignment is done", func(s realkafka.Step) bool {
		return slices.Equal(s.Topics["kept"].Partitions["0"], target)
	})

	// Delete the other topic.
	deleted, err := admin.DeleteTopics(ctx, "doomed")
	if err != nil || deleted.Error() != nil {
		t.Errorf("deletion: %+v, %v", deleted, err)
	}
	waitForSnapshot(t, cluster, "the topic is gone", func(s realkafka.Step) bool {
		_, exists := s.Topics["doomed"]
		return !exists
	})

	stopProducing()
	consumer := realtest.DialKafka(t, address, kgo.ConsumeTopics("kept"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	checkConsumedExactlyOnce(ctx, t, consumer, *acknowledged)
}

func checkConsumedExactlyOnce(ctx context.Context, t *testing.T, consumer *kgo.Client, acknowledged map[string]bool) {
	consumed := realtest.Consume(ctx, t, consumer, func(consumed map[string]int) bool {
		for value := range acknowledged {
			if consumed[value] == 0 {
				return false
			}
		}
		return true
	})

	for value, count := range consumed {
		if count != 1 {
			t.Errorf("%s was read %d times, want once", value, count)
		}
	}
	for value := range acknowledged {
		if consumed[value] == 0 {
			t.Errorf("%s was acknowledged and is lost", value)
		}
	}
	if len(acknowledged) < 1000 {
		t.Errorf("got %d acknowledged records, want at least 1000 for a meaningful test", len(acknowledged))
	}
	t.Logf("%d records acknowledged", len(acknowledged))
}

// testPauseTimesOut lets a second kstate take over, pauses it during a deletion, and then presses no
// key. The screen must count down from 20 s, and the deletion must then finish.
func testPauseTimesOut(t *testing.T, cluster *realkafka.Cluster) {
	cluster.CreateTopic("held", [][]int32{{1, 2}, {2, 3}}, nil)
	op := newOperator(t, cluster)
	op.startKstate(120, 40, "--take-over", "--id", "1001", "--journal", filepath.Join(t.TempDir(), "held.journal"),
		"--override", "auto.leader.rebalance.enable=false", "--override", "zookeeper.session.timeout.ms=6000")
	op.waitFor("CONTROL", "kstate epoch", "RUNNING")
	op.waitUntilIdle()
	op.pause()
	op.markForDeletion("held")

	// Step through what may remain of the takeover, and then into the deletion.
	lastStepped := ""
	op.Await(time.Minute, "the deletion event", func(screen string) bool {
		if strings.Contains(screen, "next: Handle event: the deletion requests changed") {
			return true
		}
		if strings.Contains(screen, "next: ") && screen != lastStepped {
			lastStepped = screen
			op.Keys(keyStep)
		}
		return false
	})
	op.press(keyStep)

	countdown := regexp.MustCompile(`resuming in (20|1?[0-9]) s`)
	op.Await(clitest.Timeout, "the countdown", countdown.MatchString)
	pausedAt := time.Now()
	checkTopicExists(t, cluster, "held")

	waitForTopicRemoval(t, cluster, "held")
	if paused := time.Since(pausedAt); paused < 15*time.Second {
		t.Errorf("the deletion finished after %v, want about 20 s", paused)
	}
	op.waitFor("RUNNING", "without a command")
}

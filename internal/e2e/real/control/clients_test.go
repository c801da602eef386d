//go:build real

package control_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

var listening = regexp.MustCompile(`listening on PLAINTEXT://(\S+)`)

// address is where clients connect to it.
func address(r *realtest.Control) string {
	r.T.Helper()
	r.Says(time.Minute, "is the controller")
	return listening.FindStringSubmatch(r.Errs.String())[1]
}

// Clients use a cluster whose controller is kstate, and at first know only kstate's
// address. They use topics, consumer groups in Go and Java, Kafka's tools, and a producer
// that must not lose acknowledged records while brokers change.
func TestRealControlClients(t *testing.T) {
	jars := realkafka.Require(t, realkafka.Versions[0])
	c := realkafka.StartCluster(t, jars, realkafka.Options{Hold: true, BrokerConf: map[string]string{
		"offsets.topic.replication.factor": "3", "offsets.topic.num.partitions": "8", "group.initial.rebalance.delay.ms": "0"}})
	r := realtest.TakeControl(t, c)
	address := address(r)
	c.StartAll()
	t.Run("groups", func(t *testing.T) { consumerGroups(t, c, jars, address) })
	t.Run("producer", func(t *testing.T) { producesThroughChange(t, c, address) })
	t.Run("tools", func(t *testing.T) { tools(t, c, jars, address) })
	noneOnController(t, c)
	t.Run("held", func(t *testing.T) { heldInDeletion(t, c) })
}

// noneOnController checks that every partition has a leader, and that none is on kstate.
func noneOnController(t *testing.T, c *realkafka.Cluster) {
	t.Helper()
	s, err := realkafka.Snapshot(c.Conn, c.Chroot)
	if err != nil {
		t.Fatal(err)
	}
	for topic, a := range s.Topics {
		for p, replicas := range a.Partitions {
			if slices.Contains(replicas, controllerID) {
				t.Errorf("%s-%s is on %v", topic, p, replicas)
			}
			if st, ok := s.Partitions[topic+"-"+p]; !ok || st.Leader < 1 {
				t.Errorf("%s-%s has no leader: %+v", topic, p, st)
			}
		}
	}
}

func consumerGroups(t *testing.T, c *realkafka.Cluster, jars *realkafka.Jars, address string) {
	const records = 300
	ctx := realtest.Minutes(t, 2)
	producer := realtest.DialKafka(t, address)
	if made, err := kadm.NewClient(producer).CreateTopic(ctx, 3, 3, nil, "data"); err != nil || made.Err != nil {
		t.Fatalf("created %+v, %v", made, err)
	}
	for i := range records {
		producer.Produce(ctx, &kgo.Record{Topic: "data", Value: fmt.Appendf(nil, "record-%d", i)}, func(_ *kgo.Record, err error) {
			if err != nil {
				t.Error(err)
			}
		})
	}
	if err := producer.Flush(ctx); err != nil {
		t.Fatal(err)
	}
	consumer := realtest.DialKafka(t, address, kgo.ConsumerGroup("go"), kgo.ConsumeTopics("data"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	if seen := realtest.Consume(ctx, t, consumer, func(seen map[string]int) bool { return len(seen) == records }); len(seen) != records {
		t.Errorf("the group in Go read %d different records of %d", len(seen), records)
	}
	if err := consumer.CommitUncommittedOffsets(ctx); err != nil {
		t.Errorf("commit: %v", err)
	}
	out, err := jars.Tool(t, "", "org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", address, "--topic", "data", "--group", "java",
		"--from-beginning", "--max-messages", fmt.Sprint(records), "--timeout-ms", "60000")
	lines := strings.Fields(out)
	slices.Sort(lines)
	if err != nil || len(slices.Compact(lines)) != records {
		t.Errorf("the group in Java read %d records: %v", len(lines), err)
	}
	s, err := realkafka.Snapshot(c.Conn, c.Chroot)
	if err != nil || len(s.Topics["__consumer_offsets"].Partitions) != 8 {
		t.Errorf("__consumer_offsets: %+v, %v", s.Topics["__consumer_offsets"], err)
	}
	noneOnController(t, c)
}

// producesThroughChange checks that every acknowledged record can be read exactly once,
// although brokers and partitions change in the meantime.
func producesThroughChange(t *testing.T, c *realkafka.Cluster, address string) {
	ctx := realtest.Minutes(t, 5)
	admin := realtest.DialKafka(t, address)
	adm := kadm.NewClient(admin)
	for _, topic := range []string{"kept", "doomed"} {
		if made, err := adm.CreateTopic(ctx, 3, 3, map[string]*string{"min.insync.replicas": kadm.StringPtr("2")}, topic); err != nil || made.Err != nil {
			t.Fatalf("created %+v, %v", made, err)
		}
	}
	producer := realtest.DialKafka(t, address, kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordDeliveryTimeout(2*time.Minute))
	stop, acknowledged := realtest.KeepProducing(ctx, t, producer)
	for _, id := range c.IDs() {
		c.TermBroker(id)
		c.StartBroker(id)
		c.WaitBrokers(c.IDs()...)
		realtest.WholeISRs(t, c, "kept")
	}
	q := kmsg.NewPtrElectLeadersRequest()
	q.TimeoutMillis = 30_000
	q.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: "kept", Partitions: []int32{0, 1, 2}}}
	if a, err := q.RequestWith(ctx, admin); err != nil || a.ErrorCode != 0 {
		t.Errorf("preferred election: %+v, %v", a, err)
	}
	var move kadm.AlterPartitionAssignmentsReq
	move.Assign("kept", 0, []int32{2, 3})
	if a, err := adm.AlterPartitionAssignments(ctx, move); err != nil || a.Error() != nil {
		t.Errorf("reassignment: %+v, %v", a, err)
	}
	wait.For(t, "the reassignment is done", func() bool {
		s, err := realkafka.Snapshot(c.Conn, c.Chroot)
		return err == nil && slices.Equal(s.Topics["kept"].Partitions["0"], []int32{2, 3})
	})
	if a, err := adm.DeleteTopics(ctx, "doomed"); err != nil || a.Error() != nil {
		t.Errorf("deletion: %+v, %v", a, err)
	}
	wait.For(t, "the topic is gone", func() bool {
		s, err := realkafka.Snapshot(c.Conn, c.Chroot)
		_, there := s.Topics["doomed"]
		return err == nil && !there
	})
	stop()
	consumer := realtest.DialKafka(t, address, kgo.ConsumeTopics("kept"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	seen := realtest.Consume(ctx, t, consumer, func(seen map[string]int) bool {
		for value := range *acknowledged {
			if seen[value] == 0 {
				return false
			}
		}
		return true
	})
	for value, n := range seen {
		if n != 1 {
			t.Errorf("%s was read %d times", value, n)
		}
	}
	for value := range *acknowledged {
		if seen[value] == 0 {
			t.Errorf("%s was acknowledged and is lost", value)
		}
	}
	if len(*acknowledged) < 1000 {
		t.Errorf("only %d records were acknowledged", len(*acknowledged))
	}
	t.Logf("%d records acknowledged", len(*acknowledged))
}

// tools uses Kafka's own tools with the controller.
func tools(t *testing.T, c *realkafka.Cluster, jars *realkafka.Jars, address string) {
	run := func(main string, args ...string) string {
		t.Helper()
		out, err := jars.Tool(t, "", "org.apache.kafka.tools."+main, append([]string{"--bootstrap-server", address}, args...)...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	has := func(out string, want ...string) {
		t.Helper()
		for _, w := range want {
			if !strings.Contains(out, w) {
				t.Errorf("%q is not in\n%s", w, out)
			}
		}
	}
	has(run("TopicCommand", "--create", "--topic", "tooled", "--partitions", "2", "--replication-factor", "2", "--config", "retention.ms=100000"), "Created topic tooled")
	has(run("TopicCommand", "--alter", "--topic", "tooled", "--partitions", "4"))
	has(run("TopicCommand", "--describe", "--topic", "tooled"), "PartitionCount: 4", "ReplicationFactor: 2", "retention.ms=100000", "Partition: 3")
	configure := func(args ...string) string {
		t.Helper()
		out, err := jars.Tool(t, "", "kafka.admin.ConfigCommand", append([]string{"--bootstrap-server", address}, args...)...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	has(configure("--alter", "--entity-type", "topics", "--entity-name", "tooled", "--add-config", "retention.ms=200000,cleanup.policy=compact"), "Completed updating config for topic tooled")
	has(configure("--alter", "--entity-type", "users", "--entity-name", "tool user", "--add-config", "SCRAM-SHA-256=[iterations=8192,password=hush]"), "Completed updating config for user tool user")
	has(configure("--alter", "--entity-type", "clients", "--entity-name", "tool client", "--add-config", "producer_byte_rate=1024"), "Completed updating config for client tool client")
	has(configure("--describe", "--entity-type", "users", "--entity-name", "tool user"), "SCRAM-SHA-256", "iterations=8192")
	has(configure("--alter", "--entity-type", "brokers", "--entity-default", "--add-config", "message.max.bytes=2000000"), "Completed updating default config for brokers")
	wait.For(t, "the setting of all brokers, at a broker", func() bool {
		return strings.Contains(configure("--describe", "--entity-type", "brokers", "--entity-default"), "message.max.bytes=2000000")
	})
	wait.For(t, "the setting, at a broker", func() bool {
		return strings.Contains(configure("--describe", "--entity-type", "topics", "--entity-name", "tooled"), "retention.ms=200000")
	})
	has(run("LeaderElectionCommand", "--election-type", "preferred", "--all-topic-partitions"))
	before, err := realkafka.Snapshot(c.Conn, c.Chroot)
	if err != nil {
		t.Fatal(err)
	}
	target := []int32{1, 2, 3}
	plan := reassignment(t, map[string][]int32{"0": target})
	has(run("reassign.ReassignPartitionsCommand", "--execute", "--reassignment-json-file", plan), "Successfully started partition reassignment for tooled-0")
	wait.For(t, "the reassignment is done", func() bool {
		s, err := realkafka.Snapshot(c.Conn, c.Chroot)
		return err == nil && slices.Equal(s.Topics["tooled"].Partitions["0"], target) && len(s.Topics["tooled"].Adding) == 0
	})
	has(run("reassign.ReassignPartitionsCommand", "--verify", "--reassignment-json-file", plan), "Reassignment of partition tooled-0 is completed")
	// Cancel a move that a throttle makes slow.
	old := before.Topics["tooled"].Partitions["1"]
	realtest.ProduceMegabytes(t, c, "tooled", 1, 10)
	move := reassignment(t, map[string][]int32{"1": {old[0], 6 - old[0] - old[1]}})
	has(run("reassign.ReassignPartitionsCommand", "--execute", "--throttle", "1", "--reassignment-json-file", move), "Successfully started partition reassignment for tooled-1")
	has(run("reassign.ReassignPartitionsCommand", "--list"), "Current partition reassignments", "tooled-1")
	has(run("reassign.ReassignPartitionsCommand", "--cancel", "--preserve-throttles", "--reassignment-json-file", move), "Successfully cancelled")
	wait.For(t, "the reassignment is taken back", func() bool {
		s, err := realkafka.Snapshot(c.Conn, c.Chroot)
		return err == nil && slices.Equal(s.Topics["tooled"].Partitions["1"], old) && len(s.Topics["tooled"].Adding) == 0
	})
	has(run("TopicCommand", "--delete", "--topic", "tooled"))
	wait.For(t, "the topic is gone", func() bool {
		_, _, err := c.Conn.Get(c.Chroot + model.TopicPath("tooled"))
		return err != nil
	})
	if out := run("TopicCommand", "--list"); strings.Contains(out, "tooled") {
		t.Errorf("it is still listed:\n%s", out)
	}
}

// reassignment writes a file with moves for partitions of the topic tooled.
func reassignment(t *testing.T, partitions map[string][]int32) string {
	t.Helper()
	var list []map[string]any
	for p, replicas := range partitions {
		list = append(list, map[string]any{"topic": "tooled", "partition": json.Number(p), "replicas": replicas})
	}
	data, err := json.Marshal(map[string]any{"version": 1, "partitions": list})
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(t.TempDir(), "plan.json")
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

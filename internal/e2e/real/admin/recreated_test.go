//go:build real

package admin_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
	"kstate/model/frame"
)

// A topic that is deleted under a running consumer is auto-created again. The deletion's plan must
// warn of that. Afterwards, the observer and "kstate why" must show the old and the new topic id.
func TestRealDeletedTopicIsRecreatedByConsumer(t *testing.T) {
	for _, version := range []string{"3.9.2", "2.8.2"} { // they differ in the form of OffsetFetch
		t.Run(version, func(t *testing.T) { testRecreatedTopic(t, version) })
	}
}

func testRecreatedTopic(t *testing.T, version string) {
	const sessionTimeout = 30 * time.Second
	cluster := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{
		Brokers: 1,
		BrokerConf: map[string]string{
			"auto.create.topics.enable":        "true",
			"offsets.topic.num.partitions":     "1",
			"offsets.topic.replication.factor": "1",
			"group.initial.rebalance.delay.ms": "0",
		},
	})
	cluster.CreateTopic("orders", [][]int32{{1}}, nil)
	cluster.CreateTopic("unread", [][]int32{{1}}, nil)
	startConsumerGroups(t, cluster, "orders")
	watcher := realtest.Watch(t, cluster.Connect(), sessionTimeout)
	watcher.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
	oldID := topicID(watcher.Frame().View, "orders")

	// The plans say who reads each topic.
	kstate := clitest.NewChanger(t, cluster.Connect())
	dryRun := kstate.RunWithInput("", "topics delete --topic unread --ask-brokers --dry-run")
	dryRun.Check(t, clitest.ExitOK, "no consumer group is reading the topic", "")

	deletion := kstate.RunWithInput("", "topics delete --topic orders --ask-brokers --yes")
	deletion.Check(t, clitest.ExitOK, "auto.create.topics.enable is true (from the brokers)", "")
	deletion.Check(t, clitest.ExitOK, "still reading the topic: billing\n", "")
	deletion.Check(t, clitest.ExitOK, "but no subscribed members: archive.", "")

	// The topic comes back with a new id.
	watcher.Await(clitest.Timeout, "it was recreated", func(f *frame.Frame) bool {
		id := topicID(f.View, "orders")
		return !id.IsZero() && id != oldID
	})
	newID := topicID(watcher.Frame().View, "orders")

	want := "its id was " + oldID.String() + ", and is now " + newID.String()
	watcher.Await(clitest.Timeout, "a notice has both ids", func(*frame.Frame) bool {
		return strings.Contains(watcher.Notices(), want)
	})
	why := clitest.Kstate(t, "why", "topic", "orders", "--zookeeper-data", cluster.ZooKeeper.DataDir)
	if !strings.Contains(why.Out, want) {
		t.Errorf("why topic orders: want %q in the output, got:\n%s%s", want, why.Out, why.Err)
	}
}

// topicID returns the id of a topic, or zero if the view doesn't have the topic.
func topicID(view *model.View, topic string) model.Uuid {
	if view == nil || !view.KnowsTopic(topic) {
		return model.Uuid{}
	}
	return view.Topic(topic).ID
}

// startConsumerGroups gives a topic two groups. "billing" keeps polling until the test ends, and may
// auto-create topics, as Java's consumer does. "archive" has only a committed offset.
func startConsumerGroups(t *testing.T, cluster *realkafka.Cluster, topic string) {
	ctx, cancel := context.WithCancel(realtest.MinutesContext(t, 5))
	consumer := realtest.DialKafka(t, cluster.Bootstrap(),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics(topic),
		kgo.AllowAutoTopicCreation(),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.MetadataMaxAge(time.Second))

	// Once the consumer has read a record, it has joined its group.
	if err := consumer.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte("one")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	realtest.Consume(ctx, t, consumer, func(consumed map[string]int) bool { return len(consumed) > 0 })

	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: topic, Partition: 0, At: 1, LeaderEpoch: -1})
	if err := kadm.NewClient(consumer).CommitAllOffsets(ctx, "archive", offsets); err != nil {
		t.Fatal(err)
	}

	var polling sync.WaitGroup
	polling.Go(func() {
		for ctx.Err() == nil {
			consumer.PollFetches(ctx)
		}
	})
	t.Cleanup(func() {
		cancel()
		polling.Wait()
	})
}

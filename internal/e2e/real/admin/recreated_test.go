//go:build real

package admin_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

// TestRealATopicComesBack deletes a topic under a running consumer. The plan must name the danger
// before, and the screen and kstate why the old and the new id afterwards.
func TestRealATopicComesBack(t *testing.T) {
	for _, version := range []string{"3.9.2", "2.8.2"} { // they differ in the form of OffsetFetch
		t.Run(version, func(t *testing.T) {
			c := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{Brokers: 1, BrokerConf: map[string]string{
				"auto.create.topics.enable": "true", "offsets.topic.num.partitions": "1", "offsets.topic.replication.factor": "1", "group.initial.rebalance.delay.ms": "0"}})
			c.CreateTopic("orders", [][]int32{{1}}, nil)
			c.CreateTopic("unread", [][]int32{{1}}, nil)
			keepReading(t, c, "orders")
			w := realtest.Watch(t, c.Connect(), 30*time.Second)
			idOf := func(f *model.Frame) (id model.Uuid) {
				if f.View != nil && f.View.KnowsTopic("orders") {
					id = f.View.Topic("orders").ID
				}
				return id
			}
			w.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
			old := idOf(new(w.Frame()))

			changer := clitest.NewChanger(t, c.Connect())
			changer.With("", "topics delete --topic unread --ask-brokers --dry-run").Check(t, clitest.ExitOK, "no consumer group is reading the topic", "")
			plan := changer.With("", "topics delete --topic orders --ask-brokers --yes")
			for _, words := range []string{"auto.create.topics.enable is true (from the brokers)", "still reading the topic: billing\n", "but no subscribed members: archive."} {
				plan.Check(t, clitest.ExitOK, words, "")
			}

			w.Await(clitest.Timeout, "it was recreated", func(f *model.Frame) bool { return idOf(f) != old && !idOf(f).IsZero() })
			ids := "its id was " + old.String() + ", and is now " + idOf(new(w.Frame())).String()
			w.Await(clitest.Timeout, "a notice has both ids", func(*model.Frame) bool { return clitest.Holding(ids)(w.Said()) })
			if why := clitest.Kstate(t, "why", "topic", "orders", "--zookeeper-data", c.ZooKeeper.DataDir); !clitest.Holding(ids)(why.Out) {
				t.Errorf("why lacks %q:\n%s%s", ids, why.Out, why.Err)
			}
		})
	}
}

// keepReading runs a consumer of the group billing, which may create topics as Java's does. The group
// archive only has an offset.
func keepReading(t *testing.T, c *realkafka.Cluster, topic string) {
	ctx, cancel := context.WithCancel(realtest.Minutes(t, 5))
	consumer := realtest.DialKafka(t, c.Bootstrap(), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics(topic), kgo.AllowAutoTopicCreation(),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.MetadataMaxAge(time.Second))
	if err := consumer.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte("one")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	realtest.Consume(ctx, t, consumer, func(seen map[string]int) bool { return len(seen) > 0 })
	var offsets kadm.Offsets
	offsets.AddOffset(topic, 0, 1, -1)
	if err := kadm.NewClient(consumer).CommitAllOffsets(ctx, "archive", offsets); err != nil {
		t.Fatal(err)
	}
	var polling sync.WaitGroup
	polling.Go(func() {
		for ctx.Err() == nil {
			consumer.PollFetches(ctx)
		}
	})
	t.Cleanup(func() { cancel(); polling.Wait() })
}

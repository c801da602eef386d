//go:build real

package incidents_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// A productionCluster is a cluster whose brokers log what they would log in production. It has three
// brokers with SASL and ACLs, a ZooKeeper ensemble, and a producer and a consumer group that keep
// using the topic "orders".
type productionCluster struct {
	*realkafka.Cluster
	t        *testing.T
	operator *realtest.Operator // starts the producer and reads the ISR

	producer *realtest.Writer
	consumed atomic.Int64 // records read by the group
}

func startProductionCluster(t *testing.T, version string) *productionCluster {
	ensemble := realkafka.StartSecured(t, realkafka.Require(t, "3.9.2"), realkafka.Security{Servers: 3})
	cluster := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{
		Login:     true,
		ZooKeeper: strings.TrimSuffix(ensemble.Connect, "/kafka"),
		BrokerConf: map[string]string{
			"offsets.topic.replication.factor": "3",
			"offsets.topic.num.partitions":     "3",
			"group.initial.rebalance.delay.ms": "0",
		},
	})
	c := &productionCluster{Cluster: cluster, t: t, operator: &realtest.Operator{T: t, Cluster: cluster}}

	replicas := []int32{3, 2, 1}
	c.producer = c.operator.CreateTopicWithWriter("orders", nil, replicas...)
	c.startConsumer()
	c.waitForRecovery()
	return c
}

// startConsumer joins and leaves the group until the test ends, to keep its coordinator busy.
func (c *productionCluster) startConsumer() {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	c.t.Cleanup(func() {
		cancel()
		<-done
	})

	go func() {
		defer close(done)
		for ctx.Err() == nil {
			c.consumeOnce(ctx)
			time.Sleep(100 * time.Millisecond)
		}
	}()
}

// consumeOnce joins the group, polls once, commits and leaves.
func (c *productionCluster) consumeOnce(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()

	options := append(c.ClientOptions(),
		kgo.WithContext(ctx),
		kgo.ConsumerGroup("report"),
		kgo.ConsumeTopics("orders"),
		kgo.SessionTimeout(6*time.Second),
		kgo.RebalanceTimeout(6*time.Second),
		kgo.MetadataMinAge(200*time.Millisecond),
	)
	client, err := kgo.NewClient(options...)
	if err != nil {
		c.t.Error(err)
		return
	}
	defer client.Close()

	fetches := client.PollFetches(ctx)
	c.consumed.Add(int64(fetches.NumRecords()))
	_ = client.CommitUncommittedOffsets(ctx) // the coordinator may be down
}

// waitForRecovery waits until all replicas of "orders" are in sync, and both clients make progress.
func (c *productionCluster) waitForRecovery() {
	c.t.Helper()
	c.WaitBrokers(1, 2, 3)
	c.operator.AwaitISR("orders", 1, 2, 3)
	c.producer.AwaitWrites()

	before := c.consumed.Load()
	wait.For(c.t, "the group to consume more records", func() bool { return c.consumed.Load() > before })
}

// waitForDeregistration waits until a broker's ZooKeeper session has ended.
func (c *productionCluster) waitForDeregistration(id int32) {
	c.t.Helper()
	path := fmt.Sprint(c.Chroot, "/brokers/ids/", id)
	wait.For(c.t, path+" to disappear", func() bool {
		exists, _, err := c.Conn.Exists(path)
		return err == nil && !exists
	})
}

//go:build real

package control_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// produceUntilStopped writes with a client's default retries. Every write must succeed.
func produceUntilStopped(t *testing.T, c *realkafka.Cluster, topic string) (stop func()) {
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(c.Bootstrap(), ",")...), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	write := func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute) // Java's delivery.timeout.ms
		defer cancel()
		if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr(); err != nil {
			t.Errorf("a write to %s: %v", topic, err)
		}
	}
	write()
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			write()
		}
	})
	stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		client.Close()
	})
	t.Cleanup(stop)
	return stop
}

// stateInZooKeeper has no leader if the partition has no state.
func stateInZooKeeper(t *testing.T, c *realkafka.Cluster, tp model.TopicPartition) partitionZnode {
	data, _, err := c.Conn.Get(c.Chroot + model.TopicPartitionStatePath(tp))
	if err != nil {
		return partitionZnode{Leader: model.NoLeader}
	}
	return clitest.JSONValues[partitionZnode](t, string(data))[0]
}

type partitionZnode struct {
	Leader int32
	Epoch  int32 `json:"leader_epoch"`
	ISR    []int32
}

package rules

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// newLargeCluster returns a cluster whose topics have 100 partitions each, with 3 replicas spread over
// brokers 0 to 5. Broker 5 is down, and all topics are queued for deletion.
func newLargeCluster(topics int) *state.Cluster {
	const brokers = 6
	cluster := newCluster()
	for id := range int32(brokers - 1) {
		cluster.Apply(ephemeralZnode(znode.BrokerIDPath(id), `{"version":1,"host":"h","port":1}`))
	}

	for i := range topics {
		name := fmt.Sprintf("topic-%04d", i)
		topic := znode.TopicAssignment{Version: 3}
		for n := range int32(100) {
			replicas := []int32{n % brokers, (n + 1) % brokers, (n + 2) % brokers}
			topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
				Partition:         n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})

			leadership := model.LeaderAndIsr{Leader: replicas[0], ISR: replicas}
			cluster.Apply(model.Znode{
				Path: znode.TopicPartitionStatePath(model.TP(name, n)),
				Data: znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: leadership}),
			})
		}
		cluster.Apply(model.Znode{Path: znode.TopicPath(name), Data: znode.EncodeTopic(topic)})
		cluster.Apply(model.Znode{Path: znode.DeleteTopicPath(name)})
	}
	return cluster
}

// BenchmarkExplain measures one explanation in a cluster of 100,000 partitions.
func BenchmarkExplain(b *testing.B) {
	checker := OfCluster(newLargeCluster(1000))

	subjects := []model.Subject{
		{Kind: model.TopicSubject, Topic: "topic-0007"},
		{Kind: model.PartitionSubject, Topic: "topic-0007", Partition: 5},
		{Kind: model.BrokerSubject, Broker: 5}, // down
		{Kind: model.BrokerSubject, Broker: 1}, // live
		{Kind: model.LeadershipSubject},
		{Kind: model.ControllerSubject},
	}
	for _, subject := range subjects {
		b.Run(subject.Kind.String()+subject.Name(), func(b *testing.B) {
			for b.Loop() {
				if _, err := checker.Explain(subject); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

//go:build unix

package cli

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file builds a large cluster with dead brokers, for benchmarks.

const degradedBrokers = 30

// degradedCluster returns the znodes of a cluster without /controller. Brokers 1 to 3 are down, and
// the leaders and ISRs already reflect that.
func degradedCluster(b *testing.B, topics, partitions int) []server.Znode {
	dead := []int32{1, 2, 3}
	znodes := clitest.ClusterZnodes(degradedBrokers, topics, partitions, placeLikeKafka)
	for _, id := range dead {
		znodes = withoutBroker(znodes, id)
	}
	removeFromISRs(znodes, dead)
	return withIDsAndConfigs(b, znodes)
}

// placeLikeKafka assigns three replicas, of which the first leads. The leaders go round the brokers. After
// each round, the followers move one broker further from their leader: first 1,2,3, and later 1,3,4.
func placeLikeKafka(topic, partition int) (replicas []int32, leader int32) {
	brokerAt := func(position int) int32 { return int32(position%degradedBrokers) + 1 }

	position := topic + partition
	completedRounds := topic/degradedBrokers + partition/degradedBrokers
	gap := completedRounds % (degradedBrokers - 2) // with a larger gap, a follower would wrap around to the leader

	leader = brokerAt(position)
	return []int32{leader, brokerAt(position + gap + 1), brokerAt(position + gap + 2)}, leader
}

// removeFromISRs takes dead brokers out of every ISR, and makes the first remaining member the leader.
// A partition with no live member goes offline.
func removeFromISRs(znodes []server.Znode, dead []int32) {
	for i := range znodes {
		z := &znodes[i]
		if znode.ParsePath(z.Path).Kind != znode.PartitionStateKind {
			continue
		}

		partition, _, _ := znode.DecodePartitionState(z.Path, z.Data)
		if live := model.Without(partition.ISR, dead); len(live) > 0 {
			partition.Leader = live[0]
			partition.ISR = live
		} else {
			partition.Leader = model.NoLeader
			partition.ISR = partition.ISR[:1] // Kafka never empties an ISR
		}
		z.Data = znode.EncodePartitionState(partition)
	}
}

// degradedController returns the data of /controller for a degradedCluster. It names the last broker.
func degradedController() []byte { return controllerZnodeData(degradedBrokers) }

func controllerZnodeData(broker int32) []byte {
	const version, timestamp, noKRaftEpoch = 2, 1, -1
	return znode.EncodeController(version, broker, timestamp, noKRaftEpoch)
}

// serveDegraded serves a degradedCluster, and counts the znodes that clients request.
func serveDegraded(b *testing.B, topics, partitions int) (addr string, reads *atomic.Int64) {
	reads = new(atomic.Int64)
	store := server.NewStore(server.Options{Intercept: func(r server.Request) server.Verdict {
		reads.Add(int64(len(r.Paths)))
		return server.Verdict{}
	}})

	session, _ := store.CreateSession(time.Hour)
	controller := server.Znode{Path: znode.ControllerPath, Data: degradedController(), Owner: session}
	if err := store.Load(append(degradedCluster(b, topics, partitions), controller)); err != nil {
		b.Fatal(err)
	}
	return clitest.ServeStore(b, store), reads
}

// withIDsAndConfigs gives each topic an ID and a config znode, as Kafka has done since 2.8.
func withIDsAndConfigs(b *testing.B, znodes []server.Znode) []server.Znode {
	random := rand.NewChaCha8([32]byte{})
	configs := []server.Znode{{Path: znode.ConfigPath}, {Path: znode.ConfigTopicsPath}}
	for i := range znodes {
		z := &znodes[i]
		ref := znode.ParsePath(z.Path)
		if ref.Kind != znode.TopicKind {
			continue
		}

		topic, _, err := znode.DecodeTopic(z.Path, z.Data)
		if err != nil {
			b.Fatal(err)
		}
		topic.Version = 3
		_, _ = random.Read(topic.ID[:]) // it never fails
		z.Data = znode.EncodeTopic(topic)
		configs = append(configs, server.Znode{Path: znode.TopicConfigPath(ref.Topic), Data: znode.EncodeConfig(nil)})
	}
	return append(znodes, configs...)
}

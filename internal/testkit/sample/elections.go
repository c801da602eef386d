package sample

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// NeedsUncleanElectionFrame shows orders-0 offline. Its replica on broker 1 is up, but not in the ISR.
func NeedsUncleanElectionFrame() *frame.Frame {
	const deadBroker = 9
	tp := model.TP("orders", 0)
	c := Cluster()
	c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{deadBroker, 1}})
	c.PutLeadership(tp, Leadership(model.NoLeader, 1, deadBroker))
	c.PutPartitionState(tp, model.OfflinePartition)
	return FrameOf(c)
}

// ElectionFrame shows 706 partitions on 20 brokers. Brokers 4, 5 and 12 are down. Broker 11 is back and
// in sync, but leads only partitions that have no other live replica, so a preferred election helps.
func ElectionFrame() *frame.Frame {
	const brokers, returnedBroker = 20, 11
	down := []int32{4, 5, 12}
	topics := []struct {
		name                 string
		partitions, replicas int32
	}{
		{"events", 300, 3},
		{"logs", 200, 2},
		{"payments", 150, 3},
		{"scratch", 50, 1},
		{"tiny", 6, 2},
	}

	c := model.NewCluster()
	c.Epoch = 1
	for id := int32(1); id <= brokers; id++ {
		if !slices.Contains(down, id) {
			c.PutBroker(model.Broker{ID: id, Epoch: 20})
		}
	}

	for _, topic := range topics {
		assignment := spreadOverBrokers(brokers, topic.partitions, topic.replicas)
		AddTopic(c, topic.name, assignment...)
		for n, replicas := range assignment {
			putLeaderAfterOutage(c, model.TP(topic.name, int32(n)), replicas, down, returnedBroker)
		}
	}
	return FrameOf(c)
}

// spreadOverBrokers assigns replicas to brokers with IDs from 1, much as Kafka does. The first replicas go
// round the brokers, and the distance to the other replicas changes with each round.
func spreadOverBrokers(brokers, partitions, replicationFactor int32) [][]int32 {
	const maxDistance = 7
	assignment := make([][]int32, partitions)
	for partition := range partitions {
		round := partition / brokers
		distance := 1 + round%maxDistance
		for replica := range replicationFactor {
			brokerIndex := (partition + replica*distance) % brokers
			assignment[partition] = append(assignment[partition], brokerIndex+1)
		}
	}
	return assignment
}

// putLeaderAfterOutage sets a partition's leader and ISR. All replicas that aren't down are in sync. The
// first of them leads, but the returned broker does so only if there is no other.
func putLeaderAfterOutage(c *model.Cluster, tp model.TopicPartition, replicas, down []int32, returned int32) {
	const leaderEpoch = 1
	isr := model.Without(replicas, down)
	stayedUp := model.Without(isr, []int32{returned})
	switch {
	case len(stayedUp) > 0:
		c.PutLeadership(tp, Leadership(stayedUp[0], leaderEpoch, isr...))
	case len(isr) > 0:
		c.PutLeadership(tp, Leadership(returned, leaderEpoch, isr...))
	default:
		lastInSync := replicas[0] // Kafka never empties an ISR
		c.PutLeadership(tp, Leadership(model.NoLeader, leaderEpoch, lastInSync))
		c.PutPartitionState(tp, model.OfflinePartition)
	}
}

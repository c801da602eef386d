package clitest

import (
	"math/rand/v2"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// BusyLab is a simulated cluster on which every kind of change has something to do. Of its five
// brokers, 5 is down, and 4 is up but doesn't replicate. Its topics are:
//
//	t       three to five healthy partitions, all led by broker 1
//	dark    offline, because its last in-sync replica is on broker 5
//	doomed  marked for deletion, which waits for broker 5
//	moving  being reassigned to brokers 2 and 4, which waits for broker 4
//	skewed  not led by its preferred replica
type BusyLab struct {
	*labtest.Lab
	Changer *Changer
	Rand    *rand.Rand
	Topic   command.CreateTopic // topic t
}

// StartBusyLab starts a BusyLab. The seed determines the assignment of topic t, and initializes Rand.
func StartBusyLab(t *testing.T, seed uint64) *BusyLab {
	b := &BusyLab{Rand: rand.New(rand.NewPCG(seed, 0))}
	b.Topic = command.CreateTopic{Topic: "t", Assignment: [][]int32{{1, 2}}}
	for range 2 + b.Rand.IntN(3) {
		choices := [][]int32{{1, 2, 3}, {1, 3, 2}, {1, 3}}
		b.Topic.Assignment = append(b.Topic.Assignment, choices[b.Rand.IntN(len(choices))])
	}

	topics := []command.CreateTopic{
		b.Topic,
		{Topic: "dark", Assignment: [][]int32{{5, 4}}},
		{Topic: "doomed", Assignment: [][]int32{{5, 3}}},
		{Topic: "moving", Assignment: [][]int32{{1}}},
		{Topic: "skewed", Assignment: [][]int32{{2, 3}}},
	}
	partitions := 0
	for _, topic := range topics {
		partitions += len(topic.Assignment)
	}
	b.Lab = labtest.Start(t, lab.Options{Brokers: 5, Topics: topics})
	b.Changer = NewChanger(t, b.Cluster().Addr())
	b.Await("all partitions are online", func(f *frame.Frame) bool {
		return f.View.PartitionCounts[model.OnlinePartition] == partitions
	})

	// Broker 4 leaves the ISR of dark before broker 5 dies.
	b.KillAndExpire(4)
	b.KillAndExpire(5)
	b.RestartBroker(4)
	b.Do(command.SetBehavior{Broker: 4, Behavior: command.Lagging})

	b.Do(command.DeleteTopic{Topic: "doomed"})
	b.Changer.RunJSON(ExitOK, "reassign --topic skewed --partition 0 --replicas 3,2")
	moving := model.TP("moving", 0)
	b.Do(command.Reassign{TopicPartition: moving, Target: []int32{2, 4}})
	b.Await("broker 2 has caught up", func(f *frame.Frame) bool { return len(f.View.Partition(moving).ISR()) == 2 })
	return b
}

// Lagging is the behavior of a simulated broker that doesn't catch up with its leaders.
var Lagging = broker.Behavior{Mode: command.Lagging}

package whatif

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// clusterWithLoop returns a cluster whose topic t has the given number of partitions. Partition 0 is
// being reassigned to no replicas, and the topic is marked for deletion.
func clusterWithLoop(partitions int32) *state.Snapshot {
	snap := newCluster(1, 2)
	leadership := model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: 1, LeaderEpoch: 3, ISR: []int32{1}},
		ControllerEpoch: 1,
	}

	var topic znode.TopicAssignment
	for n := range partitions {
		assignment := model.ReplicaAssignment{Replicas: []int32{1}}
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})
		withZnode(snap, znode.TopicPartitionStatePath(model.TP("t", n)), string(znode.EncodePartitionState(leadership)))
	}
	topic.Partitions[0].Removing = []int32{1}

	withZnode(snap, znode.TopicPath("t"), string(znode.EncodeTopic(topic)))
	return withZnode(snap, znode.DeleteTopicPath("t"), "")
}

func TestEndlessWorkIsTheResultOfTheTrial(t *testing.T) {
	for _, partitions := range []int32{2, 200} {
		t.Run(fmt.Sprint(partitions, " partitions"), func(t *testing.T) {
			stepsBefore := StepsTaken()
			steps := []finding.Change{brokerDown(2), {Do: "delete", Path: znode.TopicPath("t")}}
			got, err := Failover(t.Context(), clusterWithLoop(partitions), steps)
			if err != nil {
				t.Fatal(err)
			}

			if !got.Starts || !got.NeverIdle {
				t.Fatalf("got Starts %v and NeverIdle %v, want both", got.Starts, got.NeverIdle)
			}
			if after := got.Steps[0]; !after.NeverIdle || len(after.LiveBrokers) != 1 {
				t.Errorf("got NeverIdle %v and brokers %v, want the broker's death handled during the loop",
					after.NeverIdle, after.LiveBrokers)
			}
			if got.Steps[1].NeverIdle {
				t.Error("the loop goes on without its topic")
			}
			if taken := StepsTaken() - stepsBefore; taken > baseSteps/10 {
				t.Errorf("it took %d steps to find the loop", taken)
			}
		})
	}
}

func TestManyEventsInOneRoundAreNoLoop(t *testing.T) {
	c := mustAdopt(t, smallCluster(ledBy(1), withISR(1, 2)))
	for range 10 * maxRounds {
		c.queueRequest("a client", &model.ElectLeaders{Partitions: []model.TopicPartition{t0}})
	}
	c.runController()

	if c.neverIdle || len(c.world.Replies) != 10*maxRounds {
		t.Errorf("got neverIdle %v after %d replies, want all requests answered", c.neverIdle, len(c.world.Replies))
	}
}

func TestLimitOfOneEventGrowsWithTheCluster(t *testing.T) {
	stepsAllowed := func(replicas int) (steps int) {
		view := &model.View{}
		view.ReplicaCounts[model.OnlineReplica] = replicas

		var limit runLimit
		step := &model.Log{}
		for !limit.isExceeded(step, 0, func() *model.View { return view }) {
			steps++
		}
		return steps
	}

	for _, replicas := range []int{0, 30_000} {
		if got, want := stepsAllowed(replicas), baseSteps+stepsPerItem*replicas; got != want {
			t.Errorf("%d replicas: got %d steps, want %d", replicas, got, want)
		}
	}
}

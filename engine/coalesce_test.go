package engine_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// The random actions use the first two topics of a cluster (see large_cluster_test.go), which has
// brokers 1 to 6.
const (
	coalescedTopics     = 2
	coalescedPartitions = 8 // in each topic
)

// Engine.CoalesceWrites skips intermediate znode writes during reassignments. This test applies the
// same random actions to two clusters, one of which coalesces. After each action they must have the
// same znode data and in-memory state, and must have sent the same requests.
func TestCoalescedWritesGiveTheSameResult(t *testing.T) {
	savedSteps := 0
	for seed := range uint64(rounds.Of(60, 1000)) {
		plain := newLargeCluster(t, coalescedPartitions)
		coalesced := newLargeCluster(t, coalescedPartitions)
		coalesced.engine.CoalesceWrites()

		for action := range uint64(12) {
			wantRequests := runRandomAction(plain, rand.New(rand.NewPCG(seed, action)))
			gotRequests := runRandomAction(coalesced, rand.New(rand.NewPCG(seed, action)))

			if got, want := coalescableZnodes(coalesced), coalescableZnodes(plain); !slices.Equal(got, want) {
				t.Fatalf("seed %d, action %d: got the znodes\n%s\nwant\n%s", seed, action, got, want)
			}
			if coalesced.engine.Digest() != plain.engine.Digest() {
				t.Fatalf("seed %d, action %d: the controllers' in-memory states differ", seed, action)
			}
			if !reflect.DeepEqual(gotRequests, wantRequests) {
				t.Fatalf("seed %d, action %d: got the requests\n%v\nwant\n%v", seed, action, gotRequests, wantRequests)
			}
		}
		savedSteps += plain.steps - coalesced.steps
	}

	if savedSteps <= 0 {
		t.Errorf("coalescing saved %d steps, want some", savedSteps)
	}
}

// coalescableZnodes returns the data of the znodes whose writes may be coalesced.
func coalescableZnodes(c *largeCluster) []string {
	paths := []string{znode.ReassignPartitionsPath, znode.TopicPath("topic-00000"), znode.TopicPath("topic-00001")}
	var contents []string
	for _, path := range paths {
		data, _, _ := c.store.Get(path)
		contents = append(contents, string(data))
	}
	return contents
}

// runRandomAction performs one action, runs the controller, and returns its requests to brokers. An
// action that is impossible does nothing.
func runRandomAction(c *largeCluster, r *rand.Rand) []world.Sent {
	actions := []func(*largeCluster, *rand.Rand){reassignByRequest, reassignByZnode, catchUpSomeReplicas, disruptCluster}
	action := actions[r.IntN(len(actions))]
	action(c, r)

	c.world.Sent = nil
	for range stepsUntilIdle(c.world, c.engine) {
		c.steps++
	}
	return c.world.Sent
}

// reassignByRequest starts some reassignments and cancels others.
func reassignByRequest(c *largeCluster, r *rand.Rand) {
	request := &model.AlterPartitionReassignments{}
	for _, tp := range randomPartitions(r) {
		request.Partitions = append(request.Partitions, model.ReassignmentTarget{
			TopicPartition: tp,
			Target:         randomTarget(c, r, tp),
			Cancel:         r.IntN(5) == 0,
		})
	}
	c.send(request)
}

func reassignByZnode(c *largeCluster, r *rand.Rand) {
	var request []znode.PartitionReassignment
	for _, tp := range randomPartitions(r) {
		request = append(request, znode.PartitionReassignment{TopicPartition: tp, Replicas: randomTarget(c, r, tp)})
	}
	data := znode.EncodeReassignPartitions(request)
	c.store.Apply(0, server.Create(znode.ReassignPartitionsPath, data, server.Persistent))
}

// catchUpSomeReplicas proposes a full ISR for some partitions, which lets their reassignments complete.
func catchUpSomeReplicas(c *largeCluster, r *rand.Rand) {
	view := c.engine.View()
	request := &model.AlterPartition{Version: 1, BrokerID: 1, BrokerEpoch: 1}
	for _, tp := range randomPartitions(r) {
		if current := view.Leadership(tp); current != nil {
			request.Partitions = append(request.Partitions, model.AlterPartitionEntry{
				TopicPartition: tp,
				ISR:            view.Assignment(tp).Replicas,
				LeaderEpoch:    current.LeaderEpoch,
				PartitionEpoch: current.PartitionEpoch,
			})
		}
	}
	c.send(request)
}

// disruptCluster deletes a state znode, kills a broker other than 1, or marks a topic for deletion.
func disruptCluster(c *largeCluster, r *rand.Rand) {
	tp := randomPartitions(r)[0]
	broker := 2 + r.Int32N(5)
	disruptions := []server.Op{
		server.Delete(znode.TopicPartitionStatePath(tp), server.AnyVersion),
		server.Delete(znode.BrokerIDPath(broker), server.AnyVersion),
		server.Create(znode.DeleteTopicPath(tp.Topic), nil, server.Persistent),
	}
	c.store.Apply(0, disruptions[r.IntN(len(disruptions))])
}

// randomPartitions returns at least one partition of each topic.
func randomPartitions(r *rand.Rand) []model.TopicPartition {
	var tps []model.TopicPartition
	for topic := range coalescedTopics {
		shuffled := r.Perm(coalescedPartitions)
		count := 1 + r.IntN(coalescedPartitions)
		for _, number := range shuffled[:count] {
			tps = append(tps, model.TP(fmt.Sprintf("topic-%05d", topic), int32(number)))
		}
	}
	return tps
}

// randomTarget returns up to three target replicas for tp. Half the time they come from its current
// replicas, so that the reassignment can complete at once.
func randomTarget(c *largeCluster, r *rand.Rand, tp model.TopicPartition) []int32 {
	brokers := c.engine.View().Assignment(tp).Replicas
	if len(brokers) == 0 || r.IntN(2) == 0 {
		brokers = []int32{1, 2, 3, 4, 5, 6}
	}

	shuffled := r.Perm(len(brokers))
	count := min(len(brokers), 2+r.IntN(2))
	var target []int32
	for _, i := range shuffled[:count] {
		target = append(target, brokers[i])
	}
	return target
}

package engine_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Engine.CoalesceWrites skips intermediate writes during reassignments. This test applies the same random
// actions to two clusters (see large_cluster_test.go), one of which coalesces, and compares them after each.

const coalescedTopics, coalescedPartitions = 2, 8

func randomPartitions(r *rand.Rand) (list []model.TopicPartition) {
	for topic := range coalescedTopics {
		for _, n := range r.Perm(coalescedPartitions)[:1+r.IntN(coalescedPartitions)] {
			list = append(list, model.TP(fmt.Sprintf("topic-%05d", topic), int32(n)))
		}
	}
	return list
}

// randomTarget returns target replicas for tp. Half the time they come from its current replicas, so that the
// reassignment can complete at once.
func (w *largeCluster) randomTarget(r *rand.Rand, tp model.TopicPartition) (target []int32) {
	from := w.engine.View().Assignment(tp).Replicas
	if len(from) == 0 || r.IntN(2) == 0 {
		from = []int32{1, 2, 3, 4, 5, 6}
	}

	for _, i := range r.Perm(len(from))[:min(len(from), 2+r.IntN(2))] {
		target = append(target, from[i])
	}
	return target
}

// randomReassignmentActions start reassignments by request or by znode, let replicas catch up, or break
// something. An action that is impossible does nothing.
var randomReassignmentActions = []func(w *largeCluster, r *rand.Rand){
	func(w *largeCluster, r *rand.Rand) {
		request := &model.AlterPartitionReassignments{}
		for _, tp := range randomPartitions(r) {
			request.Partitions = append(request.Partitions, model.ReassignmentTarget{
				TopicPartition: tp,
				Target:         w.randomTarget(r, tp),
				Cancel:         r.IntN(5) == 0,
			})
		}
		w.send(request)
	},
	func(w *largeCluster, r *rand.Rand) {
		var moves []model.PartitionReassignment
		for _, tp := range randomPartitions(r) {
			moves = append(moves, model.PartitionReassignment{TopicPartition: tp, Replicas: w.randomTarget(r, tp)})
		}
		w.store.Apply(0, server.Create(model.ReassignPartitionsPath, model.EncodeReassignPartitions(moves), server.Persistent))
	},
	func(w *largeCluster, r *rand.Rand) { // the new replicas catch up
		v := w.engine.View()
		request := &model.AlterPartition{Version: 1, BrokerID: 1, BrokerEpoch: 1}
		for _, tp := range randomPartitions(r) {
			if l := v.Leadership(tp); l != nil {
				request.Partitions = append(request.Partitions, model.AlterPartitionEntry{TopicPartition: tp, ISR: v.Assignment(tp).Replicas,
					LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch})
			}
		}
		w.send(request)
	},
	func(w *largeCluster, r *rand.Rand) {
		tp := randomPartitions(r)[0]
		faults := []server.Op{
			server.Delete(model.TopicPartitionStatePath(tp), server.AnyVersion),
			server.Delete(model.BrokerIDPath(2+r.Int32N(5)), server.AnyVersion),
			server.Create(model.DeleteTopicPath(tp.Topic), nil, server.Persistent),
		}
		w.store.Apply(0, faults[r.IntN(len(faults))])
	},
}

// reassignedZnodes has the data of those whose writes may be coalesced.
func (w *largeCluster) reassignedZnodes() (list []string) {
	for _, path := range []string{model.ReassignPartitionsPath, model.TopicPath("topic-00000"), model.TopicPath("topic-00001")} {
		data, _, _ := w.store.Get(path)
		list = append(list, string(data))
	}
	return list
}

func TestCoalescedWritesGiveTheSameResult(t *testing.T) {
	saved := 0
	for seed := range uint64(rounds.Of(60, 1000)) {
		plain, coalesced := newLargeCluster(t, coalescedPartitions), newLargeCluster(t, coalescedPartitions)
		coalesced.engine.CoalesceWrites()
		for step := range uint64(12) {
			// Both clusters get the same action, from equally seeded generators.
			for _, w := range []*largeCluster{plain, coalesced} {
				r := rand.New(rand.NewPCG(seed, step))
				randomReassignmentActions[r.IntN(len(randomReassignmentActions))](w, r)
				w.world.Sent = nil
				for s, _ := w.world.TakeStep(w.engine); s != nil; s, _ = w.world.TakeStep(w.engine) {
					w.steps++
				}
			}
			if want, got := plain.reassignedZnodes(), coalesced.reassignedZnodes(); !reflect.DeepEqual(want, got) {
				t.Fatalf("seed %d, step %d: the znodes are\n%s\nwant\n%s", seed, step, got, want)
			}

			if plain.engine.Digest() != coalesced.engine.Digest() {
				t.Fatalf("seed %d, step %d: the controllers' memories differ", seed, step)
			}
			if !reflect.DeepEqual(plain.world.Sent, coalesced.world.Sent) {
				t.Fatalf("seed %d, step %d: the requests to brokers differ", seed, step)
			}
		}
		saved += plain.steps - coalesced.steps
	}
	if saved <= 0 {
		t.Errorf("coalescing saved %d steps, want some", saved)
	}
}

package engine

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
)

// These tests try every pair of states in both state machines, on a fixture (see fixture_test.go). A
// transition that Kafka allows must happen. Any other must be refused once, and have no effect.

func TestPartitionTransitionsMatchKafka(t *testing.T) {
	legalTargets := map[model.PartitionState][]model.PartitionState{
		model.NonExistentPartition: {model.NewPartition},
		model.NewPartition:         {model.OnlinePartition, model.OfflinePartition},
		model.OnlinePartition:      {model.OnlinePartition, model.OfflinePartition},
		model.OfflinePartition:     {model.OnlinePartition, model.OfflinePartition, model.NonExistentPartition},
	}
	for from, legal := range legalTargets {
		for to := range legalTargets {
			t.Run(fmt.Sprintf("%s to %s", from, to), func(t *testing.T) {
				hasLeader := from != model.NonExistentPartition && from != model.NewPartition
				f := newTransitionFixture(t, hasLeader)
				f.ctx.PutPartitionState(t0, from)

				f.movePartitions(to, model.OfflineStrategy, t0)

				if slices.Contains(legal, to) {
					wantEqual(t, "state", f.ctx.PartitionState(t0), to)
					wantEqual(t, "refusals as illegal", countIllegalTransitions(f), 0)
				} else {
					wantEqual(t, "state", f.ctx.PartitionState(t0), from)
					wantRefusedWithoutEffect(f)
				}
			})
		}
	}
}

func TestReplicaTransitionsMatchKafka(t *testing.T) {
	legalTargets := map[model.ReplicaState][]model.ReplicaState{
		model.NonExistentReplica: {model.NewReplica},
		model.NewReplica:         {model.OnlineReplica, model.OfflineReplica},
		model.OnlineReplica:      {model.OnlineReplica, model.OfflineReplica},
		model.OfflineReplica: {
			model.OnlineReplica, model.OfflineReplica, model.ReplicaDeletionStarted, model.ReplicaDeletionIneligible,
		},
		model.ReplicaDeletionStarted:    {model.ReplicaDeletionSuccessful, model.ReplicaDeletionIneligible},
		model.ReplicaDeletionSuccessful: {model.NonExistentReplica},
		model.ReplicaDeletionIneligible: {model.OnlineReplica, model.OfflineReplica},
	}
	follower := replicaOn(2, t0)
	for from, legal := range legalTargets {
		for to := range legalTargets {
			t.Run(fmt.Sprintf("%s to %s", from, to), func(t *testing.T) {
				hasLeader := from != model.NonExistentReplica && from != model.NewReplica
				f := newTransitionFixture(t, hasLeader)
				f.ctx.PutReplicaState(follower, from)

				f.moveReplicas(to, follower)

				got := f.ctx.ReplicaState(follower)
				if got == model.NoReplicaState && to == model.NonExistentReplica {
					got = to // this transition removes the state from memory
				}
				if slices.Contains(legal, to) {
					wantEqual(t, "state", got, to)
					wantEqual(t, "refusals as illegal", countIllegalTransitions(f), 0)
				} else {
					wantEqual(t, "state", got, from)
					wantRefusedWithoutEffect(f)
				}
			})
		}
	}
}

// newTransitionFixture returns a fixture with partition t-0 on the live brokers 1 and 2. If hasLeader is
// set, broker 1 leads and both are in sync.
func newTransitionFixture(t *testing.T, hasLeader bool) *fixture {
	f := newFixture(t, DefaultConfig(1))
	f.setControllerEpoch(1)
	f.addBrokers(1, 2)

	spec := partitionSpec{Replicas: []int32{1, 2}}
	if hasLeader {
		spec.Znode = &leadershipSpec{Leader: 1, ISR: []int32{1, 2}}
		spec.Cached = spec.Znode
	}
	f.addPartition(t0, spec)
	return f
}

func countIllegalTransitions(f *fixture) int {
	count := 0
	for _, refusal := range OfType[*model.RefusePartition](f.steps) {
		if refusal.Invalid {
			count++
		}
	}
	for _, refusal := range OfType[*model.RefuseReplica](f.steps) {
		if refusal.Invalid {
			count++
		}
	}
	return count
}

func wantRefusedWithoutEffect(f *fixture) {
	f.t.Helper()
	wantEqual(f.t, "refusals as illegal", countIllegalTransitions(f), 1)
	for _, step := range f.steps {
		switch step.(type) {
		case *model.Call, *model.Send, *model.MovePartition, *model.MoveReplica:
			f.t.Errorf("the illegal transition took the step %q, want no effect", step)
		}
	}
}

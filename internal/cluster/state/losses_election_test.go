package state

import (
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// An unclean election shows only as a change from one partition state to the next. kstate may have
// missed writes in between, so it reports a loss only if the change proves one. These tests write
// states of t-0, which is on brokers 1 to 3. Most start from a testTree (see fixture_test.go).

// Abandoning a topic deletion also gives a partition a leader from outside its ISR. But it restores
// the former ISR, under a new controller epoch.
func TestUncleanElectionDiffersFromAbandonedDeletion(t *testing.T) {
	tests := []struct {
		name            string
		isr             []int32 // of the new state, whose leader is broker 1
		controllerEpoch int32
		wantUnclean     bool
	}{
		{name: "election by a new controller", isr: []int32{1}, controllerEpoch: 2, wantUnclean: true},
		{name: "ISR replaced by hand", isr: []int32{1, 2}, controllerEpoch: 1, wantUnclean: true},
		{name: "ISR restored", isr: []int32{1, 2, 3}, controllerEpoch: 2},
		{name: "ISR restored without a dead broker", isr: []int32{1, 2}, controllerEpoch: 2},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			before := stateZnode{leader: model.NoLeader, isr: []int32{3}, controllerEpoch: 1, leaderEpoch: 3, version: 3}
			after := stateZnode{leader: 1, isr: tt.isr, controllerEpoch: tt.controllerEpoch, leaderEpoch: 4, version: 4}
			tree := znodes.New()
			tree.Apply(&model.Znode{Path: znode.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[1,2,3]}}`)})
			tree.Apply(new(before.encode()))
			s := ClusterOf(SnapshotOf(tree, nil))

			_, proven := s.UncleanElection(new(after.encode()))

			checkEqual(t, "unclean election", proven, tt.wantUnclean)
		})
	}
}

// The earlier state has version 0, so a version above 1 means that kstate has missed a write.
func TestUncleanElectionNeedsProof(t *testing.T) {
	online := stateZnode{leader: 1, isr: []int32{1}}
	offline := stateZnode{leader: model.NoLeader, isr: []int32{1}}

	tests := []struct {
		name          string
		before, after stateZnode
		wantLoss      bool
	}{
		{
			name:     "next write elects a replica outside the ISR",
			before:   online,
			after:    stateZnode{leader: 2, isr: []int32{2}, leaderEpoch: 1, version: 1},
			wantLoss: true,
		},
		{
			name:   "next write elects a member of the ISR",
			before: stateZnode{leader: 1, isr: []int32{1, 2}},
			after:  stateZnode{leader: 2, isr: []int32{2}, leaderEpoch: 1, version: 1},
		},
		{
			name:   "next write removes the leader",
			before: online,
			after:  stateZnode{leader: model.NoLeader, isr: []int32{2}, leaderEpoch: 1, version: 1},
		},
		{
			name:   "next write keeps the old ISR",
			before: online,
			after:  stateZnode{leader: 2, isr: []int32{2, 1}, leaderEpoch: 1, version: 1},
		},
		{
			name:   "old ISR is empty",
			before: stateZnode{leader: model.NoLeader},
			after:  stateZnode{leader: 2, isr: []int32{2}, leaderEpoch: 1, version: 2},
		},
		{
			name:   "missed write may have expanded the ISR",
			before: online,
			after:  stateZnode{leader: 2, isr: []int32{2}, leaderEpoch: 1, version: 2},
		},
		{
			name:     "new leader is recovering",
			before:   online,
			after:    stateZnode{leader: 2, isr: []int32{2}, leaderEpoch: 1, version: 2, recovery: model.Recovering},
			wantLoss: true,
		},
		{
			name:     "there was no leader to expand the ISR",
			before:   offline,
			after:    stateZnode{leader: 2, isr: []int32{2, 1}, leaderEpoch: 1, version: 2},
			wantLoss: true,
		},
		{
			name:   "missed leader may have expanded the ISR",
			before: offline,
			after:  stateZnode{leader: 2, isr: []int32{2}, leaderEpoch: 2, version: 3},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.Apply(tt.before.encode())
			s := tree.cluster()

			var tracker LossTracker
			change := tt.after.encode()
			tracker.NoteZnode(s, &change)
			s.Apply(change)

			checkEqual(t, "loss is reported", tracker.Losses(s, testNow) != nil, tt.wantLoss)
		})
	}
}

// A loss's holders are the replicas that may still have the lost records.
func TestLossTrackerKeepsUncleanElectionWhileItApplies(t *testing.T) {
	before := stateZnode{leader: 1, isr: []int32{1, 2}}.encode()
	election := stateZnode{leader: 3, isr: []int32{3}, leaderEpoch: 1, version: 1}.encode()
	broker1Rejoins := stateZnode{leader: 3, isr: []int32{3, 1}, leaderEpoch: 1}.encode()

	tests := []struct {
		name        string
		then        treeChange // runs after the tracker has noted the election
		wantHolders [][]int32  // of each loss
	}{
		{
			name:        "election is applied",
			then:        func(tree *testTree) { tree.Apply(election) },
			wantHolders: [][]int32{{1, 2}},
		},
		{
			name: "election is not applied yet",
			then: func(*testTree) {},
		},
		{
			name:        "holder is back in sync",
			then:        func(tree *testTree) { tree.Apply(broker1Rejoins) },
			wantHolders: [][]int32{{2}},
		},
		{
			name: "state is gone",
			then: func(tree *testTree) { tree.Znodes.Remove(t0StatePath) },
		},
		{
			name: "topic is recreated",
			then: func(tree *testTree) {
				tree.recreateTopic("t")
				tree.Apply(election)
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.Apply(before)
			var tracker LossTracker
			tracker.NoteZnode(tree.cluster(), &election)

			tt.then(tree)

			var holders [][]int32
			for _, loss := range tracker.Losses(tree.cluster(), testNow) {
				holders = append(holders, loss.Holders)
			}
			checkEqual(t, "holders", holders, tt.wantHolders)
		})
	}
}

func TestLossTrackerKeepsLossOfEachPartition(t *testing.T) {
	s := newTestTree().cluster()

	var tracker LossTracker
	for _, topic := range []string{"t", "u"} {
		election := stateZnode{leader: 4, isr: []int32{4}, leaderEpoch: 1, version: 1}.encode()
		election.Path = znode.TopicPartitionStatePath(model.TP(topic, 0))
		tracker.NoteZnode(s, &election)
		s.Apply(election)
	}

	checkEqual(t, "number of losses", len(tracker.Losses(s, testNow)), 2)
}

func TestLossesOmitsLossWhileViewingEarlierState(t *testing.T) {
	before := stateZnode{leader: 1, isr: []int32{1}}.encode()
	election := stateZnode{leader: 2, isr: []int32{2}, leaderEpoch: 1, version: 1}.encode()
	s := newTestTree().cluster()
	s.Apply(before)
	var tracker LossTracker
	tracker.NoteZnode(s, &election)

	s.Apply(before)
	checkEqual(t, "losses before the election", len(tracker.Losses(s, testNow)), 0)

	s.Apply(election)
	checkEqual(t, "losses after the election", len(tracker.Losses(s, testNow)), 1)
}

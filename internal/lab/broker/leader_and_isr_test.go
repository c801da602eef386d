package broker

import (
	"testing"

	"kstate/model"
)

// These tests check which LeaderAndIsr requests broker 1 applies to its replica of t-0, and which
// error wins if several apply. The helpers are in replicas_test.go and requests_test.go.

// initialState makes broker 1 the leader. Most cases start from it.
var initialState = partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 4, partitionEpoch: 7}

func TestLeaderAndISRChecksBrokerAndControllerEpochs(t *testing.T) {
	tests := []struct {
		name      string
		epochs    epochs
		wantError int16 // both at the top level and for the partition
	}{
		{"older broker epoch", olderBrokerEpoch, codeStaleBrokerEpoch},
		{"older controller epoch", olderControllerEpoch, codeStaleControllerEpoch},
		{"broker epoch is checked before controller epoch", olderEpochs, codeStaleBrokerEpoch},
		{"newer broker epoch", epochs{controller: controllerEpoch, broker: brokerEpoch + 1}, codeNone},
		{"no broker epoch", withoutBrokerEpoch, codeNone},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newReplicas(t, 1)

			got := handle(r, tt.epochs.leaderAndISR(initialState))

			checkEqual(t, "errors", got, errorCodes{top: tt.wantError, partitions: []int16{tt.wantError}})
			checkEqual(t, "replica exists", r.partitions[tp0] != nil, tt.wantError == codeNone)
		})
	}
}

func TestLeaderAndISRFromNewerControllerFencesOldOne(t *testing.T) {
	r := newReplicas(t, 1)
	newer := epochs{controller: controllerEpoch + 1, broker: brokerEpoch}

	got := handle(r, newer.leaderAndISR(initialState))
	checkEqual(t, "errors for the new controller", got, partitionCodes(codeNone))

	got = handle(r, currentEpochs.leaderAndISR(initialState))
	checkEqual(t, "errors for the old controller", got.partitions, []int16{codeStaleControllerEpoch})
}

// Kafka reports a stale leader epoch as STALE_CONTROLLER_EPOCH. It skips a stale partition epoch
// without an error.
func TestLeaderAndISRUpdatesExistingReplica(t *testing.T) {
	tests := []struct {
		name        string
		send        partitionState // follows initialState: leader epoch 4, partition epoch 7
		wantError   int16
		wantApplied bool
	}{
		{
			name:        "higher leader epoch",
			send:        partitionState{tp: tp0, id: topicID, leader: 2, leaderEpoch: 5, partitionEpoch: 8},
			wantApplied: true,
		},
		{
			name:      "same leader epoch",
			send:      partitionState{tp: tp0, id: topicID, leader: 2, leaderEpoch: 4, partitionEpoch: 9},
			wantError: codeStaleControllerEpoch,
		},
		{
			name:      "lower leader epoch",
			send:      partitionState{tp: tp0, id: topicID, leader: 2, leaderEpoch: 3, partitionEpoch: 9},
			wantError: codeStaleControllerEpoch,
		},
		{
			name:      "same leader epoch without a topic ID",
			send:      partitionState{tp: tp0, leader: 1, leaderEpoch: 4},
			wantError: codeStaleControllerEpoch,
		},
		{
			name:      "leader epoch is checked before replica list",
			send:      partitionState{tp: tp0, id: topicID, leader: 2, leaderEpoch: 4, replicas: []int32{2, 3}},
			wantError: codeStaleControllerEpoch,
		},
		{
			name:      "different topic ID",
			send:      partitionState{tp: tp0, id: otherTopicID, leader: 1, leaderEpoch: 5},
			wantError: codeInconsistentTopicID,
		},
		{
			name:      "topic ID is checked before leader epoch",
			send:      partitionState{tp: tp0, id: otherTopicID, leader: 1, leaderEpoch: 0},
			wantError: codeInconsistentTopicID,
		},
		{
			name:      "lower partition epoch is skipped as leader",
			send:      partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 6, partitionEpoch: 6},
			wantError: codeNone,
		},
		{
			name:      "lower partition epoch is skipped as follower",
			send:      partitionState{tp: tp0, id: topicID, leader: 2, leaderEpoch: 6, partitionEpoch: 6},
			wantError: codeNone,
		},
		{
			name:        "same partition epoch",
			send:        partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 6, partitionEpoch: 7},
			wantApplied: true,
		},
		{
			name:      "state without a leader is skipped",
			send:      partitionState{tp: tp0, id: topicID, leader: model.NoLeader, leaderEpoch: 6, partitionEpoch: 9},
			wantError: codeNone,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newReplicas(t, 1)
			applyStates(r, initialState)

			got := applyStates(r, tt.send)

			checkEqual(t, "errors", got, partitionCodes(tt.wantError))
			want := initialState
			if tt.wantApplied {
				want = tt.send
			}
			p := r.partitions[tp0]
			checkEqual(t, "leader", p.leader, want.leader)
			checkEqual(t, "leader epoch", p.leaderEpoch, want.leaderEpoch)
			checkEqual(t, "partition epoch", p.partitionEpoch, want.partitionEpoch)
			isFollower := want.leader != 1
			checkEqual(t, "fetching", p.fetching, isFollower)
		})
	}
}

func TestLeaderAndISRWithSameLeaderEpochKeepsOrAssignsTopicID(t *testing.T) {
	tests := []struct {
		name              string
		leader            int32
		firstID, secondID model.Uuid
	}{
		{name: "leader gets its first ID", leader: 1, secondID: topicID},
		{name: "follower keeps its ID", leader: 2, firstID: topicID},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newReplicas(t, 1)
			applyStates(r, partitionState{tp: tp0, id: tt.firstID, leader: tt.leader, leaderEpoch: 4})

			got := applyStates(r, partitionState{tp: tp0, id: tt.secondID, leader: tt.leader, leaderEpoch: 4})

			checkEqual(t, "errors", got, partitionCodes(codeNone))
			checkEqual(t, "topic ID of the log", r.partitions[tp0].log.topicID, topicID)
		})
	}
}

func TestLeaderAndISRCreatesReplica(t *testing.T) {
	t.Run("leader epoch 0 is applied", func(t *testing.T) {
		r := newReplicas(t, 1)
		got := applyStates(r, partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 0})

		mustEqual(t, "errors", got, partitionCodes(codeNone))
		checkEqual(t, "leader epoch", r.partitions[tp0].leaderEpoch, 0)
		checkEqual(t, "topic ID of the log", r.partitions[tp0].log.topicID, topicID)
	})

	t.Run("recovering leader recovers at once", func(t *testing.T) {
		r := newReplicas(t, 1)
		got := applyStates(r, partitionState{tp: tp0, id: topicID, leader: 1, recovering: true})

		checkEqual(t, "errors", got, partitionCodes(codeNone))
		checkEqual(t, "recovery state", r.partitions[tp0].recovery, model.Recovered)
	})

	t.Run("leader is missing from the metadata cache", func(t *testing.T) {
		r := newReplicas(t, 1)
		got := applyStates(r, partitionState{tp: tp0, id: topicID, leader: 4, leaderEpoch: 6, replicas: []int32{1, 4}})

		checkEqual(t, "errors", got, partitionCodes(codeNone))
		p := r.partitions[tp0]
		checkEqual(t, "has a log", p.log != nil, true)
		checkEqual(t, "leader epoch", p.leaderEpoch, initialLeaderEpoch)
		checkEqual(t, "fetching", p.fetching, false)
	})

	t.Run("broker is not a replica", func(t *testing.T) {
		r := newReplicas(t, 1)
		got := applyStates(r, partitionState{tp: tp0, id: topicID, leader: 2, leaderEpoch: 1, replicas: []int32{2, 3}})

		checkEqual(t, "errors", got, partitionCodes(codeUnknownTopicOrPartition))
	})

	t.Run("log on disk has a different topic ID", func(t *testing.T) {
		r := newReplicas(t, 1)
		r.disk.create(tp0, otherTopicID)

		checkEqual(t, "errors", applyStates(r, initialState), partitionCodes(codeInconsistentTopicID))
	})
}

func TestLeaderAndISRRejectsReplicaInFailedDirectory(t *testing.T) {
	tests := map[string]partitionState{
		"even if marked as new":                {tp: tp0, id: topicID, leader: 1, leaderEpoch: 9, isNew: true},
		"directory is checked before topic ID": {tp: tp0, id: otherTopicID, leader: 1, leaderEpoch: 9},
	}
	for name, state := range tests {
		t.Run(name, func(t *testing.T) {
			r := newReplicas(t, 2)
			applyStates(r, initialState)
			r.FailDir("d/0")

			checkEqual(t, "errors", applyStates(r, state), partitionCodes(codeKafkaStorageError))
		})
	}
}

// A log that the broker can't find may be in the failed directory, so it creates logs only for new
// partitions.
func TestLeaderAndISRForMissingLogAfterDirectoryFailure(t *testing.T) {
	newWithFailedDir := func(t *testing.T) *Replicas {
		r := newReplicas(t, 2)
		r.FailDir("d/0")
		return r
	}

	t.Run("existing partition as leader", func(t *testing.T) {
		r := newWithFailedDir(t)
		got := applyStates(r, initialState)

		checkEqual(t, "errors", got, partitionCodes(codeKafkaStorageError))
		checkEqual(t, "offline", r.partitions[tp0].offline, true)
	})

	t.Run("existing partition as follower", func(t *testing.T) {
		r := newWithFailedDir(t)
		got := applyStates(r, partitionState{tp: tp0, leader: 2})

		checkEqual(t, "errors", got, partitionCodes(codeKafkaStorageError))
	})

	t.Run("new partition", func(t *testing.T) {
		r := newWithFailedDir(t)
		got := applyStates(r, partitionState{tp: tp0, id: topicID, leader: 1, isNew: true})

		mustEqual(t, "errors", got, partitionCodes(codeNone))
		checkEqual(t, "directory", r.partitions[tp0].log.dir.path, "d/1")
	})
}

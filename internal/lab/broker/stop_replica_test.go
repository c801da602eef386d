package broker

import (
	"testing"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests check when a StopReplica request deletes broker 1's replica of t-0. The helpers are
// in replicas_test.go and requests_test.go.

// newFollower returns broker 1 as a follower of t-0 in leader epoch 4. The log is in d/0.
func newFollower(t *testing.T, logDirs int) *Replicas {
	t.Helper()
	r := newReplicas(t, logDirs)
	applyStates(r, partitionState{tp: tp0, id: topicID, leader: 2, leaderEpoch: 4})
	return r
}

// deleteAtEpoch returns a StopReplica entry that deletes t-0.
func deleteAtEpoch(leaderEpoch int32) stopEntry {
	return stopEntry{tp: tp0, epoch: leaderEpoch, delete: true}
}

// checkDeleted checks that r has neither a replica nor a log of t-0, and how many renamed logs are
// waiting to be removed.
func checkDeleted(t *testing.T, r *Replicas, wantRenamed int) {
	t.Helper()
	checkEqual(t, "replica", r.partitions[tp0], nil)
	checkEqual(t, "log", r.disk.find(tp0), nil)
	checkEqual(t, "renamed logs", len(r.disk.Dirs()[0].Deleting), wantRenamed)
}

func TestStopReplicaDeletesReplica(t *testing.T) {
	tests := []struct {
		name string
		req  kmsg.Request
	}{
		{"topic is being deleted", currentEpochs.stopReplica(deleteAtEpoch(model.EpochDuringDelete))},
		{"no leader epoch", currentEpochs.stopReplica(deleteAtEpoch(model.NoEpoch))},
		{"same leader epoch", currentEpochs.stopReplica(deleteAtEpoch(4))},
		{"higher leader epoch", currentEpochs.stopReplica(deleteAtEpoch(5))},
		{"version 0 has no leader epoch", withoutBrokerEpoch.stopReplicaInVersion(0, deleteAtEpoch(0))},
		{"version 2 has no leader epoch", currentEpochs.stopReplicaInVersion(2, deleteAtEpoch(0))},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newFollower(t, 1)

			checkEqual(t, "errors", handle(r, tt.req), partitionCodes(codeNone))
			checkDeleted(t, r, 1)
		})
	}
}

func TestStaleStopReplicaKeepsReplica(t *testing.T) {
	tests := []struct {
		name string
		req  kmsg.Request
		want errorCodes // a top-level error comes without partitions
	}{
		{"older broker epoch", olderBrokerEpoch.stopReplica(deleteTP0), errorCodes{top: codeStaleBrokerEpoch}},
		{
			"older controller epoch",
			olderControllerEpoch.stopReplica(deleteTP0),
			errorCodes{top: codeStaleControllerEpoch},
		},
		{"lower leader epoch", currentEpochs.stopReplica(deleteAtEpoch(3)), partitionCodes(codeFencedLeaderEpoch)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newFollower(t, 1)

			checkEqual(t, "errors", handle(r, tt.req), tt.want)
			checkEqual(t, "replica exists", r.partitions[tp0] != nil, true)
		})
	}
}

func TestStopReplicaWithoutDeleteOnlyStopsFetching(t *testing.T) {
	r := newFollower(t, 1)

	got := handle(r, currentEpochs.stopReplica(stopEntry{tp: tp0, epoch: 4, delete: false}))

	checkEqual(t, "errors", got, partitionCodes(codeNone))
	mustEqual(t, "replica exists", r.partitions[tp0] != nil, true)
	checkEqual(t, "fetching", r.partitions[tp0].fetching, false)
}

func TestStopReplicaFailsInFailedDirectory(t *testing.T) {
	r := newFollower(t, 2)
	r.FailDir("d/0")

	got := handle(r, currentEpochs.stopReplica(deleteTP0))

	checkEqual(t, "errors", got, partitionCodes(codeKafkaStorageError))
	checkEqual(t, "replica exists", r.partitions[tp0] != nil, true)
}

func TestStopReplicaSucceedsForUnknownReplica(t *testing.T) {
	r := newReplicas(t, 1)

	got := handle(r, currentEpochs.stopReplica(deleteTP0))

	checkEqual(t, "errors", got, partitionCodes(codeNone))
	checkDeleted(t, r, 0)
}

func TestStopReplicaDeletesStrayLog(t *testing.T) {
	r := newReplicas(t, 1)
	r.disk.create(tp0, topicID)

	got := handle(r, currentEpochs.stopReplica(deleteTP0))

	checkEqual(t, "errors", got, partitionCodes(codeNone))
	checkDeleted(t, r, 1)
}

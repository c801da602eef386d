package broker

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests pass a controller's requests straight to a Replicas, without sockets or ZooKeeper.
// The request builders, such as currentEpochs.leaderAndISR, are in requests_test.go.

// newReplicas returns the state of broker 1, with log directories named d/0, d/1 and so on. It has
// accepted one UpdateMetadata request with currentEpochs, in which brokers 1 to 3 are alive.
func newReplicas(t *testing.T, logDirs int) *Replicas {
	t.Helper()
	r := NewReplicas(1, NewDisk("d", logDirs), time.Minute)
	r.SetBrokerEpoch(brokerEpoch)

	got := handle(r, currentEpochs.updateMetadata(clusterMetadata{controller: 2, live: []int32{1, 2, 3}}))
	mustEqual(t, "UpdateMetadata error", got.top, codeNone)
	return r
}

// handle passes a request to r and returns the error codes of the response.
func handle(r *Replicas, req kmsg.Request) errorCodes { return codesOf(r.Handle(startTime, req)) }

// applyStates passes an up-to-date LeaderAndIsr request to r.
func applyStates(r *Replicas, states ...partitionState) errorCodes {
	return handle(r, currentEpochs.leaderAndISR(states...))
}

func TestLeaderAndISRWorksInEveryVersion(t *testing.T) {
	state := partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 3, partitionEpoch: 2}
	for version := int16(0); version <= 7; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			r := newReplicas(t, 1)

			got := handle(r, roundTrip(t, currentEpochs.leaderAndISRInVersion(version, state)))

			mustEqual(t, "errors", got, partitionCodes(codeNone))
			p := r.partitions[tp0]
			checkEqual(t, "leader", p.leader, 1)
			checkEqual(t, "leader epoch", p.leaderEpoch, 3)
			checkEqual(t, "partition epoch", p.partitionEpoch, 2)
			checkEqual(t, "replicas", p.replicas, []int32{1, 2, 3})
			checkEqual(t, "has a topic ID", !p.topicID.IsZero(), version >= 5)
		})
	}
}

func TestStopReplicaWorksInEveryVersion(t *testing.T) {
	stop := stopEntry{tp: tp0, epoch: 3, delete: true}
	for version := int16(0); version <= 4; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			r := newReplicas(t, 1)
			applyStates(r, partitionState{tp: tp0, leader: 1, leaderEpoch: 3})

			got := handle(r, roundTrip(t, currentEpochs.stopReplicaInVersion(version, stop)))

			checkEqual(t, "errors", got, partitionCodes(codeNone))
			checkEqual(t, "replica", r.partitions[tp0], nil)
		})
	}
}

func TestUpdateMetadataWorksInEveryVersion(t *testing.T) {
	metadata := clusterMetadata{
		controller: 3,
		live:       []int32{1, 3},
		leaders:    []partitionLeader{{tp: tp0, id: topicID, leader: 3}},
	}
	for version := int16(0); version <= 8; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			r := newReplicas(t, 1)

			got := handle(r, roundTrip(t, currentEpochs.updateMetadataInVersion(version, metadata)))

			mustEqual(t, "error", got.top, codeNone)
			checkEqual(t, "controller", r.cache.controller, 3)
			checkEqual(t, "broker 2 is alive", r.cache.isAlive(2), false)

			endpoint, found := r.cache.endpoint(3, "PLAINTEXT")
			checkEqual(t, "broker 3 has an endpoint", found, true)
			checkEqual(t, "port of broker 3", endpoint.Port, 9003)

			topic := r.cache.find("t")
			checkEqual(t, "leader of t-0", topic.partition(0).Leader, 3)
			checkEqual(t, "has a topic ID", !topic.id.IsZero(), version >= 7)
		})
	}
}

func TestFollowerDoesNotFetchDuringShutdown(t *testing.T) {
	r := newReplicas(t, 1)
	r.ShutDown()

	got := applyStates(r, partitionState{tp: tp0, leader: 2})

	checkEqual(t, "errors", got, partitionCodes(codeNone))
	checkEqual(t, "leader", r.partitions[tp0].leader, 2)
	checkEqual(t, "fetching", r.partitions[tp0].fetching, false)
}

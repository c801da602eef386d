package probe

// These tests cover the search for leaders that restarted with a wiped disk. An empty log is harmless
// if another log in the same directory has survived, that is, has records from before the restart.
// A round is one query of all brokers; for newTestRound, see helpers_test.go.

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// forEarlierEvent compares two writes of partition states. The first was for an earlier controller
// event if it is over a second older, or if a broker joined or left between them.
//
// That matters if a broker came to lead an empty log before it came to lead one with old records. In
// between, it may have replicated those records, so they don't prove that its disk survived.
func TestForEarlierEventComparesTimesAndZxids(t *testing.T) {
	first := model.Stat{Mtime: 10_000, Mzxid: 50}
	var (
		rightAfter    = model.Stat{Mtime: 10_020, Mzxid: 52}
		secondsAfter  = model.Stat{Mtime: 12_000, Mzxid: 52}
		secondsBefore = model.Stat{Mtime: 5_000, Mzxid: 40}
	)

	tests := []struct {
		name           string
		other          model.Stat
		brokerListZxid int64 // when a broker last joined or left
		wantEarlier    bool  // first was written for an earlier event than other
	}{
		{name: "one election wrote both", other: rightAfter, brokerListZxid: 49, wantEarlier: false},
		{name: "broker left after that election", other: rightAfter, brokerListZxid: 53, wantEarlier: false},
		{name: "broker list is unknown", other: rightAfter, brokerListZxid: 0, wantEarlier: false},
		{name: "other state is the older one", other: secondsBefore, brokerListZxid: 45, wantEarlier: false},
		{name: "broker left between the writes", other: rightAfter, brokerListZxid: 51, wantEarlier: true},
		{name: "seconds apart", other: secondsAfter, brokerListZxid: 49, wantEarlier: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "forEarlierEvent", forEarlierEvent(first, tt.other, tt.brokerListZxid), tt.wantEarlier)
		})
	}
}

// A surviving log proves its directory intact, which hides the empty logs there. So a log must not
// count as one just because the search for its first timestamp failed.
func TestClassifyByTimeOmitsFailedSearches(t *testing.T) {
	wasEmpty := model.TP("t0", 0)
	hadRecords := model.TP("t0", 1)
	unknown := model.TP("t0", 2)
	r := newTestRound(&Prober{}, clusterSize{brokers: 1, topics: 1})

	// The previous round has classified two of the logs. The third needs a search, which will fail.
	cacheStartedEmpty(r, map[model.TopicPartition]bool{wasEmpty: true, hadRecords: false})
	b := newBrokerWhoseSearchesFail()
	partitions := []model.TopicPartition{wasEmpty, hadRecords, unknown}
	var noLogStarts foundOffsets

	empty, survived := r.classifyByTime(t.Context(), b, partitions, noLogStarts)

	if want := []model.TopicPartition{wasEmpty}; !slices.Equal(empty, want) {
		t.Errorf("got empty logs %v, want %v", empty, want)
	}
	if want := []model.TopicPartition{hadRecords}; !slices.Equal(survived, want) {
		t.Errorf("got surviving logs %v, want %v", survived, want)
	}
	if !b.hasGap(state.AboutHistory) {
		t.Errorf("got unanswered questions %v, want one about the logs' history", b.Gaps)
	}
}

// cacheStartedEmpty stores a previous round's findings on whether broker 0's logs were empty at its restart.
func cacheStartedEmpty(r *round, wasEmpty map[model.TopicPartition]bool) {
	cached := map[state.LogStart]bool{}
	for tp, empty := range wasEmpty {
		cached[state.LogStart{TopicPartition: tp, TopicCzxid: r.cluster.TopicCzxid(tp.Topic)}] = empty
	}
	r.snap.Brokers.Brokers = map[int32]*state.BrokerAnswer{0: {StartedEmpty: cached}}
}

// newBrokerWhoseSearchesFail returns broker 0. It is reachable and runs the latest Kafka release, but
// has left a request unanswered. Further requests therefore fail without being sent.
func newBrokerWhoseSearchesFail() *broker {
	b := newTestBroker(0)
	b.Contact = state.Answered
	b.Oldest = model.LatestIBP
	b.Newest = model.LatestIBP
	b.hasFailedRequest = true
	return b
}

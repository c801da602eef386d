package probe

// These tests cover the search for leaders that restarted with a wiped disk. An empty log is
// harmless if another log in the same directory has records from before the restart.

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Old records prove nothing if the broker came to lead them in a later controller event than the
// empty log: by then it may have replicated them from another broker.
func TestForEarlierEventComparesTimesAndZxids(t *testing.T) {
	emptyLog := model.Stat{Mtime: 10_000, Mzxid: 50} // of the partition's state znode
	rightAfter := model.Stat{Mtime: 10_020, Mzxid: 52}

	tests := []struct {
		name           string
		survivingLog   model.Stat
		brokerListZxid int64 // when a broker last joined or left
		want           bool
	}{
		{name: "one election wrote both", survivingLog: rightAfter, brokerListZxid: 49},
		{name: "broker left after that election", survivingLog: rightAfter, brokerListZxid: 53},
		{name: "broker list is unknown", survivingLog: rightAfter, brokerListZxid: 0},
		{name: "surviving log was led first", survivingLog: model.Stat{Mtime: 5_000, Mzxid: 40}, brokerListZxid: 45},
		{name: "broker left between the writes", survivingLog: rightAfter, brokerListZxid: 51, want: true},
		{name: "seconds apart", survivingLog: model.Stat{Mtime: 12_000, Mzxid: 52}, brokerListZxid: 49, want: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "forEarlierEvent", forEarlierEvent(emptyLog, tt.survivingLog, tt.brokerListZxid), tt.want)
		})
	}
}

// A surviving log proves its directory intact, which hides the empty logs there. So a log must not
// count as one just because the search for its first timestamp failed.
func TestClassifyByTimeOmitsFailedSearches(t *testing.T) {
	wasEmpty := model.TP("t0", 0)
	hadRecords := model.TP("t0", 1)
	unknown := model.TP("t0", 2)
	r := newTestRound(&Prober{}, 1, 1)

	// The previous round has classified two of the logs.
	czxid := r.cluster.TopicCzxid("t0")
	r.snap.Brokers.Brokers = map[int32]*state.BrokerAnswer{0: {StartedEmpty: map[state.LogStart]bool{
		{TopicPartition: wasEmpty, TopicCzxid: czxid}:   true,
		{TopicPartition: hadRecords, TopicCzxid: czxid}: false,
	}}}

	// After an unanswered request, the search for the third fails without being sent.
	b := &broker{hasFailedRequest: true, current: newObservation()}
	b.Contact = state.Answered
	b.Oldest = model.LatestIBP
	b.Newest = model.LatestIBP

	empty, survived := r.classifyByTime(t.Context(), b, []model.TopicPartition{wasEmpty, hadRecords, unknown}, nil)

	if want := []model.TopicPartition{wasEmpty}; !slices.Equal(empty, want) {
		t.Errorf("got empty logs %v, want %v", empty, want)
	}
	if want := []model.TopicPartition{hadRecords}; !slices.Equal(survived, want) {
		t.Errorf("got surviving logs %v, want %v", survived, want)
	}
	if !b.hasGap(state.AboutHistory) {
		t.Errorf("got gaps %v, want one about the logs' history", b.Gaps)
	}
}

package probe

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

func TestAnySuspicionEndsANarrowRound(t *testing.T) {
	partitions := []model.TopicPartition{model.TP("t0", 0)}
	faults := map[string]func(*broker, *suspects){
		"none":                  func(*broker, *suspects) {},
		"needs a recheck":       func(_ *broker, s *suspects) { s.needRecheck = true },
		"offline":               func(_ *broker, s *suspects) { s.offline = partitions },
		"under-replicated":      func(_ *broker, s *suspects) { s.underReplicated = partitions },
		"login rejected":        func(b *broker, _ *suspects) { b.Contact = state.Rejected },
		"request timed out":     func(b *broker, _ *suspects) { b.hasFailedRequest = true },
		"metadata is not known": func(b *broker, _ *suspects) { b.addDeniedTopic(state.AboutLeaders, "t0") },
		"offsets are not known": func(b *broker, _ *suspects) { b.addDeniedTopic(state.AboutOffsets, "t0") },
		"failed log directory":  func(b *broker, _ *suspects) { b.Dirs = []state.LogDir{{Failed: true}} },
	}
	for name, addFault := range faults {
		t.Run(name, func(t *testing.T) {
			r := newTestRound(&Prober{}, clusterSize{brokers: 2, topics: 1})
			for _, b := range r.brokers {
				b.Contact = state.Answered
			}
			s := &suspects{}

			addFault(r.brokers[1], s)

			checkEqual(t, "looks well", r.looksWell(s), name == "none")
		})
	}
}

func TestLogsThatARoundLists(t *testing.T) {
	tests := []struct {
		name   string
		unread []string
		want   int // 0 for all logs
	}{
		{name: "full round"},
		{name: "one topic", unread: []string{"t0"}, want: 100 + 50 + 2*spareLogs},
		{name: "a topic that doesn't exist", unread: []string{"t0", "t1"}},
	}
	for _, tt := range tests {
		r := newTestRound(&Prober{}, clusterSize{brokers: 1, topics: 2})
		offsetsTopic := znode.TopicPath(model.GroupMetadataTopic)
		r.cluster.Apply(model.Znode{Path: offsetsTopic, Data: encodeAssignment(50, []int32{0})})
		r.view = r.cluster.View()
		r.snap.Unread = tt.unread

		checkEqual(t, tt.name, len(r.logsToList()), tt.want)
	}
}

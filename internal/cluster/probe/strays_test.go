package probe

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// newRoundWithStray returns a round after its first pass, in which broker 0 has reported a log of old-0.
// ZooKeeper has no such topic.
func newRoundWithStray(unserved bool) (*round, *suspects) {
	r := newTestRound(&Prober{}, clusterSize{brokers: 1})
	b := r.brokers[0]
	b.Contact = state.Answered
	b.Logs = map[string][]state.Log{"old": {{Partition: 0, Unserved: unserved}}}

	s := &suspects{partitions: map[model.TopicPartition]bool{}}
	r.collectSuspects(s)
	return r, s
}

func TestOnlyAServedStrayIsWorthAPause(t *testing.T) {
	r, s := newRoundWithStray(true)
	checkEqual(t, "pause for an unserved stray", r.needsPause(s), false)

	r, s = newRoundWithStray(false)
	checkEqual(t, "pause for a served stray", r.needsPause(s), true)
}

// The remedy for a stray is to remove it, which must not happen to the log of a topic that is newer than the snapshot.
func TestUnservedStrayIsCheckedAgainstFreshZnodes(t *testing.T) {
	for _, isAssignedMeanwhile := range []bool{false, true} {
		r, s := newRoundWithStray(true)
		read := func(call *model.Call) (result model.Result) {
			for _, op := range call.Ops {
				answer := model.OpResult{Code: model.CodeNoNode}
				if isAssignedMeanwhile && op.Path == znode.TopicPath("old") {
					answer = model.OpResult{Code: model.CodeOK, Data: encodeAssignment(1, []int32{0})}
				}
				result.Ops = append(result.Ops, answer)
			}
			return result
		}

		if err := r.confirmUnservedStrays(s, read); err != nil {
			t.Fatal(err)
		}

		checkEqual(t, "reported as a stray", r.brokers[0].Strays != nil, !isAssignedMeanwhile)
	}
}

package probe

// A round reads the znodes, and then queries the brokers. Its last step, confirm, rereads the znodes
// and decides which of the brokers' failures to report. These tests check that it doesn't blame a
// broker for something that the znodes explain. For newTestRound, see helpers_test.go.

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A broker that rejects kstate's connection may have just begun a controlled shutdown. That shows
// when the controller removes it from an ISR, which also raises the leader epoch. The broker then counts
// as having left. Here, broker 1 has rejected the connection.
func TestShutdownDuringRoundExplainsRejectedConnection(t *testing.T) {
	tp := model.TP("t0", 0)
	before := model.LeaderAndIsr{Leader: 0, LeaderEpoch: 0, ISR: []int32{0, 1}}

	tests := []struct {
		name  string
		after model.LeaderAndIsr
		want  state.Contact
	}{
		{
			name:  "controller removed broker 1 from the ISR",
			after: model.LeaderAndIsr{Leader: 0, LeaderEpoch: 1, ISR: []int32{0}},
			want:  state.Left,
		},
		{
			name:  "leader removed broker 1 from the ISR",
			after: model.LeaderAndIsr{Leader: 0, LeaderEpoch: 0, ISR: []int32{0}},
			want:  state.Rejected,
		},
		{
			name:  "controller made another change",
			after: model.LeaderAndIsr{Leader: 0, LeaderEpoch: 1, ISR: []int32{0, 1}},
			want:  state.Rejected,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newTestRound(&Prober{}, clusterSize{brokers: 2, topics: 1})
			r.setInitialState(tp, before)
			broker1 := r.brokers[1]
			broker1.Contact = state.Rejected
			r.brokers = []*broker{broker1} // the only one that was queried

			confirmAfterChange(t, r, stateZnode(tp, tt.after))

			checkEqual(t, "Contact", broker1.Contact, tt.want)
		})
	}
}

// A leader is right to respond with FENCED_LEADER_EPOCH if kstate sent an outdated epoch.
func TestFencedEpochIsRefusalOnlyIfEpochWasCurrent(t *testing.T) {
	const currentEpoch = 5
	tp := model.TP("t0", 0)

	tests := []struct {
		name         string
		sentEpoch    int32
		wantRefusals int
	}{
		{name: "outdated epoch", sentEpoch: currentEpoch - 1, wantRefusals: 0},
		{name: "current epoch", sentEpoch: currentEpoch, wantRefusals: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newTestRound(&Prober{}, clusterSize{brokers: 2, topics: 1})
			r.setInitialState(tp, model.LeaderAndIsr{Leader: 0, LeaderEpoch: currentEpoch, ISR: []int32{0}})
			leader := r.brokers[0]
			leader.respondWithError(tp, model.ErrFencedLeaderEpoch)

			r.confirmLeader(leader, tp, &state.ReportedPartition{Epoch: tt.sentEpoch})

			checkEqual(t, "reported refusals", len(leader.Refusals), tt.wantRefusals)
		})
	}
}

// respondWithError records the error with which b has responded to a query for tp. Only confirm
// decides whether to report it, in b.Refusals.
func (b *broker) respondWithError(tp model.TopicPartition, code model.KafkaError) {
	b.current.refusals[tp] = code
}

// confirmAfterChange runs r.confirm on a ZooKeeper in which one znode has changed since r began.
func confirmAfterChange(t *testing.T, r *round, changed model.Znode) {
	t.Helper()
	current := r.snap.Fork()
	current.Apply(changed)

	var noSuspects suspects
	var answers state.BrokerAnswers
	if err := r.confirm(t.Context(), &noSuspects, readerOf(current), &answers); err != nil {
		t.Fatal(err)
	}
}

// readerOf returns a Read that gets its znodes from snap.
func readerOf(snap *state.Snapshot) Read {
	return func(call *model.Call) model.Result {
		var result model.Result
		for _, op := range call.Ops {
			znode := snap.Znodes.Znode(op.Path)
			code := model.CodeOK
			if znode.Missing {
				code = model.CodeNoNode
			}
			result.Ops = append(result.Ops, model.OpResult{Code: code, Data: znode.Data})
		}
		return result
	}
}

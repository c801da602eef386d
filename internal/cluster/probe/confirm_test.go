package probe

// These tests check that the last step of a round doesn't blame a broker for something that the
// znodes explain. newTestRound (helpers_test.go) has brokers 0 and 1 here, and topic t0.

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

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

// A broker that rejects kstate's connection may have just begun a controlled shutdown. That shows
// when the controller removes it from an ISR, which also raises the leader epoch.
func TestShutdownDuringRoundExplainsRejectedConnection(t *testing.T) {
	tp := model.TP("t0", 0)
	before := model.LeaderAndIsr{Leader: 0, LeaderEpoch: 0, ISR: []int32{0, 1}}

	tests := []struct {
		name  string
		after model.LeaderAndIsr
		want  state.Contact
	}{
		{
			name:  "controller removed the broker from the ISR",
			after: model.LeaderAndIsr{Leader: 0, LeaderEpoch: 1, ISR: []int32{0}},
			want:  state.Left,
		},
		{
			name:  "leader removed the broker from the ISR",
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
			r := newTestRound(&Prober{}, 2, 1)
			r.cluster.Apply(stateZnode(tp, before))
			rejecting := r.brokers[1]
			rejecting.Contact = state.Rejected
			r.brokers = []*broker{rejecting}

			// The state changes before the znodes are reread.
			r.snap.Apply(stateZnode(tp, tt.after))
			if err := r.confirm(t.Context(), &suspects{}, readerOf(r.snap), &state.BrokerAnswers{}); err != nil {
				t.Fatal(err)
			}

			checkEqual(t, "Contact", rejecting.Contact, tt.want)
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
			r := newTestRound(&Prober{}, 2, 1)
			r.cluster.Apply(stateZnode(tp, model.LeaderAndIsr{Leader: 0, LeaderEpoch: currentEpoch, ISR: []int32{0}}))
			leader := r.brokers[0]
			leader.current.refusals[tp] = model.ErrFencedLeaderEpoch

			r.confirmLeader(leader, tp, &state.ReportedPartition{Epoch: tt.sentEpoch})

			checkEqual(t, "refusals", len(leader.Refusals), tt.wantRefusals)
		})
	}
}

package probe

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestAShutdownThatBeginsMeanwhileIsNoBrokenListener(t *testing.T) {
	led := func(epoch int32, isr ...int32) model.Znode {
		l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{LeaderEpoch: epoch, ISR: isr}}
		return model.Znode{Path: model.TopicPartitionStatePath(model.TP("t0", 0)), Data: model.EncodePartitionState(l)}
	}
	for name, c := range map[string]struct {
		now  model.Znode
		want state.Contact
	}{
		"the controller has removed it": {led(1, 0), state.Left},
		"its leader has dropped it":     {led(0, 0), state.Rejected},
		"another change":                {led(1, 0, 1), state.Rejected},
	} {
		r, snap := roundOf(&Prober{}, 2, 1)
		r.snap = snap
		r.cluster.Apply(led(0, 0, 1))
		snap.Apply(c.now)
		b := r.brokers[1]
		b.Contact = state.Rejected
		b.first = newObservation()
		b.current = newObservation()
		r.brokers = r.brokers[1:]
		read := func(call *model.Call) (result model.Result) {
			for _, op := range call.Ops {
				z := snap.Znodes.Znode(op.Path)
				code := model.CodeOK
				if z.Missing {
					code = model.CodeNoNode
				}
				result.Ops = append(result.Ops, model.OpResult{Code: code, Data: z.Data})
			}
			return result
		}
		if err := r.confirm(t.Context(), &suspects{}, read, &state.BrokerAnswers{}); err != nil || b.Contact != c.want {
			t.Errorf("%s: %s, %v", name, b.Contact, err)
		}
	}
}

func TestRejectionOfAnOutdatedEpochIsNoRefusal(t *testing.T) {
	tp := model.TP("t0", 0)
	for sent, refusals := range map[int32]int{4: 0, 5: 1} {
		r, _ := roundOf(&Prober{}, 2, 1)
		l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{LeaderEpoch: 5, ISR: []int32{0}}}
		r.cluster.Apply(model.Znode{Path: model.TopicPartitionStatePath(tp), Data: model.EncodePartitionState(l)})
		leader := r.brokers[0]
		leader.first = newObservation()
		leader.current = newObservation()
		leader.current.refusals[tp] = model.ErrFencedLeaderEpoch
		r.confirmLeader(leader, tp, &state.ReportedPartition{Epoch: sent})
		if len(leader.Refusals) != refusals {
			t.Errorf("asked with epoch %d: %+v", sent, leader.Refusals)
		}
	}
}

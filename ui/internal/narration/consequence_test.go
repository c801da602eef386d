package narration

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestConsequenceOfARefusedWrite(t *testing.T) {
	for code, want := range map[model.Code]string{model.CodeOK: "Writes to ZooKeeper", model.CodeBadVersion: "Fails to write"} {
		n := pausedBefore(model.EffectGrain, nil, []model.Step{write, &model.Log{}})
		n.Frame.Forecast.Records[0].Result = &model.Result{Ops: []model.OpResult{{Code: code}}}
		if text := n.Consequence(); !strings.HasPrefix(text, want) {
			t.Errorf("after %s: %s", code, text)
		}
	}
}

func TestConsequence(t *testing.T) {
	deleteZnode := call(model.OpDelete, model.TopicPath("orders"))
	dequeue := &model.Mark{Topic: "orders", Set: model.ToBeDeleted}
	for _, c := range []struct {
		taken, ahead steps
		want         string
	}{
		{nil, steps{write}, "Unknown: still calculating"},
		{nil, steps{goOffline, logLine}, "In-memory change only; nothing is written or sent"},
		{nil, steps{stop("clicks", false), logLine}, "Sends StopReplica delete=false; nothing is written"},
		{nil, steps{write, stopReplica, stop("clicks", false)}, "Writes to ZooKeeper and stops replicas"},
		{nil, steps{removePartition, tell}, "Once brokers are notified, clients won't be able to read or write"},
		{nil, steps{deleteZnode, dequeue}, "Completes the deletion"},
		{steps{clean}, steps{write, goOnline, tell}, "Writes to ZooKeeper and notifies broker 1"},
	} {
		expect(t, pausedBefore(model.EffectGrain, c.taken, c.ahead).Consequence(), c.want)
	}
}

func TestABrokerLeavesOnlyTheISRsThatShrink(t *testing.T) {
	state := func(leader int32, isr ...int32) []byte {
		return model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: isr}})
	}
	for want, c := range map[string]struct{ before, after []byte }{
		"Drops broker 1 from 1 ISR in ZooKeeper": {state(2, 1, 2), state(2, 2)},
		"Updates leader and ISR in ZooKeeper":    {state(1, 1, 2), state(model.NoLeader, 2)},
		"Updates the leader in ZooKeeper":        {state(1, 1), state(model.NoLeader, 1)},
		"Bumps the leader epoch in ZooKeeper":    {state(model.NoLeader, 1), state(model.NoLeader, 1)},
	} {
		n := pausedBefore(model.EffectGrain, nil, steps{write, stopReplica})
		n.Frame.Forecast.Records[0].Keep(model.Znode{Data: c.before}, model.Znode{Path: write.Ops[0].Path, Data: c.after})
		expect(t, n.Consequence(), want)
	}
}

package narration

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestConsequenceOfARefusedWrite(t *testing.T) {
	for code, want := range map[model.Code]string{model.CodeOK: "This writes", model.CodeBadVersion: "ZooKeeper refuses"} {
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
		{nil, steps{write}, "Not known: it is being worked out"},
		{nil, steps{goOffline, logLine}, "Only in the controller's memory; nothing is written or sent"},
		{nil, steps{stop("clicks", false), logLine}, "Sends StopReplica delete=false; nothing is written"},
		{nil, steps{write, stopReplica, stop("clicks", false)}, "This writes to ZooKeeper; the brokers stop replicas"},
		{nil, steps{removePartition, tell}, "Once the brokers are told, clients can no longer read or write"},
		{nil, steps{deleteZnode, dequeue}, "This completes the deletion"},
		{steps{clean}, steps{write, goOnline, tell}, "This writes to ZooKeeper; broker 1 is told"},
	} {
		expect(t, pausedBefore(model.EffectGrain, c.taken, c.ahead).Consequence(), c.want)
	}
}

func TestABrokerLeavesOnlyTheISRsThatShrink(t *testing.T) {
	state := func(leader int32, isr ...int32) []byte {
		return model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: isr}})
	}
	for want, c := range map[string]struct{ before, after []byte }{
		"Broker 1 leaves 1 ISR in ZooKeeper":         {state(2, 1, 2), state(2, 2)},
		"Leader and ISR change in ZooKeeper":         {state(1, 1, 2), state(model.NoLeader, 2)},
		"The leader changes in ZooKeeper":            {state(1, 1), state(model.NoLeader, 1)},
		"Only the leader epoch changes in ZooKeeper": {state(model.NoLeader, 1), state(model.NoLeader, 1)},
	} {
		n := pausedBefore(model.EffectGrain, nil, steps{write, stopReplica})
		n.Frame.Forecast.Records[0].Keep(model.Znode{Data: c.before}, model.Znode{Path: write.Ops[0].Path, Data: c.after})
		expect(t, n.Consequence(), want)
	}
}

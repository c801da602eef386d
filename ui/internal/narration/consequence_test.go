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
		{nil, steps{write, stopReplica, stop("clicks", false)}, "Broker 1 leaves 1 ISR in ZooKeeper; the brokers stop replicas"},
		{nil, steps{removePartition, tell}, "Once the brokers are told, clients can no longer read or write"},
		{nil, steps{deleteZnode, dequeue}, "This completes the deletion"},
		{steps{clean}, steps{write, goOnline, tell}, "This writes to ZooKeeper; broker 1 is told"},
	} {
		expect(t, pausedBefore(model.EffectGrain, c.taken, c.ahead).Consequence(), c.want)
	}
}

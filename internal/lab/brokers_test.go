package lab

import (
	"context"
	"maps"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// A controller that has just lost its role knows no brokers. The lab must still show a broker whose
// process is up as running, not as down.
func TestBrokersReportsProcessStateWhenControllerKnowsNoBrokers(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	l, err := Start(ctx, Options{Brokers: 2, NoTopics: true})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if _, err := l.Operate(ctx, command.KillBroker{Broker: 2}); err != nil {
		t.Fatal(err)
	}

	emptyView := model.NewCluster().Freeze()
	got := map[int32]string{}
	for _, broker := range l.Brokers(emptyView) {
		got[broker.ID] = string(broker.State)
	}

	want := map[int32]string{1: "running", 2: "down"}
	if !maps.Equal(got, want) {
		t.Errorf("broker states: got %v, want %v", got, want)
	}
}

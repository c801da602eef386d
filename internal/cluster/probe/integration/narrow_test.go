package integration_test

import (
	"errors"
	"testing"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/labtest"
	"kstate/model/command"
	"kstate/zkwatch"
)

// askAbout probes the brokers with a snapshot of one topic.
func (l *probedLab) askAbout(topic string) (state.BrokerAnswers, error) {
	ctx := l.T.Context()
	conn, err := source.Connect(ctx, zkwatch.Options{Servers: l.Cluster().Addr()})
	if err != nil {
		l.T.Fatal(err)
	}
	defer conn.Close()

	snap, err := source.ReadSnapshot(ctx, conn, source.Extent{Topics: func(name string) bool { return name == topic }})
	if err != nil {
		l.T.Fatal(err)
	}
	return l.prober.Ask(ctx, snap, state.ClusterOf(snap), conn.Do)
}

func TestNarrowRoundOnlyConfirmsThatAllIsWell(t *testing.T) {
	l := startProbedLabWith(t, "t", "other")
	l.prober.ContactTimeout = labtest.Timeout
	l.prober.RequestTimeout = labtest.Timeout

	for topic, wantLogs := range map[string]int{"t": 1, "new": 0} {
		answers, err := l.askAbout(topic)
		if err != nil {
			t.Fatalf("%s: %v", topic, err)
		}
		if b := answers.Brokers[1]; len(b.Logs) != wantLogs || b.Strays != nil {
			t.Errorf("%s: got the logs %v and the strays %v, want nothing of other topics", topic, b.Logs, b.Strays)
		}
	}

	l.Do(command.SetBehavior{Broker: 2, Behavior: command.Lagging})
	l.produce()
	if _, err := l.askAbout("t"); !errors.Is(err, probe.ErrNeedsAllTopics) {
		t.Errorf("with a lagging follower: got the error %v, want %v", err, probe.ErrNeedsAllTopics)
	}
}

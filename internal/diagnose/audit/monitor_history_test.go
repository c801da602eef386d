package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check the findings that no single snapshot shows, and that a Monitor derives from the
// changes it sees. They start from healthyCluster (cluster_test.go), where brokers 1 to 3 all hold
// t-0, and pass it to the monitor after each change.

// A flapWatcher shows a Monitor a series of changes to a cluster, one per second.
type flapWatcher struct {
	cluster *cluster
	monitor Monitor
	elapsed time.Duration
}

// observeWrite gives a znode a new zxid, and updates the monitor.
func (w *flapWatcher) observeWrite(path string) {
	w.elapsed += time.Second
	w.cluster.Znodes.Edit(path).Mzxid = int64(w.elapsed)
	dashboardText(&w.monitor, w.cluster.freeze(), w.elapsed)
}

// checkFlapping checks whether broker 1's replica of t-0 counts as flapping. If so, that must be the
// first concern, and must replace the advice to elect it.
func (w *flapWatcher) checkFlapping(t *testing.T, when string, kind rules.Kind, want bool) {
	t.Helper()
	attention := w.monitor.last
	replica := model.Replica{TopicPartition: model.TP("t", 0), Broker: 1}
	wantEqual(t, when+": marked as flapping for the election dialog", attention.Flapping[replica], want)

	first := attention.Concerns[0]
	wantEqual(t, when+": first concern is about flapping", rules.Kind(first.Kind) == kind, want)
	advisesElection := slices.ContainsFunc(first.Fix, func(fix model.Fix) bool { return fix.Tried })
	wantEqual(t, when+": election is advised", advisesElection, !want)
}

// flapLimit is how many restarts or ISR drops within state.FlapWindow count as flapping.
const flapLimit = 3

func TestFlappingBrokerIsNotElected(t *testing.T) {
	flaps := map[rules.Kind]func(w *flapWatcher){
		rules.BrokerFlapping: func(w *flapWatcher) {
			w.cluster.Znodes.Edit(model.BrokerIDPath(1)).Czxid++
			w.observeWrite(model.BrokerIDPath(1))
		},
		rules.ReplicaFlapping: func(w *flapWatcher) {
			w.cluster.setState("t-0", leader(2), isr(2, 3))
			w.observeWrite(statePath("t-0"))
			w.cluster.setState("t-0", leader(2), isr(2, 3, 1))
			w.observeWrite(statePath("t-0"))
		},
	}
	for kind, flap := range flaps {
		t.Run(string(kind), func(t *testing.T) {
			// Broker 1 is the preferred leader of t-0 and in sync, so it would normally be elected.
			w := &flapWatcher{cluster: clusterWith(withState("t-0", leader(2), isr(2, 3, 1)))}
			w.observeWrite("/")

			for count := 1; count <= flapLimit; count++ {
				flap(w)
				w.checkFlapping(t, fmt.Sprintf("after %d flaps", count), kind, count == flapLimit)
			}

			w.elapsed += state.FlapWindow
			w.observeWrite("/")
			w.checkFlapping(t, "after a quiet period", kind, false)
		})
	}
}

func TestDeadBrokerKeepsFlappingOnlyIfItHasReplicas(t *testing.T) {
	tests := []struct {
		name              string
		broker            int32
		wantStillFlapping bool
	}{
		{"broker with replicas", 3, true},
		{"broker without replicas", 4, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(withBroker(tt.broker))
			var m Monitor
			var elapsed time.Duration

			// The monitor sees the first registration, and then one restart per second.
			for restarts := range flapLimit + 1 {
				znode := c.Znodes.Edit(model.BrokerIDPath(tt.broker))
				znode.Czxid++
				znode.Mzxid = int64(elapsed)
				elapsed += time.Second
				m.Check(c.freeze(), observerFrame(elapsed))
				wantFindingIf(t, restarts == flapLimit, m.znodeFindings, rules.BrokerFlapping)
			}

			c.removeBrokers(tt.broker)
			m.Check(c.freeze(), observerFrame(elapsed+time.Second))
			wantFindingIf(t, tt.wantStillFlapping, m.znodeFindings, rules.BrokerFlapping)
		})
	}
}

// Records are lost if a leader's log ends below a high watermark that was seen earlier.
func TestMonitorReportsFallingLogEndOffset(t *testing.T) {
	const noFinding = ""
	steps := []struct {
		name           string
		minute         time.Duration
		topicCzxid     int64
		watermark, end int64
		want           model.Severity
	}{
		{name: "first poll", minute: 1, topicCzxid: 1, watermark: 100, end: 120, want: noFinding},
		{name: "uncommitted records are gone", minute: 2, topicCzxid: 1, watermark: 50, end: 100, want: noFinding},
		{
			name: "committed records are gone", minute: 3, topicCzxid: 1, watermark: 70, end: 70,
			want: model.SeverityError,
		},
		{name: "59 minutes later", minute: 62, topicCzxid: 1, watermark: 80, end: 80, want: model.SeverityError},
		{name: "an hour later", minute: 63, topicCzxid: 1, watermark: 200, end: 200, want: model.SeverityInfo},
		{name: "topic was recreated", minute: 64, topicCzxid: 2, watermark: 0, end: 0, want: noFinding},
	}

	var m Monitor
	c := clusterWith(withBroker3Down)
	for _, step := range steps {
		now := step.minute * time.Minute
		c.Znodes.Edit(model.TopicPath("t")).Czxid = step.topicCzxid
		c.Brokers = state.BrokerAnswers{} // start a new poll
		c.response(1).Positions = []state.Position{
			{TopicPartition: model.TP("t", 0), TopicCzxid: step.topicCzxid, HighWatermark: step.watermark, End: step.end},
		}
		c.Brokers.At = now.Milliseconds()

		updateFindings(&m, c, now)

		concern := concernOfKind(&m, rules.LogEndFell)
		wantEqual(t, step.name+": severity", concern.Severity, step.want)
		if step.want != noFinding {
			wantContains(t, concern.Text, "100 to 70 on broker 1; broker 3 may still have")
		}
	}
}

// The monitor sees two states of t-0. In the second, broker 1 is the leader and alone in the ISR.
func TestMonitorReportsObservedUncleanElection(t *testing.T) {
	tests := []struct {
		name        string
		before      []stateField
		writes      int32 // to the state znode; the monitor sees only the last
		wantUnclean bool
	}{
		{name: "was out of sync", before: []stateField{leader(3), isr(3)}, writes: 1, wantUnclean: true},
		{name: "had no leader to catch up with", before: []stateField{noLeader, isr(3)}, writes: 3, wantUnclean: true},
		{name: "was in sync", before: []stateField{leader(3), isr(3, 1)}, writes: 1},
		{name: "may have caught up in between", before: []stateField{leader(3), isr(3)}, writes: 2},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var m Monitor
			c := clusterWith(withBroker3Down, withState("t-0", tt.before...))
			updateFindings(&m, c, 0)

			c.Apply(model.Znode{
				Path: statePath("t-0"),
				Data: encodeState(leader(1), isr(1), leaderEpoch(1)),
				Stat: model.Stat{Version: tt.writes},
			})
			updateFindings(&m, c, time.Minute)

			concern := concernOfKind(&m, rules.UncleanElection)
			wantEqual(t, "warns of an unclean election", concern.Severity == model.SeverityWarning, tt.wantUnclean)
			actions := actionsOf(&m.Try().Concerns[0].Fix[0].Remedy)
			wantEqual(t, actions+": saves the logs first", strings.HasPrefix(actions, "save-logs [3]"), tt.wantUnclean)
		})
	}
}

package audit

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A broker is flapping if it keeps restarting, and a replica if it keeps dropping out of the ISR. No single
// snapshot shows that, so these tests show a Monitor a series of changes. They start from healthyCluster
// (cluster_test.go), where brokers 1 to 3 all hold t-0.

// flapLimit is how many restarts or ISR drops within state.FlapWindow count as flapping.
const flapLimit = 3

// A flapWatcher changes a cluster, and shows each change to a Monitor a second after the previous one.
type flapWatcher struct {
	cluster   *cluster
	monitor   Monitor
	elapsed   time.Duration
	zxid      int64
	dashboard *model.Attention // the monitor's latest result
}

// newFlapWatcher returns a flapWatcher whose monitor has seen the cluster once.
func newFlapWatcher(c *cluster) *flapWatcher {
	w := &flapWatcher{cluster: c, zxid: 1}
	w.writeUnrelatedZnode()
	return w
}

func (w *flapWatcher) restartBroker(id int32) {
	registration := w.cluster.Znodes.Edit(model.BrokerIDPath(id))
	registration.Czxid++
	w.commit(model.BrokerIDPath(id))
}

func (w *flapWatcher) setISROfT0(ids ...int32) {
	w.cluster.setState("t-0", leader(2), isr(ids...))
	w.commit(statePath("t-0"))
}

func (w *flapWatcher) writeUnrelatedZnode() { w.commit("/") }

// commit marks a znode as modified, and lets the monitor see it.
func (w *flapWatcher) commit(path string) {
	w.zxid++
	w.cluster.Znodes.Edit(path).Mzxid = w.zxid
	w.elapsed += time.Second
	w.dashboard = observe(&w.monitor, w.cluster.freeze(), w.elapsed)
}

// checkFlapping checks whether broker 1's replica of t-0 counts as flapping. If so, that must be the
// first concern, and must replace the advice to elect it.
func (w *flapWatcher) checkFlapping(t *testing.T, when string, kind rules.Kind, want bool) {
	t.Helper()
	replica := model.Replica{TopicPartition: model.TP("t", 0), Broker: 1}
	wantEqual(t, when+": marked as flapping for the election dialog", w.dashboard.Flapping[replica], want)

	first := w.dashboard.Concerns[0]
	wantEqual(t, when+": first concern is about flapping", rules.Kind(first.Kind) == kind, want)

	// The election is the only fix here that kstate can simulate.
	isElection := func(fix model.Fix) bool { return fix.Tried }
	wantEqual(t, when+": election is advised", slices.ContainsFunc(first.Fix, isElection), !want)
}

func TestFlappingBrokerIsNotElected(t *testing.T) {
	flaps := map[rules.Kind]func(w *flapWatcher){
		rules.BrokerFlapping: func(w *flapWatcher) { w.restartBroker(1) },
		rules.ReplicaFlapping: func(w *flapWatcher) {
			w.setISROfT0(2, 3)
			w.setISROfT0(2, 3, 1)
		},
	}
	for kind, flap := range flaps {
		t.Run(string(kind), func(t *testing.T) {
			// Broker 1 is the preferred leader of t-0 and in sync, so it would normally be elected.
			w := newFlapWatcher(clusterWith(withState("t-0", leader(2), isr(2, 3, 1))))

			for count := 1; count <= flapLimit; count++ {
				flap(w)
				w.checkFlapping(t, fmt.Sprintf("after %d flaps", count), kind, count == flapLimit)
			}

			w.elapsed += state.FlapWindow
			w.writeUnrelatedZnode()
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
				registration := c.Znodes.Edit(model.BrokerIDPath(tt.broker))
				registration.Czxid++
				registration.Mzxid = registration.Czxid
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

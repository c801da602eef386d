package whatif

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These tests check the prediction of what stopping a broker does to its partitions.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

func TestStopResultsListNewLeadersAndHarm(t *testing.T) {
	type result struct {
		leader   int32
		strategy model.Strategy
		harm     model.StopHarm
	}
	tests := []struct {
		name       string
		snap       *state.Snapshot
		controlled bool
		want       []result // of stopping broker 2
	}{
		{name: "a follower crashes", snap: smallCluster(ledBy(1), withISR(1, 2))},
		{
			name: "a needed follower crashes",
			snap: withSetting(smallCluster(ledBy(1), withISR(1, 2)), "min.insync.replicas", "2"),
			want: []result{{leader: 1, harm: model.StopRejectsWrites}},
		},
		{
			name: "the leader crashes",
			snap: smallCluster(ledBy(2), withISR(1, 2)),
			want: []result{{leader: 1, strategy: model.OfflineStrategy}},
		},
		{
			name:       "the leader shuts down",
			snap:       smallCluster(ledBy(2), withISR(1, 2)),
			controlled: true,
			want:       []result{{leader: 1, strategy: model.ControlledShutdownStrategy}},
		},
		{
			name: "the last in-sync replica crashes",
			snap: smallCluster(ledBy(2), withISR(2)),
			want: []result{{leader: model.NoLeader, strategy: model.OfflineStrategy, harm: model.StopTakesOffline}},
		},
		{
			name:       "the last in-sync replica shuts down",
			snap:       smallCluster(ledBy(2), withISR(2)),
			controlled: true,
			want:       []result{{leader: model.NoLeader, strategy: model.ControlledShutdownStrategy, harm: model.StopIsHeldUp}},
		},
		{
			name:       "an unclean election follows the shutdown",
			snap:       withSetting(smallCluster(ledBy(2), withISR(2)), model.UncleanSetting, "true"),
			controlled: true,
			want:       []result{{leader: 1, strategy: model.OfflineStrategy, harm: model.StopLosesRecords}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			before := mustAdopt(t, tt.snap)
			after := before.Fork()
			defer after.Close()

			after.TraceStop()
			if tt.controlled {
				if err := after.ShutDown(2); err != nil {
					t.Fatal(err)
				}
			}
			if err := after.Change(brokerDown(2)); err != nil {
				t.Fatal(err)
			}

			var got []result
			for _, r := range after.StopResults(before, Compare(before, after)) {
				got = append(got, result{leader: r.Verdict.Leader, strategy: r.Verdict.Strategy, harm: r.Harm})
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("got %+v, want %+v", got, tt.want)
			}
		})
	}
}

func TestShutDownFailsForBrokerThatIsDown(t *testing.T) {
	c := mustAdopt(t, smallCluster(ledBy(1), withISR(1, 2)))
	c.TraceStop()

	const want = "the controller would reject broker 3's shutdown request"
	if got := fmt.Sprint(c.ShutDown(3)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

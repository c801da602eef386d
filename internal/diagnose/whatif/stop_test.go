package whatif

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// adopted returns a Copy of snap under its current controller, which is closed when the test ends.
func adopted(t *testing.T, snap *state.Snapshot) *Copy {
	t.Helper()
	c, err := Adopt(snap, state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestStopResultsListNewLeadersAndHarm(t *testing.T) {
	type result struct {
		leader   int32
		strategy model.Strategy
		harm     model.StopHarm
	}
	for name, c := range map[string]struct {
		snap       *state.Snapshot
		controlled bool
		want       []result // of stopping broker 2
	}{
		"a follower crashes": {snap: ledBy(1, "1,2")},
		"a needed follower crashes": {
			snap: withSetting(ledBy(1, "1,2"), "min.insync.replicas", "2"),
			want: []result{{leader: 1, harm: model.StopRejectsWrites}},
		},
		"the leader crashes": {
			snap: ledBy(2, "1,2"),
			want: []result{{leader: 1, strategy: model.OfflineStrategy}},
		},
		"the leader shuts down": {
			snap: ledBy(2, "1,2"), controlled: true,
			want: []result{{leader: 1, strategy: model.ControlledShutdownStrategy}},
		},
		"the last in-sync replica crashes": {
			snap: ledBy(2, "2"),
			want: []result{{leader: model.NoLeader, strategy: model.OfflineStrategy, harm: model.StopTakesOffline}},
		},
		"the last in-sync replica shuts down": {
			snap: ledBy(2, "2"), controlled: true,
			want: []result{{leader: model.NoLeader, strategy: model.ControlledShutdownStrategy, harm: model.StopIsHeldUp}},
		},
		"an unclean election follows the shutdown": {
			snap: withSetting(ledBy(2, "2"), model.UncleanSetting, "true"), controlled: true,
			want: []result{{leader: 1, strategy: model.OfflineStrategy, harm: model.StopLosesRecords}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			before := adopted(t, c.snap)
			after := before.Fork()
			defer after.Close()

			after.TraceStop()
			if c.controlled {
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
			if !slices.Equal(got, c.want) {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}

func TestShutDownFailsForABrokerThatIsDown(t *testing.T) {
	c := adopted(t, ledBy(1, "1,2"))
	c.TraceStop()

	const want = "the controller would reject broker 3's shutdown request"
	if got := fmt.Sprint(c.ShutDown(3)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

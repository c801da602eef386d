package whatif

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// Brokers start in any order, some with an empty disk, and then the controller changes.
func TestAPartLosesWhatTheWholeClusterLoses(t *testing.T) {
	losing, overstated := 0, 0
	for seed := range uint64(rounds.Of(300, 5000)) {
		r := rand.New(rand.NewPCG(seed, 0))
		snap := anyCluster(r)
		snap.Config.Settings = snap.Config.Settings.WithRecorded("the test", model.UncleanSetting, fmt.Sprint(seed%2 == 0))
		whole := state.ClusterOf(snap)
		if len(whole.ZnodeErrors()) > 0 || snap.Znodes.Find(model.FeaturePath) != nil {
			continue
		}
		var steps []model.Change
		for _, i := range r.Perm(6) {
			id := int32(i + 1)
			if whole.View().IsLive(id) {
				continue
			}
			if r.IntN(4) == 0 {
				steps = append(steps, model.Change{Do: "lose_disk", Broker: id})
			}
			steps = append(steps, model.Change{Do: "broker_up", Broker: id})
		}
		steps = append(steps[:r.IntN(len(steps)+1)], model.Change{Do: "delete", Path: model.ControllerPath})
		lost := func(part *state.Snapshot) (names []string, ok bool) {
			c, err := Adopt(part, whole)
			if err != nil {
				return nil, false
			}
			defer c.Close()
			ok = c.Change(steps...) == nil && c.Active()
			return slices.Sorted(slices.Values(Names(c.Lost()))), ok
		}
		want, ok := lost(snap)
		part := PartFor(Question{Required: SuspectTopics(whole)}, snap, whole, 0)
		got, _ := lost(part.Snapshot)
		if !ok {
			continue
		}
		if len(got) > len(want) { // a controller may fail at an election
			overstated++
		}
		if slices.ContainsFunc(want, func(name string) bool { return !slices.Contains(got, name) }) {
			t.Errorf("seed %d: the part loses %v, the whole cluster %v", seed, got, want)
		}
		losing += min(len(want), 1)
	}
	if losing < 10 || overstated > losing/4 {
		t.Errorf("%d clusters lose records, and the part overstates the loss of %d", losing, overstated)
	}
}

// The topic looks half deleted, so the current controller may skip its election when broker 3 starts.
// A new controller would not.
func TestAnOmittedPartitionStaysAtRiskUntilTheControllerMoves(t *testing.T) {
	snap := ledBy(model.NoLeader, "2")
	c, err := Adopt(onlyTopics(snap, nil, nil), state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	if err := c.Change(model.Change{Do: "broker_up", Broker: 3}); err != nil {
		t.Fatal(err)
	}
	if lost := c.Lost(); len(lost) > 0 {
		t.Errorf("starting the broker loses %v", lost)
	}

	if err := c.Change(model.Change{Do: "delete", Path: model.ControllerPath}); err != nil {
		t.Fatal(err)
	}
	if losses := c.brokers.losses; len(losses) != 1 || losses[0].If != state.IfRequestRemoved {
		t.Errorf("after the failover, the losses are %+v", losses)
	}
}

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

// A simulation on the topics that PartFor selects must find every partition that would lose records in the
// whole cluster. It may find more now and then, because the whole cluster's controller can fail at an election.
// The random clusters come from random_cluster_test.go.
func TestPartFindsEveryLossOfWholeCluster(t *testing.T) {
	var clustersWithLoss, overstated int
	for seed := range uint64(rounds.Of(300, 5000)) {
		r := rand.New(rand.NewPCG(seed, 0))
		snap := anyCluster(r)
		allowsUnclean := seed%2 == 0
		snap.Config.Settings = snap.Config.Settings.WithRecorded("the test", model.UncleanSetting, fmt.Sprint(allowsUnclean))
		whole := state.ClusterOf(snap)
		if len(whole.ZnodeErrors()) > 0 || snap.Znodes.Find(model.FeaturePath) != nil {
			continue // malformed znodes and finalized features are beside the point here
		}
		steps := randomRecovery(r, whole.View())

		want, ok := lostPartitions(snap, whole, steps)
		part := PartFor(Question{Required: SuspectTopics(whole)}, snap, whole, 0)
		got, _ := lostPartitions(part.Snapshot, whole, steps)
		if !ok {
			continue
		}

		for _, partition := range want {
			if !slices.Contains(got, partition) {
				t.Errorf("seed %d: the part loses records in %v, want %s among them", seed, got, partition)
			}
		}
		if len(want) > 0 {
			clustersWithLoss++
		}
		if len(got) > len(want) {
			overstated++
		}
	}

	if clustersWithLoss < 10 {
		t.Errorf("%d clusters lose records, want at least 10 for a meaningful comparison", clustersWithLoss)
	}
	if overstated > clustersWithLoss/4 {
		t.Errorf("the part overstates the loss of %d clusters, want at most %d", overstated, clustersWithLoss/4)
	}
}

// randomRecovery returns steps that start some of the dead brokers in a random order, a quarter of them
// with an empty disk, and then cause a controller failover.
func randomRecovery(r *rand.Rand, view *model.View) []model.Change {
	var steps []model.Change
	for _, index := range r.Perm(randomBrokers) {
		id := int32(index + 1)
		if view.IsLive(id) {
			continue
		}
		if r.IntN(4) == 0 {
			steps = append(steps, loseDisk(id))
		}
		steps = append(steps, brokerUp(id))
	}

	steps = steps[:r.IntN(len(steps)+1)]
	return append(steps, controllerFailover)
}

// lostPartitions applies the steps to a Copy of snap and returns the partitions that lose records.
// ok reports whether all steps succeeded and left an active controller.
func lostPartitions(snap *state.Snapshot, whole *state.Cluster, steps []model.Change) (names []string, ok bool) {
	c, err := Adopt(snap, whole)
	if err != nil {
		return nil, false
	}
	defer c.Close()

	err = c.Change(steps...)
	return Names(c.Lost()), err == nil && c.Active()
}

package whatif

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// To save time, kstate simulates only a part of a large cluster: the topics that PartFor selects. That
// simulation must find every partition that would lose records in the whole cluster. Now and then it may
// overstate the loss, because the whole cluster's controller can fail at an election.
func TestPartFindsEveryLossOfWholeCluster(t *testing.T) {
	var clustersWithLoss, clustersOverstated int
	for seed := range uint64(rounds.Of(300, 5000)) {
		whole, part, ok := simulateWholeAndPart(seed)
		if !ok {
			continue
		}

		for _, partition := range whole.lost {
			if !slices.Contains(part.lost, partition) {
				t.Errorf("seed %d: the part loses records in %v, want %s among them", seed, part.lost, partition)
			}
		}
		if len(whole.lost) > 0 {
			clustersWithLoss++
		}
		if len(part.lost) > len(whole.lost) {
			clustersOverstated++
		}
	}

	const minClustersWithLoss = 10
	if clustersWithLoss < minClustersWithLoss {
		t.Errorf("%d clusters lose records, want at least %d for a meaningful comparison",
			clustersWithLoss, minClustersWithLoss)
	}

	// A part that always predicted a loss would pass the checks above, but would be useless.
	if maxOverstated := clustersWithLoss / 4; clustersOverstated > maxOverstated {
		t.Errorf("the part overstates the loss of %d clusters, want at most %d", clustersOverstated, maxOverstated)
	}
}

// simulateWholeAndPart draws a cluster (see random_cluster_test.go) and a recovery of its dead brokers. It
// simulates the recovery on the whole cluster and on a part. ok is false if the seed gives nothing to compare.
func simulateWholeAndPart(seed uint64) (whole, part recoveryResult, ok bool) {
	r := rand.New(rand.NewPCG(seed, 0))
	allowsUnclean := seed%2 == 0
	snap := withUncleanDefault(anyCluster(r), allowsUnclean)
	cluster := state.ClusterOf(snap)

	hasMalformedZnodes := len(cluster.ZnodeErrors()) > 0
	hasFinalizedFeatures := snap.Znodes.Find(znode.FeaturePath) != nil
	if hasMalformedZnodes || hasFinalizedFeatures {
		return recoveryResult{}, recoveryResult{}, false // these are beside the point here
	}

	steps := randomRecovery(r, cluster.View())
	whole = simulateRecovery(snap, cluster, steps)
	part = simulateRecovery(smallestPart(snap, cluster), cluster, steps)
	return whole, part, whole.completed
}

// withUncleanDefault sets the brokers' unclean.leader.election.enable in snap, and returns snap.
func withUncleanDefault(snap *state.Snapshot, enabled bool) *state.Snapshot {
	const source = "the test" // how messages refer to the setting's origin
	snap.Config.Settings = snap.Config.Settings.WithRecorded(source, model.UncleanSetting, fmt.Sprint(enabled))
	return snap
}

// smallestPart returns what PartFor selects if it has no room for a sample. Only the suspect topics are
// required, which are those that a controller may fail on.
func smallestPart(snap *state.Snapshot, cluster *state.Cluster) *state.Snapshot {
	const maxSampledPartitions = 0
	question := Question{Required: SuspectTopics(cluster)}
	return PartFor(question, snap, cluster, maxSampledPartitions).Snapshot
}

// randomRecovery returns steps that start some of the dead brokers in a random order, a quarter of them
// with an empty disk, and then cause a controller failover.
func randomRecovery(r *rand.Rand, view *model.View) []finding.Change {
	var steps []finding.Change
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

	// The failover may come at any point, and then the remaining steps are dropped.
	stepsTaken := r.IntN(len(steps) + 1)
	return append(steps[:stepsTaken], controllerFailover)
}

type recoveryResult struct {
	completed bool     // all steps succeeded, and left an active controller
	lost      []string // the partitions that lost records
}

// simulateRecovery applies the steps to a Copy of snap, which may be just a part of the cluster.
func simulateRecovery(snap *state.Snapshot, cluster *state.Cluster, steps []finding.Change) recoveryResult {
	c, err := Adopt(snap, cluster)
	if err != nil {
		return recoveryResult{completed: false}
	}
	defer c.Close()

	err = c.Change(steps...)
	return recoveryResult{completed: err == nil && c.Active(), lost: Names(c.Lost())}
}

package rules

import (
	"slices"

	"kstate/model"
)

// findIsolatedLeaders reports, by broker ID, which leaders are the likely cause of their followers' lag. A leader
// qualifies if several followers lag behind it, none of them lags behind another leader, and it is alone in the
// ISR of every affected partition.
func (c *knownCluster) findIsolatedLeaders() map[int32]bool {
	laggingFollowers := map[int32][]int32{} // by leader
	hasInSyncFollower := map[int32]bool{}   // by leader, counting only the affected partitions
	leadersAhead := map[int32]int{}         // by follower: how many leaders it lags behind

	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if !p.IsUnderReplicated() {
			continue
		}

		// Replicas that a reassignment is adding are expected to lag.
		leader := p.Leader()
		for _, follower := range model.Without(c.laggingReplicas(tp, p), p.Assignment.Adding) {
			if len(p.ISR()) > 1 {
				hasInSyncFollower[leader] = true
			}
			if !slices.Contains(laggingFollowers[leader], follower) {
				laggingFollowers[leader] = append(laggingFollowers[leader], follower)
				leadersAhead[follower]++
			}
		}
	}

	lagsBehindOthers := func(follower int32) bool { return leadersAhead[follower] > 1 }
	isolated := map[int32]bool{}
	for leader, followers := range laggingFollowers {
		isolated[leader] = len(followers) > 1 &&
			!hasInSyncFollower[leader] &&
			!slices.ContainsFunc(followers, lagsBehindOthers)
	}
	return isolated
}

package rules

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file finds the followers that are themselves the likely reason why their replicas stay out of the
// ISR. Each gets a single replicationStall instead of one for each leader. See known_stalls.go for the
// kinds of stalls.

// followerSymptoms sums up the observations of one follower's stalled replicas.
type followerSymptoms struct {
	leaders       []int32 // of the stalled partitions, with duplicates
	lacksRecords  bool    // it is behind on some stalled partition
	fetchesOthers bool    // it keeps fetching other partitions from one of the leaders
	isGrowing     bool    // a log that is falling behind is still growing
}

// findSlowFollowers returns the followers that appear too slow to keep up. It maps each one to a
// single replicationStall that covers all the leaders involved.
//
// A follower counts as slow if it is replicating but still falling behind. It also counts if it is
// making no progress fetching from several leaders, because a slow follower receives records in
// bursts and can appear to have stopped.
func (c *knownCluster) findSlowFollowers() map[int32]*replicationStall {
	slow := map[int32]*replicationStall{}
	for follower, symptoms := range c.symptomsByFollower() {
		leaders := slices.Compact(slices.Sorted(slices.Values(symptoms.leaders)))
		seemsStopped := len(leaders) > 1 && !symptoms.fetchesOthers
		if symptoms.isGrowing || seemsStopped {
			slow[follower] = &replicationStall{
				kind:           FollowerNotFetching,
				connectionEnds: append([]int32{follower}, leaders...),
				leader:         leaders[0],
				merelySlow:     symptoms.isGrowing,
				caughtUp:       !symptoms.lacksRecords,
			}
		}
	}
	return slow
}

// symptomsByFollower returns the symptoms of each stalled follower. It ignores the replicas that a
// suspect leader is keeping out of the ISR, because they say nothing about the follower.
func (c *knownCluster) symptomsByFollower() map[int32]followerSymptoms {
	suspectLeaders := c.findSuspectLeaders()
	byFollower := map[int32]followerSymptoms{}

	for _, stalled := range c.answers().Symptoms.StalledFollowers {
		stall := c.classifyStall(stalled)
		if stall == nil || (stall.kind == ISRNotExpanding && suspectLeaders[stall.leader]) {
			continue
		}

		symptoms := byFollower[stalled.Follower]
		symptoms.leaders = append(symptoms.leaders, stall.leader)
		switch stall.kind {
		case LogNotReplicating:
			symptoms.lacksRecords = true
			symptoms.fetchesOthers = true
		case FollowerNotFetching:
			symptoms.lacksRecords = true
			if c.isLogGrowing(stalled) {
				symptoms.isGrowing = true
			}
		}
		byFollower[stalled.Follower] = symptoms
	}
	return byFollower
}

// findSuspectLeaders returns the leaders that appear to be keeping caught-up followers out of the
// ISR. A leader qualifies if it has several such followers, or one that is known to be fetching. A
// single matching offset proves nothing, because a follower of an idle partition looks caught up
// even if it has stopped fetching.
func (c *knownCluster) findSuspectLeaders() map[int32]bool {
	suspects := map[int32]bool{}
	previousFollower := map[int32]int32{} // by leader

	for _, stalled := range c.answers().Symptoms.StalledFollowers {
		stall := c.classifyStall(stalled)
		if stall == nil || stall.kind != ISRNotExpanding {
			continue
		}

		previous, found := previousFollower[stall.leader]
		keepsSeveralOut := found && previous != stalled.Follower
		if c.isLogGrowing(stalled) || keepsSeveralOut {
			suspects[stall.leader] = true
		}
		previousFollower[stall.leader] = stalled.Follower
	}
	return suspects
}

func (c *knownCluster) isLogGrowing(stalled state.StalledFollower) bool {
	log, _ := c.answers().Log(stalled.Follower, stalled.TopicPartition())
	return log.Growth > 0
}

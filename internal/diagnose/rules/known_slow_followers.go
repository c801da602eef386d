package rules

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file finds the followers that are themselves the likely reason why their replicas stay out of the ISR.
//
// Its input is the stalled replicas: those that made no progress toward the ISR between two queries
// of the brokers. classifyStall gives each one a kind:
//
//   - FollowerNotFetching: the follower gets too few records, or none, from the leader.
//   - LogNotReplicating: the follower fetches other partitions from the leader, but not this one.
//   - ISRNotExpanding: the follower has caught up, but the leader doesn't add it to the ISR.
//
// Stalled replicas are normally reported per leader, each group as one replicationStall. Those of a slow
// follower form a single group instead.

// followerSymptoms sums up the observations of one follower's stalled replicas.
type followerSymptoms struct {
	leaders []int32 // the leaders of the stalled partitions, with duplicates

	lacksRecords           bool // it is behind on some stalled partition
	fetchesOtherPartitions bool // it keeps fetching other partitions from one of the leaders
	fetchesTooSlowly       bool // one of its logs is growing, but still falling behind
}

// findSlowFollowers returns the followers that appear too slow to keep up. It maps each one to a
// single replicationStall that covers all the leaders involved.
func (c *knownCluster) findSlowFollowers() map[int32]*replicationStall {
	slow := map[int32]*replicationStall{}
	for follower, symptoms := range c.symptomsByFollower() {
		leaders := slices.Compact(slices.Sorted(slices.Values(symptoms.leaders)))

		// A slow follower receives records in bursts, so it can appear to have stopped. If it does so
		// with several leaders, it counts as slow too.
		seemsStopped := len(leaders) > 1 && !symptoms.fetchesOtherPartitions
		if !symptoms.fetchesTooSlowly && !seemsStopped {
			continue
		}

		slow[follower] = &replicationStall{
			kind:             FollowerNotFetching,
			connectionEnds:   append([]int32{follower}, leaders...),
			leader:           leaders[0],
			fetchesTooSlowly: symptoms.fetchesTooSlowly,
			hasAllRecords:    !symptoms.lacksRecords,
		}
	}
	return slow
}

// symptomsByFollower returns the symptoms of each follower that has stalled replicas.
func (c *knownCluster) symptomsByFollower() map[int32]followerSymptoms {
	suspectLeaders := c.findSuspectLeaders()
	byFollower := map[int32]followerSymptoms{}

	for _, stalled := range c.answers().Symptoms.StalledFollowers {
		stall := c.classifyStall(stalled)
		if stall == nil {
			continue
		}
		if stall.kind == ISRNotExpanding && suspectLeaders[stall.leader] {
			continue // the leader is to blame, so this says nothing about the follower
		}

		symptoms := byFollower[stalled.Follower]
		symptoms.leaders = append(symptoms.leaders, stall.leader)
		switch stall.kind {
		case LogNotReplicating:
			symptoms.lacksRecords = true
			symptoms.fetchesOtherPartitions = true
		case FollowerNotFetching:
			symptoms.lacksRecords = true
			if c.isLogGrowing(stalled) {
				symptoms.fetchesTooSlowly = true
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
	lastKeptOut := map[int32]int32{} // by leader, the last follower that it was seen to keep out

	for _, stalled := range c.answers().Symptoms.StalledFollowers {
		stall := c.classifyStall(stalled)
		if stall == nil || stall.kind != ISRNotExpanding {
			continue
		}

		last, found := lastKeptOut[stall.leader]
		keepsSeveralOut := found && last != stalled.Follower
		followerIsFetching := c.isLogGrowing(stalled)
		if keepsSeveralOut || followerIsFetching {
			suspects[stall.leader] = true
		}
		lastKeptOut[stall.leader] = stalled.Follower
	}
	return suspects
}

// isLogGrowing reports whether the stalled replica's log grew between the two queries.
func (c *knownCluster) isLogGrowing(stalled state.StalledFollower) bool {
	log, _ := c.answers().Log(stalled.Follower, stalled.TopicPartition())
	return log.Growth > 0
}

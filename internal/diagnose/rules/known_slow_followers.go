package rules

import (
	"slices"
)

// This file finds the followers that are themselves the likely reason why their replicas stay out of the ISR,
// because they are too slow or have stopped fetching.
//
// Its input is the stalled replicas: those that made no progress toward the ISR between two queries
// of the brokers. Each has one of these kinds:
//
//   - FollowerNotFetching: the follower gets too few records, or none, from the leader.
//   - LogNotReplicating: the follower fetches other partitions from the leader, but not this one.
//   - ISRNotExpanding: the follower has caught up, but the leader doesn't add it to the ISR.

// diagnoseFaultyFollowers returns a diagnosis for each follower that appears to be too slow or to have stopped.
func diagnoseFaultyFollowers(replicas []stalledReplica) map[int32]stallDiagnosis {
	suspectLeaders := leadersKeepingFollowersOut(replicas)
	byFollower := map[int32][]stalledReplica{}
	for _, r := range replicas {
		leaderIsToBlame := r.kind == ISRNotExpanding && suspectLeaders[r.leader]
		if !leaderIsToBlame {
			byFollower[r.follower] = append(byFollower[r.follower], r)
		}
	}

	diagnoses := map[int32]stallDiagnosis{}
	for follower, itsReplicas := range byFollower {
		if diagnosis, isFaulty := diagnoseFollower(follower, itsReplicas); isFaulty {
			diagnoses[follower] = diagnosis
		}
	}
	return diagnoses
}

// diagnoseFollower decides from a follower's stalled replicas whether it is at fault. If so, it returns a
// single diagnosis that covers all their leaders.
func diagnoseFollower(follower int32, replicas []stalledReplica) (diagnosis stallDiagnosis, isFaulty bool) {
	var leaders []int32
	countByKind := map[Kind]int{}
	for _, r := range replicas {
		leaders = append(leaders, r.leader)
		countByKind[r.kind]++
	}
	slices.Sort(leaders)
	leaders = slices.Compact(leaders)

	fetchesTooSlowly := slices.ContainsFunc(replicas, stalledReplica.isFetchedTooSlowly)
	fetchesOtherPartitions := countByKind[LogNotReplicating] > 0
	seemsStopped := len(leaders) > 1 && !fetchesOtherPartitions
	if !fetchesTooSlowly && !seemsStopped {
		return stallDiagnosis{}, false
	}

	// Both faults get the same kind, because a slow follower receives records in bursts and can appear to
	// have stopped.
	return stallDiagnosis{
		kind:             FollowerNotFetching,
		leader:           leaders[0],
		connectionEnds:   append([]int32{follower}, leaders...),
		fetchesTooSlowly: fetchesTooSlowly,
		hasAllRecords:    countByKind[ISRNotExpanding] == len(replicas),
	}, true
}

// isFetchedTooSlowly reports whether the replica's log is growing, but not enough to gain on the leader.
func (r stalledReplica) isFetchedTooSlowly() bool {
	return r.kind == FollowerNotFetching && r.logIsGrowing
}

// leadersKeepingFollowersOut returns the leaders that appear to be keeping caught-up followers out of the
// ISR. A leader qualifies if it has several such followers, or one that is known to be fetching. A
// single matching offset proves nothing, because a follower of an idle partition looks caught up
// even if it has stopped fetching.
func leadersKeepingFollowersOut(replicas []stalledReplica) map[int32]bool {
	suspects := map[int32]bool{}
	followersKeptOut := map[int32][]int32{} // by leader

	for _, r := range replicas {
		if r.kind != ISRNotExpanding {
			continue
		}
		if !slices.Contains(followersKeptOut[r.leader], r.follower) {
			followersKeptOut[r.leader] = append(followersKeptOut[r.leader], r.follower)
		}
		if len(followersKeptOut[r.leader]) > 1 || r.logIsGrowing {
			suspects[r.leader] = true
		}
	}
	return suspects
}

package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// If several followers lag behind one leader and behind no other, they are unlikely to have failed
// independently. The plans in this file therefore ask the operator to examine the leader first.

// examineSuspectLeader returns a plan to examine tp's leader if it is the likely cause of its followers' lag.
// Otherwise it returns nil.
func (rp *remedyPlanner) examineSuspectLeader(tp model.TopicPartition, p *model.Partition) []Plan {
	if !rp.leaderLikelyCausesLag(tp, p) {
		return nil
	}
	return []Plan{sequence(
		examineLeader(p.Leader()),
		waitStep("fix what you find and let its followers catch up"),
	)}
}

// examineLeaderOfFollower is like examineSuspectLeader, for the first partition on which the follower is lagging.
func (rp *remedyPlanner) examineLeaderOfFollower(follower int32) []Plan {
	lagging := rp.workloadOf(follower).lagging
	if len(lagging) == 0 {
		return nil
	}
	tp := lagging[0]
	return rp.examineSuspectLeader(tp, rp.view.Partition(tp))
}

// leaderLikelyCausesLag reports whether tp's leader is the best explanation for followers that lag
// for no other known reason.
func (rp *remedyPlanner) leaderLikelyCausesLag(tp model.TopicPartition, p *model.Partition) bool {
	if len(p.ISR()) > 1 {
		return false // some follower keeps up with the leader
	}
	followers := rp.stuckFollowers(tp, p)
	if len(followers) == 0 {
		return false
	}

	if len(followers) > 1 && rp.allInSyncSomewhere(followers) {
		return true
	}
	// A leader is isolated if, over all its partitions, several followers lag behind it and no other.
	return rp.isolatedLeaders()[p.Leader()]
}

// allInSyncSomewhere reports whether each of the brokers shares some ISR with another broker.
func (rp *remedyPlanner) allInSyncSomewhere(brokers []int32) bool {
	for _, id := range brokers {
		if !rp.replication().sharesISR[id] {
			return false
		}
	}
	return true
}

// examineLeader returns a step that searches server.log for the usual reasons why a leader loses all
// its followers.
func examineLeader(id int32) Plan {
	description := fmt.Sprintf("examine the leader, broker %d, since all the lagging followers fetch from it. "+
		"Its server.log may show a damaged log, slow disks, long GC pauses, or a listener that its followers cannot use",
		id)
	return readLogs(description, serverLog)
}

// examineSuspectLeaderLog is for a stall, a group of replicas that stay out of sync for the same reason. If
// one of its partitions has several followers and all of them are stalled, it returns a plan to examine
// the leader's log. Otherwise it returns nil.
func (rp *remedyPlanner) examineSuspectLeaderLog(stall *replicationStall) []Plan {
	for _, tp := range stall.partitions {
		followers := model.Without(rp.view.Assignment(tp).Replicas, []int32{stall.leader})
		notStalled := func(id int32) bool { return rp.stallOf(tp, id) == nil }
		if len(followers) < 2 || slices.ContainsFunc(followers, notStalled) {
			continue
		}

		// A leader sends records without validating them, so only the followers log errors about corruption.
		description := fmt.Sprintf("examine the leader, broker %d. "+
			"No follower can replicate its log for %s, which may be damaged or have a different topic id. "+
			"The error is in broker %d's server.log",
			stall.leader, tp, followers[0])
		return []Plan{sequence(
			readLogs(description, serverLog),
			manualStep("fix the cause, and keep the followers' logs until then"),
		)}
	}
	return nil
}

package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// If several followers lag behind one leader and behind no other, they are unlikely to have failed
// independently. The plans in this file therefore ask the operator to examine the leader first.

// leaderFaults lists the usual reasons why a leader loses all its followers.
const leaderFaults = "a damaged log, slow disks, long GC pauses, or a listener that its followers cannot use"

// suspectLeader returns a plan to examine tp's leader if it is the likely cause of unexplained follower lag.
// A leader is suspected only if it is alone in the ISR and one of the following is true:
//   - findIsolatedLeaders reports it.
//   - tp has several lagging followers, each of which is in sync for some other partition.
func (rp *remedyPlanner) suspectLeader(tp model.TopicPartition, p *model.Partition) []Plan {
	if len(p.ISR()) > 1 {
		return nil
	}
	lagging := rp.laggards(tp, p)
	if len(lagging) == 0 {
		return nil
	}

	inSyncNowhere := func(id int32) bool { return !rp.replication().synced[id] }
	followersWorkElsewhere := len(lagging) > 1 && !slices.ContainsFunc(lagging, inSyncNowhere)
	suspected := followersWorkElsewhere || rp.isolatedLeaders()[p.Leader()]
	if !suspected {
		return nil
	}
	return []Plan{sequence(examineLeader(p.Leader()), waitStep("fix what you find and let its followers catch up"))}
}

// suspectLeaderOf calls suspectLeader for the first partition on which the given follower is lagging.
func (rp *remedyPlanner) suspectLeaderOf(follower int32) []Plan {
	if lagging := rp.workloadOf(follower).lagging; len(lagging) > 0 {
		return rp.suspectLeader(lagging[0], rp.view.Partition(lagging[0]))
	}
	return nil
}

// suspectLeadersLog returns a plan that examines the leader's log if a partition has several
// followers and all of them are stalled. A leader sends records without validating them, so only
// the followers log errors about corruption.
func (rp *remedyPlanner) suspectLeadersLog(stall *replicationStall) []Plan {
	for _, tp := range stall.partitions {
		followers := model.Without(rp.view.Assignment(tp).Replicas, []int32{stall.leader})
		notStalled := func(id int32) bool { return rp.stallOf(tp, id) == nil }
		if len(followers) < 2 || slices.ContainsFunc(followers, notStalled) {
			continue
		}

		words := fmt.Sprintf("examine the leader, broker %d. "+
			"No follower can replicate its log for %s, which may be damaged or have a different topic id. "+
			"The error is in broker %d's server.log",
			stall.leader, tp, followers[0])
		fix := manualStep("fix the cause, and keep the followers' logs until then")
		return []Plan{sequence(readLogs(words, serverLog), fix)}
	}
	return nil
}

// examineLeader returns a step that searches the leader's server.log for the leaderFaults.
func examineLeader(id int32) Plan {
	words := fmt.Sprintf("examine the leader, broker %d, since all the lagging followers fetch from it. "+
		"Its server.log may show %s", id, leaderFaults)
	return readLogs(words, serverLog)
}

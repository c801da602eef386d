package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// Several followers hardly fail by themselves at the same leader, and at no other. So the leader is examined first.

// leaderFaults are why a leader loses all its followers.
const leaderFaults = "a damaged log, slow disks, long GC pauses, or a listener that its followers cannot use"

// suspectLeader returns a plan to examine tp's leader if it is the likely cause of unexplained follower lag.
// A leader is suspected only if it is alone in the ISR and one of the following is true:
//   - findIsolatedLeaders reports it.
//   - tp has several lagging followers, each of which is in sync for some other partition.
func (adv *adviser) suspectLeader(tp model.TopicPartition, p *model.Partition) []Plan {
	if len(p.ISR()) > 1 {
		return nil
	}
	behind := adv.laggards(tp, p)
	syncedNowhere := func(id int32) bool { return !adv.replication().synced[id] }
	allOfPartition := len(behind) > 1 && !slices.ContainsFunc(behind, syncedNowhere)
	if len(behind) == 0 || !allOfPartition && !adv.isolatedLeaders()[p.Leader()] {
		return nil
	}
	return []Plan{then(examineLeader(p.Leader()), wait("fix what you find and let its followers catch up"))}
}

// suspectLeaderOf calls suspectLeader for the first partition on which the given follower is lagging.
func (adv *adviser) suspectLeaderOf(follower int32) []Plan {
	if lagging := adv.work(follower).lagging; len(lagging) > 0 {
		return adv.suspectLeader(lagging[0], adv.view.Partition(lagging[0]))
	}
	return nil
}

// suspectLeadersLog returns a plan that examines the leader's log if a partition has several
// followers and all of them are stalled. A leader sends records without validating them, so only
// the followers log errors about corruption.
func (adv *adviser) suspectLeadersLog(b *replicationStall) []Plan {
	for _, tp := range b.partitions {
		followers := model.Without(adv.view.Assignment(tp).Replicas, []int32{b.leader})
		copies := func(id int32) bool { return adv.stallOf(tp, id) == nil }
		if len(followers) < 2 || slices.ContainsFunc(followers, copies) {
			continue
		}
		words := fmt.Sprintf("examine the leader, broker %d. No follower can replicate its log for %s, which may be "+
			"damaged or have a different topic id. The error is in broker %d's server.log", b.leader, tp, followers[0])
		return []Plan{then(readLogs(words, serverLog), byHand("fix the cause, and keep the followers' logs until then"))}
	}
	return nil
}

func examineLeader(id int32) Plan {
	return readLogs(fmt.Sprintf("examine the leader, broker %d, since all the lagging followers fetch from it. Its "+
		"server.log may show %s", id, leaderFaults), serverLog)
}

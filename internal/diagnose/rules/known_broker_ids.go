package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file detects brokers that have restarted under a new ID. ZooKeeper then shows a dead broker
// that has replicas, and a newly registered broker (the newcomer) that has none. The two may be the
// same machine if the one died before the other registered, and if the newcomer's logs match the
// dead broker's replicas.

// newIDs maps each dead broker to the IDs under which it may have restarted. A broker is a
// candidate if it has no assigned replicas and its logs exactly match the dead broker's replicas.
func (c *knownCluster) newIDs() map[int32][]int32 {
	byOldID := map[int32][]int32{}
	for _, newcomer := range c.idleBrokers() {
		oldIDs, hasLogs := c.formerIDs(newcomer)
		if !hasLogs {
			continue
		}
		for _, oldID := range oldIDs {
			byOldID[oldID] = append(byOldID[oldID], newcomer)
		}
	}
	return byOldID
}

// formerIDs returns the IDs of the dead brokers that may have restarted as newcomer, which must have
// no assigned replicas. A broker that restarts under a new ID may still have its old logs. The
// hasLogs result reports whether newcomer has logs for existing partitions. If so, a dead broker
// qualifies only if its replicas match those logs exactly.
func (c *knownCluster) formerIDs(newcomer int32) (ids []int32, hasLogs bool) {
	ids = c.downBefore(newcomer)
	answer := c.answer(newcomer)
	if answer == nil {
		return ids, false
	}

	// Keep the brokers that have a replica for each of the newcomer's logs.
	logCount := 0
	for _, tp := range listPartitions(answer.Strays) {
		if replicas := c.view.Assignment(tp).Replicas; len(replicas) > 0 {
			logCount++
			ids = slices.DeleteFunc(ids, func(id int32) bool { return !slices.Contains(replicas, id) })
		}
	}
	if logCount == 0 {
		return ids, false
	}

	// Of those, keep the ones that have no other replicas.
	ids = slices.DeleteFunc(ids, func(id int32) bool { return c.view.Hosts(id) != logCount })
	return ids, true
}

// deathNoticeMillis is how long after a broker's death the controller may rewrite the states of its
// partitions. First the broker's session has to expire, or a new controller has to start.
const deathNoticeMillis = 30_000

// downBefore returns the dead brokers that may already have been down when the given broker
// registered. These are the only brokers that could have restarted under its ID.
//
// When a broker dies, the controller rewrites the states of its partitions. The oldest of those
// writes is therefore the earliest time at which the broker could have died. A partition is ignored
// if its entire ISR was down during a controller failover. Its timestamp then proves nothing,
// because every new controller rewrites such a state (or, before Kafka 2.3, none does).
func (c *knownCluster) downBefore(newcomer int32) []int32 {
	down := slices.DeleteFunc(c.downBrokers(), c.isZombie)
	if len(down) == 0 || c.facts.Created == nil {
		return down
	}
	registeredAt := c.facts.Created(znode.BrokerIDPath(newcomer))
	if registeredAt <= 0 {
		return down
	}

	// A death may have been noticed only after the registration: by a new controller, because no
	// other broker was left, or because a broker with a generated ID need not wait for its old
	// session to expire.
	electedAt := c.facts.Created(znode.ControllerPath)
	noticeMayBeLate := electedAt >= registeredAt || len(down) == len(c.view.Assigned()) || newcomer > lastStaticID

	mayHaveDiedEarlier := map[int32]bool{}
	hasUsableTimestamp := map[int32]bool{}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		for _, id := range p.Assignment.Replicas {
			if !slices.Contains(down, id) || mayHaveDiedEarlier[id] {
				continue
			}
			path := znode.TopicPartitionStatePath(tp)
			writtenAt := c.facts.Written(path)

			// Only a partition that is older than the registration can record an earlier death.
			writeMayBeLate := noticeMayBeLate && c.facts.Created(path) < registeredAt
			deadline := registeredAt
			if writeMayBeLate {
				deadline += deathNoticeMillis
			}
			if !listedAsUp(p, id) && writtenAt <= deadline {
				mayHaveDiedEarlier[id] = true
			}

			mayBeFromFailover := writeMayBeLate && !c.inSyncIsUp(tp) &&
				writtenAt <= max(registeredAt, electedAt)+deathNoticeMillis
			if !mayBeFromFailover {
				hasUsableTimestamp[id] = true
			}
		}
	}

	diedLater := func(id int32) bool { return hasUsableTimestamp[id] && !mayHaveDiedEarlier[id] }
	return slices.DeleteFunc(down, diedLater)
}

// listedAsUp reports whether p has a leader and lists the broker in its ISR. For a dead broker,
// this means that the controller hasn't updated the partition yet.
func listedAsUp(p *model.Partition, id int32) bool {
	return p.Leader() != model.NoLeader && slices.Contains(p.ISR(), id)
}

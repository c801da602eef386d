package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file detects brokers that have restarted under a new ID. ZooKeeper then shows a dead broker
// that has replicas, and a newly registered broker (the newcomer) that has none. The two may be the
// same machine if the dead broker died before the newcomer registered, and if the newcomer's logs
// match the dead broker's replicas.

// possibleNewIDs maps each dead broker to the IDs under which it may have restarted. A broker is a
// candidate if it has no assigned replicas and its logs exactly match the dead broker's replicas.
func (c *knownCluster) possibleNewIDs() map[int32][]int32 {
	byOldID := map[int32][]int32{}
	for _, newcomer := range c.idleBrokers() {
		oldIDs, hasLogs := c.possibleOldIDs(newcomer)
		if !hasLogs {
			continue
		}
		for _, oldID := range oldIDs {
			byOldID[oldID] = append(byOldID[oldID], newcomer)
		}
	}
	return byOldID
}

// possibleOldIDs returns the dead brokers that may have restarted as newcomer, which must have no
// assigned replicas. hasLogs reports whether newcomer has logs for existing partitions. If so, a
// dead broker qualifies only if its replicas match those logs exactly.
func (c *knownCluster) possibleOldIDs(newcomer int32) (ids []int32, hasLogs bool) {
	ids = c.downBeforeNewcomer(newcomer)
	response := c.answer(newcomer)
	if response == nil {
		return ids, false
	}

	// The newcomer's logs are all strays, because nothing is assigned to it. Keep the brokers that have a
	// replica for each of them.
	logCount := 0
	for _, tp := range flattenPartitions(response.Strays) {
		if replicas := c.view.Assignment(tp).Replicas; len(replicas) > 0 {
			logCount++
			ids = slices.DeleteFunc(ids, func(id int32) bool { return !slices.Contains(replicas, id) })
		}
	}
	if logCount == 0 {
		return ids, false
	}

	hasOtherReplicas := func(id int32) bool { return c.view.Hosts(id) != logCount }
	return slices.DeleteFunc(ids, hasOtherReplicas), true
}

// downBeforeNewcomer returns the dead brokers that may already have been down when newcomer registered.
//
// ZooKeeper doesn't record when a broker died. But the controller then rewrites the state znodes of the
// broker's partitions, so their modification times can show that it died after the registration.
func (c *knownCluster) downBeforeNewcomer(newcomer int32) []int32 {
	down := slices.DeleteFunc(c.downBrokers(), c.isZombie) // a zombie is unregistered, but still responds
	if len(down) == 0 || c.facts.Created == nil {
		return down
	}
	timing := c.timingOfNewcomer(newcomer, down)
	if timing.registeredAt <= 0 {
		return down
	}

	deaths := map[int32]deathOrder{}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		for _, id := range p.Assignment.Replicas {
			if slices.Contains(down, id) && deaths[id] != mayHaveDiedBefore {
				deaths[id] = max(deaths[id], c.deathOrderFromState(id, tp, p, timing))
			}
		}
	}
	return slices.DeleteFunc(down, func(id int32) bool { return deaths[id] == diedAfter })
}

// A newcomerTiming holds the times, in Unix milliseconds, with which state znodes are compared.
type newcomerTiming struct {
	registeredAt int64 // when the newcomer registered, or 0 if unknown
	electedAt    int64 // when the current controller was elected

	// deathMayBeNoticedLate is set if a death before registeredAt may have been handled only after it.
	deathMayBeNoticedLate bool
}

// lastStaticID is the default of reserved.broker.max.id. Kafka generates the IDs above it, and
// kstate's own controller takes this one if it is free.
const lastStaticID = 1000

// timingOfNewcomer returns the timing of newcomer's registration. down lists all the dead brokers.
func (c *knownCluster) timingOfNewcomer(newcomer int32, down []int32) newcomerTiming {
	registeredAt := c.facts.Created(znode.BrokerIDPath(newcomer))
	electedAt := c.facts.Created(znode.ControllerPath)

	hasNewController := electedAt >= registeredAt
	noBrokerWasLeft := len(down) == len(c.view.Assigned())
	hasGeneratedID := newcomer > lastStaticID // such a broker need not wait for its old session to expire
	return newcomerTiming{
		registeredAt:          registeredAt,
		electedAt:             electedAt,
		deathMayBeNoticedLate: hasNewController || noBrokerWasLeft || hasGeneratedID,
	}
}

// A deathOrder says when a broker died, relative to the newcomer's registration. If the broker's
// partitions disagree, the greatest value wins.
type deathOrder uint8

const (
	deathOrderUnknown deathOrder = iota
	diedAfter
	mayHaveDiedBefore
)

// deathNoticeMillis is how long after a broker's death the controller may rewrite the states of its
// partitions. First the broker's session has to expire, or a new controller has to start.
const deathNoticeMillis = 30_000

// deathOrderFromState returns what tp's state znode shows about the death of the broker id.
func (c *knownCluster) deathOrderFromState(
	id int32, tp model.TopicPartition, p *model.Partition, timing newcomerTiming,
) deathOrder {
	path := znode.TopicPartitionStatePath(tp)
	writtenAt := c.facts.Written(path)

	// Until the controller has handled the death, the partition has a leader and the broker is in its ISR.
	reflectsDeath := p.Leader() == model.NoLeader || !slices.Contains(p.ISR(), id)
	if reflectsDeath && writtenAt <= timing.registeredAt {
		return mayHaveDiedBefore
	}

	// The write may be a late reaction to an earlier death, but only if the partition already existed.
	writeMayBeLate := timing.deathMayBeNoticedLate && c.facts.Created(path) < timing.registeredAt
	if !writeMayBeLate {
		return diedAfter
	}
	if reflectsDeath && writtenAt <= timing.registeredAt+deathNoticeMillis {
		return mayHaveDiedBefore
	}

	// If the entire ISR was down during a controller failover, the time proves nothing: every new
	// controller rewrites such a state (or, before Kafka 2.3, none does).
	failoverEnd := max(timing.registeredAt, timing.electedAt) + deathNoticeMillis
	if !c.hasOnlineCleanCandidate(tp) && writtenAt <= failoverEnd {
		return deathOrderUnknown
	}
	return diedAfter
}

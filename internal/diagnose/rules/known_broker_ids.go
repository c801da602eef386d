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
		oldIDs, matchedByLogs := c.possibleOldIDs(newcomer)
		if !matchedByLogs {
			continue
		}
		for _, oldID := range oldIDs {
			byOldID[oldID] = append(byOldID[oldID], newcomer)
		}
	}
	return byOldID
}

// possibleOldIDs returns the dead brokers that may have restarted as newcomer, which must have no
// assigned replicas. matchedByLogs reports whether newcomer has logs for existing partitions, against
// which those brokers were checked.
func (c *knownCluster) possibleOldIDs(newcomer int32) (ids []int32, matchedByLogs bool) {
	ids = c.downBeforeNewcomer(newcomer)
	logs := c.logsOfNewcomer(newcomer)
	if len(logs) == 0 {
		return ids, false
	}
	return slices.DeleteFunc(ids, func(id int32) bool { return !c.isAssignedExactly(id, logs) }), true
}

// logsOfNewcomer returns the existing partitions for which newcomer is known to have logs. Such logs are all
// strays, because nothing is assigned to it.
func (c *knownCluster) logsOfNewcomer(newcomer int32) []model.TopicPartition {
	response := c.answerOf(newcomer)
	if response == nil {
		return nil
	}
	isGone := func(tp model.TopicPartition) bool { return len(c.view.Assignment(tp).Replicas) == 0 }
	return slices.DeleteFunc(flattenPartitions(response.Strays), isGone)
}

// isAssignedExactly reports whether the broker has a replica of each of the partitions, and of no other.
func (c *knownCluster) isAssignedExactly(id int32, partitions []model.TopicPartition) bool {
	for _, tp := range partitions {
		if !slices.Contains(c.view.Assignment(tp).Replicas, id) {
			return false
		}
	}
	replicaCount := c.view.Hosts(id)
	return replicaCount == len(partitions)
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

	// A broker is ruled out if some partition dates its death after the registration, and none before it.
	deadBefore := map[int32]bool{}
	deadAfter := map[int32]bool{}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		for _, id := range p.Assignment.Replicas {
			if !slices.Contains(down, id) || deadBefore[id] {
				continue
			}
			switch c.deathOrderFromState(id, tp, p, timing) {
			case mayHaveDiedBefore:
				deadBefore[id] = true
			case diedAfter:
				deadAfter[id] = true
			}
		}
	}
	return slices.DeleteFunc(down, func(id int32) bool { return deadAfter[id] && !deadBefore[id] })
}

// A newcomerTiming holds the times, in Unix milliseconds, with which state znodes are compared.
type newcomerTiming struct {
	registeredAt int64 // when the newcomer registered, or 0 if unknown
	electedAt    int64 // when the current controller was elected

	// deathMayBeNoticedLate is set if a death before registeredAt may have been handled only after it.
	deathMayBeNoticedLate bool
}

// lastStaticID is the default of reserved.broker.max.id. Kafka generates the IDs above it.
const lastStaticID = 1000

// timingOfNewcomer returns the timing of newcomer's registration. down lists all the dead brokers.
func (c *knownCluster) timingOfNewcomer(newcomer int32, down []int32) newcomerTiming {
	registeredAt := c.facts.Created(znode.BrokerIDPath(newcomer))
	electedAt := c.facts.Created(znode.ControllerPath)

	// A death is handled late if the controller had to be replaced, or if no broker was left to act as one. And a
	// broker with a generated ID can register again before its old session has expired.
	brokersWithReplicas := c.view.Assigned()
	hasNewController := electedAt >= registeredAt
	allAreDown := len(down) == len(brokersWithReplicas)
	hasGeneratedID := newcomer > lastStaticID

	return newcomerTiming{
		registeredAt:          registeredAt,
		electedAt:             electedAt,
		deathMayBeNoticedLate: hasNewController || allAreDown || hasGeneratedID,
	}
}

// A deathOrder says when a broker died, relative to the newcomer's registration.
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

	// If the partition already existed, the write may be a late reaction to a death before the registration.
	reactionMayBeLate := timing.deathMayBeNoticedLate && c.facts.Created(path) < timing.registeredAt
	reactionDeadline := timing.registeredAt
	if reactionMayBeLate {
		reactionDeadline += deathNoticeMillis
	}

	// Until the controller has handled the death, the partition has a leader and the broker is in its ISR.
	deathWasHandled := p.Leader() == model.NoLeader || !slices.Contains(p.ISR(), id)
	if deathWasHandled && writtenAt <= reactionDeadline {
		return mayHaveDiedBefore
	}

	// If the entire ISR was down during a controller failover, the time proves nothing: every new
	// controller rewrites such a state (or, before Kafka 2.3, none does).
	failoverEnd := max(timing.registeredAt, timing.electedAt) + deathNoticeMillis
	if reactionMayBeLate && !c.hasOnlineCleanCandidate(tp) && writtenAt <= failoverEnd {
		return deathOrderUnknown
	}
	return diedAfter
}

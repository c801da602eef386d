package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file lists what blocks a topic deletion. Findings and explanations put that list into words.
//
// The controller keeps a deletion's progress in memory, so the answer depends on what kstate can see:
//
//   - If kstate is the controller, blockersInMemory reads that state directly.
//   - If kstate observes another controller, the same function reads the state that kstate has
//     inferred from changes to the znodes. Some blockers are then uncertain.
//   - Otherwise blockersInZnodes takes the few blockers that ZooKeeper shows from state.Cluster.Blockers.
//
// The dashboard tracks the first two over time, and passes the result in Facts.Blockers. The rules call
// deletionBlockers, which picks the best of these sources.

type blockerKind uint8

// The kinds of blockers, in the order in which they are listed. A host is a broker that has a
// replica of the topic.
const (
	blockedByConfig             blockerKind = iota // topic deletion is turned off
	blockedByDownBroker                            // a host is not registered
	blockedByFailedDir                             // a replica is in a failed log directory
	blockedByShutdown                              // a host is in controlled shutdown
	blockedByUnreachableBroker                     // the controller can't connect to a host's address
	blockedByReassignment                          // a partition is being reassigned
	blockedByRemainingLogs                         // a host still lists logs of the topic
	blockedByReplicaError                          // a host responded to StopReplica with an error
	blockedBySilentBroker                          // a host has not responded to StopReplica
	blockedByUnseenResponse                        // a response is missing, but kstate can't tell whose
	blockedByUnconfirmedReplica                    // a host's response left out a replica
	blockedByMissingState                          // replicas can't go offline without a state znode
	blockedByIneligibility                         // the topic is still ineligible, but the cause is gone
	blockedByControllerError                       // an error, such as a rejected write, ended the work
)

// A blocker is one thing that a topic deletion is waiting for.
type blocker struct {
	kind blockerKind

	// Each of these is set only for the kinds that it applies to.
	broker    int32
	partition model.TopicPartition
	reason    model.IneligibleReason // for blockedByIneligibility

	onlyInMemory bool // only the controller's in-memory state shows it, so a copy of the znodes lacks it
	uncertain    bool // it may no longer apply, for example if the broker responded before it died
}

// isStall reports whether b means that the controller has stopped working on the deletion and won't resume
// by itself. A stall looks like work in progress, so it can be detected only while the controller is idle.
func (b blocker) isStall() bool {
	switch b.kind {
	case blockedByUnconfirmedReplica, blockedByMissingState, blockedByIneligibility, blockedByControllerError:
		return true
	}
	return false
}

// namesBroker reports whether b.broker is set.
func (b blocker) namesBroker() bool {
	switch b.kind {
	case blockedByDownBroker, blockedByFailedDir, blockedByShutdown, blockedByUnreachableBroker,
		blockedByRemainingLogs, blockedByReplicaError, blockedBySilentBroker, blockedByUnconfirmedReplica:
		return true
	}
	return false
}

func (b blocker) compare(other blocker) int {
	return cmp.Or(
		cmp.Compare(b.kind, other.kind),
		cmp.Compare(b.broker, other.broker),
		b.partition.Compare(other.partition),
	)
}

// deletionBlockers returns the sorted blockers that keep the current controller from deleting a topic.
// For the blockers that a new controller would face, see state.Cluster.Blockers.
func (c *knownCluster) deletionBlockers(topic string) []blocker {
	if !c.deleteEnabled() {
		return []blocker{{kind: blockedByConfig}}
	}

	list := c.blockersFromBestSource(topic)
	for _, id := range c.unreachableHosts(topic) {
		list = append(list, blocker{kind: blockedByUnreachableBroker, broker: id})
	}

	// If nothing else explains a blocked deletion, blame the brokers that still have its logs.
	task := c.deletionTask(topic)
	if len(list) == 0 && task.Status == state.Blocked {
		for _, id := range task.Undeleted {
			list = append(list, blocker{kind: blockedByRemainingLogs, broker: id})
		}
	}

	slices.SortFunc(list, blocker.compare)
	return list
}

// blockersFromBestSource returns the blockers that the controller's real or inferred state shows, or else
// those that the znodes show. The caller may modify the result.
func (c *knownCluster) blockersFromBestSource(topic string) []blocker {
	if tracked, ok := c.facts.Blockers[topic]; ok {
		return slices.Clone(tracked.list)
	}
	if !c.knows(state.ControllerMemory) {
		return c.blockersInZnodes(topic)
	}

	memory := &deletionMemory{view: c.view, channels: c.channels, now: c.now, activity: controllerMayBeBusy}
	if c.queuedEvents == 0 {
		memory.activity = controllerLongIdle // there is no history here that could show recent activity
	}
	return c.blockersInMemory(memory, topic)
}

// blockersInZnodes returns the reassignments, failed log directories and dead brokers that block a
// topic's deletion according to state.Cluster.Blockers.
func (c *knownCluster) blockersInZnodes(topic string) (list []blocker) {
	for _, b := range c.znodes.Blockers(topic) {
		switch {
		case b.Kind == state.DisabledDeletion:
			// deletionBlockers checks for this itself.
		case b.Kind == state.MovingPartition:
			list = append(list, blocker{kind: blockedByReassignment, partition: b.Partition})
		case c.view.IsLive(b.Broker):
			// The replica is offline although its broker is up.
			list = append(list, blocker{kind: blockedByFailedDir, broker: b.Broker})
		default:
			list = append(list, blocker{kind: blockedByDownBroker, broker: b.Broker})
		}
	}
	return list
}

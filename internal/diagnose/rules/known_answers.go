package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file compares the brokers' responses to kstate's queries (c.answers) with what ZooKeeper
// says (c.view and c.znodes). A broker is "stale" if its metadata differs from the znodes, and a
// partition is "disputed" if every broker's metadata does.

// brokersIfAllIgnoreController returns the IDs of the responding brokers if none of them has heard from the
// controller. Otherwise it returns nil. At least two must name another controller, unless the
// controller itself does. A broker that has heard nothing since it started names no controller, so
// it is included but not counted.
func (c *knownCluster) brokersIfAllIgnoreController() (ids []int32) {
	var namingAnother []int32
	for _, id := range c.answers().IDs() {
		_, namesAnother := c.znodes.OtherController(id)
		switch {
		case namesAnother:
			namingAnother = append(namingAnother, id)
			ids = append(ids, id)
		case c.knowsNoPartition(id):
			ids = append(ids, id)
		case c.answer(id) != nil && c.answers().HasAnswered(id):
			return nil // this broker has heard from the controller
		}
	}

	// A single broker that names another controller may simply be cut off.
	if len(namingAnother) < 2 && !slices.Contains(namingAnother, c.controllerStatus().ID) {
		return nil
	}
	return ids
}

// knowsNoPartition reports whether the broker's metadata is missing its partitions, which suggests
// that it has heard nothing from the controller since it started.
func (c *knownCluster) knowsNoPartition(id int32) bool {
	stale := c.znodes.StaleOn(id)
	if len(stale) == 0 {
		return false
	}

	// If kstate queried only a sample of the topics, it can't expect all partitions to be listed.
	allAreStale := len(stale) >= c.view.Hosts(id) || c.answers().Sampled
	knowsSome := slices.ContainsFunc(stale, func(p state.ReportedPartition) bool { return !p.Missing })
	return allAreStale && !knowsSome
}

// othersCanTakeOver reports whether stopping a broker would hand its work to replicas that hear from
// the controller. It returns false if the broker shares no ISR, because nothing would be handed
// over. It also returns false for the controller, whose successor would need new connections to all
// brokers.
func (c *knownCluster) othersCanTakeOver(id int32) bool {
	if id == c.controllerStatus().ID {
		return false
	}

	successors := map[int32]bool{}
	for _, p := range partitionsNotBeingDeleted(c.view) {
		if p.IsOnline() && slices.Contains(p.ISR(), id) {
			for _, member := range p.ISR() {
				successors[member] = true
			}
		}
	}
	delete(successors, id)

	return len(successors) > 0 && !slices.ContainsFunc(sortedKeys(successors), c.znodes.IsStale)
}

// staleReportedUnder returns the ID of the broker under which the given broker's stale metadata is
// reported. This is normally the same broker. However, if all brokers disagree with ZooKeeper about
// the controller, a single broker's finding covers them all.
func (c *knownCluster) staleReportedUnder(id int32) int32 {
	group := slices.DeleteFunc(c.brokersIfAllIgnoreController(), func(id int32) bool { return !c.isStale(id) })
	if !slices.Contains(group, id) {
		return id
	}
	if controller := c.controllerStatus().ID; slices.Contains(group, controller) {
		return controller
	}
	return group[0]
}

// A refusalReason explains why an elected leader isn't serving its partition. See whyRefused for a
// description of each.
type refusalReason uint8

const (
	requestNotApplied refusalReason = iota
	electionNotHeard
	outdatedISR
	stillStarting
	onlyBusy
	oldLog
	failedLogDir
	higherLeaderEpoch
)

// whyRefused determines why broker id rejects requests for a partition that it should be leading.
// It returns the reason and a cause with a description and evidence.
func (c *knownCluster) whyRefused(id int32, refusal *state.Refusal) (reason refusalReason, cause model.Cause) {
	tp := refusal.TopicPartition()
	log, hasLog := c.answers().Log(id, tp)
	cause.Evidence = []model.Evidence{brokerSays(id, "a consumer of %s gets %s", tp, refusal.Code)}

	switch {
	case c.znodes.IsStale(id):
		reason = electionNotHeard
		cause.Subject = "it has not been notified of its election"

	case c.znodes.IsDisputed(tp) && !c.isCredible(c.disputeOf(tp)):
		reason = outdatedISR
		cause.Subject = "the controller has an outdated ISR"

	case c.awaitsRole(id, tp):
		reason = stillStarting
		cause.Subject = "it has only just registered and may still be starting"

	case hasLog && log.Unserved:
		reason = oldLog
		logCause := c.oldLogCause(id, tp, log)
		cause.Subject = logCause.Subject
		cause.Evidence = append(cause.Evidence, logCause.Evidence...)

	case refusal.Code == model.ErrKafkaStorageError:
		reason = failedLogDir
		cause.Subject = "its log directory has failed"

	case refusal.Code == model.ErrFencedLeaderEpoch:
		reason = higherLeaderEpoch
		cause.Subject = "the broker is ignoring the controller because it remembers a higher leader epoch " +
			"than the state znode, which was recreated or restored from a backup"

	case c.mayBeInTransit(tp):
		reason = onlyBusy
		cause.Subject = "it was elected only seconds ago and may just be busy"

	default:
		reason = requestNotApplied
		cause.Subject = "it has not applied the controller's request"
	}
	return reason, cause
}

// disputeOf returns the brokers' metadata for tp, which must be disputed.
func (c *knownCluster) disputeOf(tp model.TopicPartition) *state.ReportedPartition {
	disputes := c.znodes.Disputes()
	i := slices.IndexFunc(disputes, func(p state.ReportedPartition) bool { return p.TopicPartition() == tp })
	return &disputes[i]
}

// firstResponder returns the first broker that responded or, if none did, the first one queried.
func (c *knownCluster) firstResponder() int32 {
	ids := c.answers().IDs()
	for _, id := range ids {
		if c.answers().Brokers[id].Contact == state.Answered {
			return id
		}
	}
	return ids[0]
}

// findRolledBack returns a sorted list of the partitions whose state znodes appear to have been
// restored from a backup. The usual sign is that the brokers report a higher leader epoch than
// ZooKeeper. That sign disappears once the controller updates the znode, so findRolledBack also
// looks for ISR members that were removed by a reassignment after the backup.
func (c *knownCluster) findRolledBack() []state.ReportedPartition {
	rolledBack := c.znodes.AheadOfZnodes()
	for _, reported := range c.znodes.Disputes() {
		stored := c.view.Leadership(reported.TopicPartition())
		isAhead := reported.Epoch > stored.LeaderEpoch
		if !isAhead && c.hasDeletedReplica(&reported, stored.ISR) && !c.isCredible(&reported) {
			rolledBack = append(rolledBack, reported)
		}
	}

	slices.SortFunc(rolledBack, func(a, b state.ReportedPartition) int {
		return a.TopicPartition().Compare(b.TopicPartition())
	})
	return rolledBack
}

// isCredible reports whether the leader and ISR reported by the brokers can be trusted. It returns
// false if the ISR contains a deleted replica, which shows that the controller derived the state
// from a restored backup.
func (c *knownCluster) isCredible(reported *state.ReportedPartition) bool {
	return !c.hasDeletedReplica(reported, reported.ISR)
}

// hasDeletedReplica reports whether the partition's replica appears to have been deleted from any
// broker in ids. A replica counts as deleted if its broker isn't in reported.Replicas and has no
// known log for the partition.
func (c *knownCluster) hasDeletedReplica(reported *state.ReportedPartition, ids []int32) bool {
	for _, id := range model.Without(ids, reported.Replicas) {
		if _, hasLog := c.answers().Log(id, reported.TopicPartition()); !hasLog {
			return true
		}
	}
	return false
}

// servedAnyway reports whether the brokers still appear to be serving tp even though its state
// znode has been rolled back. They must report a leader from a later epoch, and the report must
// pass isCredible.
func (c *knownCluster) servedAnyway(tp model.TopicPartition) bool {
	rolledBack := c.rolledBack()
	i, found := slices.BinarySearchFunc(rolledBack, tp, func(p state.ReportedPartition, tp model.TopicPartition) int {
		return p.TopicPartition().Compare(tp)
	})
	if !found {
		return false
	}

	reported := &rolledBack[i]
	return reported.Leader != model.NoLeader && c.isCredible(reported)
}

// missingTopics returns the topics that the brokers serve but ZooKeeper doesn't have.
func (c *knownCluster) missingTopics() []string {
	return slices.DeleteFunc(slices.Clone(c.answers().Symptoms.MissingTopics), c.view.KnowsTopic)
}

// isZombie reports whether a broker responded although it isn't registered.
func (c *knownCluster) isZombie(id int32) bool { return c.znodes.Zombie(id) != nil }

// describeAbsence returns a phrase for the state of brokers that have no usable registration, such as
// "down" or "not registered".
func (c *knownCluster) describeAbsence(ids ...int32) string {
	if slices.ContainsFunc(ids, c.runsUnregistered) {
		return "not registered"
	}
	if slices.ContainsFunc(ids, c.hasUnparsableRegistration) {
		return "registered in a form that cannot be read"
	}
	return "down"
}

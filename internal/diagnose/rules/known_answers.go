package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// ignoredByAll returns the IDs of the responding brokers if none of them has heard from the controller. Otherwise it
// returns nil. At least two must name another controller, unless the controller itself does. A broker that has heard
// nothing since it started names no controller, so it is included but not counted.
func (c *knownCluster) ignoredByAll() (ids []int32) {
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
			return nil
		}
	}

	if !slices.Contains(namingAnother, c.status().ID) && len(namingAnother) < 2 { // one broker alone may be cut off
		return nil
	}
	return ids
}

// knowsNoPartition reports whether the broker's metadata is missing its partitions, which suggests
// that it has heard nothing from the controller since it started.
func (c *knownCluster) knowsNoPartition(id int32) bool {
	stale := c.znodes.StaleOn(id)
	isAll := len(stale) >= c.view.Hosts(id) || c.answers().Sampled
	return len(stale) > 0 && isAll && !slices.ContainsFunc(stale, func(b state.ReportedPartition) bool { return !b.Missing })
}

// othersCanTakeOver reports whether stopping a broker would hand its work to replicas that hear from the controller.
// It returns false if the broker shares no ISR, because nothing would be handed over. It also returns false for the
// controller, whose successor would need new connections to all brokers.
func (c *knownCluster) othersCanTakeOver(id int32) bool {
	if id == c.status().ID {
		return false
	}

	successors := map[int32]bool{}
	for _, p := range neededPartitions(c.view) {
		if p.IsOnline() && slices.Contains(p.ISR(), id) {
			for _, member := range p.ISR() {
				successors[member] = true
			}
		}
	}
	delete(successors, id)
	return len(successors) > 0 && !slices.ContainsFunc(sorted(successors), c.znodes.IsStale)
}

// staleReportedUnder returns the ID of the broker under which the given broker's stale metadata is reported.
// This is normally the same broker. However, if all brokers disagree with ZooKeeper about the
// controller, a single broker's finding covers them all.
func (c *knownCluster) staleReportedUnder(id int32) int32 {
	all := slices.DeleteFunc(c.ignoredByAll(), func(id int32) bool { return !c.isStale(id) })
	switch {
	case !slices.Contains(all, id):
		return id
	case slices.Contains(all, c.status().ID):
		return c.status().ID
	}
	return all[0]
}

// findLastCopies returns, for each partition, the replicas that may still hold records that the
// leader has lost.
func (c *knownCluster) findLastCopies() map[model.TopicPartition][]int32 {
	holders := map[model.TopicPartition][]int32{}
	add := func(tp model.TopicPartition, candidates []int32) {
		for _, id := range candidates {
			if !slices.Contains(holders[tp], id) && c.mayKeepOldLog(tp, id) {
				holders[tp] = append(holders[tp], id)
			}
		}
	}
	seen := slices.Clone(c.answers().Symptoms.EmptyStarts)
	for _, o := range c.answers().Symptoms.Overruns {
		if c.znodes.Holds(o.Observed) && c.leaderMayHaveChanged(o.TopicPartition()) {
			seen = append(seen, o.Observed)
		}
	}
	for _, o := range seen {
		if tp := o.TopicPartition(); c.znodes.Holds(o) {
			add(tp, model.Without(c.view.Assignment(tp).Origin(), c.view.Partition(tp).ISR()))
		}
	}
	for _, l := range c.facts.Losses {
		if l.Deletion != state.StillQueued {
			add(l.TopicPartition, l.Holders)
		}
	}
	for tp, p := range neededPartitions(c.view) {
		if p.Leadership != nil && p.Leadership.Recovery == model.Recovering {
			add(tp, model.Without(p.Assignment.Replicas, p.ISR()))
		}
	}
	for _, leader := range c.answers().IDs() {
		for _, refusal := range c.answers().Brokers[leader].Refusals {
			tp := refusal.TopicPartition()
			if ahead := c.withLongerLog(tp, leader); ahead != nil && c.znodes.Holds(refusal.Observed) && !c.isTakingLead(tp, leader) {
				holders[tp] = model.Distinct(append(holders[tp], ahead...))
			}
		}
	}
	return holders
}

// isTakingLead reports whether a leader that isn't serving yet has only just won a clean election. It then has all
// acknowledged records, and a longer log differs only by records that no producer was promised.
func (c *knownCluster) isTakingLead(tp model.TopicPartition, leader int32) bool {
	end, _ := c.znodes.LogEnd(leader, tp)
	mayBeUnclean := len(c.view.Partition(tp).ISR()) == 1 && c.mayBeUnclean(tp.Topic)
	return end > 0 && !mayBeUnclean && c.mayBeInTransit(tp)
}

// withLongerLog returns the replicas of tp whose logs are known to be longer than the given
// leader's. It is used for a leader that has been elected but isn't serving yet.
func (c *knownCluster) withLongerLog(tp model.TopicPartition, leader int32) (ids []int32) {
	own, known := c.znodes.LogEnd(leader, tp)
	for _, id := range c.view.Assignment(tp).Replicas {
		if end, seen := c.znodes.LogEnd(id, tp); known && seen && end > own {
			ids = append(ids, id)
		}
	}
	return ids
}

// mayKeepOldLog reports whether a replica may still hold records that tp's leader doesn't have. It
// returns false if the replica is known to be empty or appears to be following the leader.
func (c *knownCluster) mayKeepOldLog(tp model.TopicPartition, id int32) bool {
	if end, known := c.znodes.LogEnd(id, tp); known && end == 0 {
		return false
	}
	leaderless := c.view.PartitionState(tp) == model.OfflinePartition
	return leaderless || !c.view.IsReplicaOnline(id, tp, false) || c.brokerFault(id) != "" || c.stallOf(tp, id) != nil
}

// hasTopicID reports whether the topic has an ID. Without one, a topic ID mismatch can't be the
// reason that a broker rejects its partitions.
func (c *knownCluster) hasTopicID(topic string) bool { return c.view.Topic(topic).ID != model.Uuid{} }

// oldLogCause returns a cause that suggests why broker id isn't serving tp even though it is an
// assigned replica and has a log.
func (c *knownCluster) oldLogCause(id int32, tp model.TopicPartition, log state.Log) model.Cause {
	x := model.Cause{What: string(StrayReplica), Subject: "its log may belong to an earlier topic with this name",
		Evidence: []model.Evidence{says(id, "it is not serving its log: %s", c.describeLog(id, log))}}
	if c.hasTopicID(tp.Topic) {
		x.Subject = "its log belongs to an earlier topic with this name, or the topic id in ZooKeeper has changed"
	}
	x.Subject += ", or the controller has not told the broker about this replica"
	return x
}

// hasUnlocatedDirFailure reports whether a broker has reported a failed log directory and it is
// unknown which replicas the directory held.
func (c *knownCluster) hasUnlocatedDirFailure(id int32) bool {
	return c.znodes.ReportedFailedDir(id) && !c.answers().Knows(id, state.AboutLogs)
}

// mayBeOnFailedDir reports whether the broker's replica of tp may be in a failed log directory
// whose contents are unknown. It returns true only if the replica is out of sync or the partition
// has no leader.
func (c *knownCluster) mayBeOnFailedDir(id int32, tp model.TopicPartition) bool {
	if !c.hasUnlocatedDirFailure(id) {
		return false
	}
	p := c.view.Partition(tp)
	return p.Leader() == model.NoLeader || !slices.Contains(p.ISR(), id)
}

// inSyncWithDirFailure returns the members of tp's ISR that may be offline because of a failed log
// directory whose contents are unknown.
func (c *knownCluster) inSyncWithDirFailure(tp model.TopicPartition) (ids []int32) {
	for _, id := range c.view.Partition(tp).ISR() {
		if c.mayBeOnFailedDir(id, tp) {
			ids = append(ids, id)
		}
	}
	return ids
}

// logDirEvidence returns evidence that a broker has a failed log directory.
func (c *knownCluster) logDirEvidence(id int32) model.Evidence {
	b := c.answer(id)
	if b == nil {
		return remembers("broker %d reported a failed log directory", id)
	}
	if i := slices.IndexFunc(b.Dirs, func(d state.LogDir) bool { return d.Failed }); i >= 0 {
		return says(id, "its log directory %s has failed", b.Dirs[i].Path)
	}
	return says(c.anyAnswering(), "broker %d is up but has offline replicas", id)
}

// dirOf returns the path of the log directory that holds log, or "" if it is unknown.
func dirOf(b *state.BrokerAnswer, log state.Log) string {
	if log.Dir == state.Unknown {
		return ""
	}
	return b.Dirs[log.Dir].Path
}

// describeLog describes a log's size, directory and end offset, omitting any that are unknown.
func (c *knownCluster) describeLog(id int32, log state.Log) string {
	var parts []string
	if log.Bytes != state.Unknown {
		parts = append(parts, model.ByteSize(log.Bytes)+" in "+dirOf(c.answer(id), log))
	}
	if log.End != state.Unknown {
		parts = append(parts, fmt.Sprintf("ending at offset %d", log.End))
	}
	return strings.Join(parts, ", ")
}

// logsOnDisk returns the topic's logs that the brokers reported in their log directories.
func (c *knownCluster) logsOnDisk(topic string) (list []model.LogOnDisk) {
	for _, id := range c.answers().IDs() {
		b := c.answer(id)
		if b == nil {
			continue
		}
		for _, log := range b.Logs[topic] {
			if log.Dir != state.Unknown {
				list = append(list, model.LogOnDisk{Partition: model.TP(topic, log.Partition).String(), Broker: id, Dir: dirOf(b, log), Bytes: log.Bytes})
			}
		}
	}
	return list
}

// askedBeforeDeletion reports whether the brokers were queried before the topic's deletion was
// requested. If so, their responses can't show which logs remain. This can happen because the
// dashboard reuses responses for a while.
func (c *knownCluster) askedBeforeDeletion(topic string) bool {
	if c.facts.Snapshot == nil || c.answers().At == 0 {
		return false
	}
	return c.answers().At < c.facts.Snapshot.Znodes.Znode(model.DeleteTopicPath(topic)).Stat.Mtime
}

// leaderMayHaveChanged reports whether tp's leader may have changed or restarted since the
// partition was created.
func (c *knownCluster) leaderMayHaveChanged(tp model.TopicPartition) bool {
	return c.view.Leadership(tp).LeaderEpoch > 0
}

// A refusalReason explains why an elected leader isn't serving its partition.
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
func (c *knownCluster) whyRefused(id int32, refusal *state.Refusal) (reason refusalReason, x model.Cause) {
	tp := refusal.TopicPartition()
	x.Evidence = []model.Evidence{says(id, "a consumer of %s gets %s", tp, refusal.Code)}
	log, found := c.answers().Log(id, tp)
	switch {
	case c.znodes.IsStale(id):
		reason, x.Subject = electionNotHeard, "it has not been notified of its election"
	case c.znodes.IsDisputed(tp) && !c.isCredible(c.disputeOf(tp)):
		reason, x.Subject = outdatedISR, "the controller has an outdated ISR"
	case c.awaitsRole(id, tp):
		reason = stillStarting
		x.Subject = "it has only just registered and may still be starting"
	case found && log.Unserved:
		old := c.oldLogCause(id, tp, log)
		reason, x.Subject = oldLog, old.Subject
		x.Evidence = append(x.Evidence, old.Evidence...)
	case refusal.Code == model.ErrKafkaStorageError:
		reason, x.Subject = failedLogDir, "its log directory has failed"
	case refusal.Code == model.ErrFencedLeaderEpoch:
		reason = higherLeaderEpoch
		x.Subject = "the broker is ignoring the controller because it remembers a higher leader epoch than the state znode, which was " +
			"recreated or restored from a backup"
	case c.mayBeInTransit(tp):
		reason = onlyBusy
		x.Subject = "it was elected only seconds ago and may just be busy"
	default:
		reason, x.Subject = requestNotApplied, "it has not applied the controller's request"
	}
	return reason, x
}

func (c *knownCluster) disputeOf(tp model.TopicPartition) *state.ReportedPartition {
	disputes := c.znodes.Disputes()
	return &disputes[slices.IndexFunc(disputes, func(b state.ReportedPartition) bool { return b.TopicPartition() == tp })]
}

// anyAnswering returns the first broker that responded or, if none did, the first one queried.
func (c *knownCluster) anyAnswering() int32 {
	ids := c.answers().IDs()
	return ids[max(0, slices.IndexFunc(ids, func(id int32) bool { return c.answers().Brokers[id].Contact == state.Answered }))]
}

// findRolledBack returns a sorted list of the partitions whose state znodes appear to have been
// restored from a backup. The usual sign is that the brokers report a higher leader epoch than
// ZooKeeper. That sign disappears once the controller updates the znode, so findRolledBack also
// looks for ISR members that were removed by a reassignment after the backup.
func (c *knownCluster) findRolledBack() []state.ReportedPartition {
	list := c.znodes.AheadOfZnodes()
	for _, told := range c.znodes.Disputes() {
		l := c.view.Leadership(told.TopicPartition())
		if told.Epoch <= l.LeaderEpoch && c.hasDeletedReplica(&told, l.ISR) && !c.isCredible(&told) {
			list = append(list, told)
		}
	}
	slices.SortFunc(list, func(a, b state.ReportedPartition) int { return a.TopicPartition().Compare(b.TopicPartition()) })
	return list
}

// isCredible reports whether the leader and ISR reported by the brokers can be trusted. It returns
// false if the ISR contains a deleted replica, which shows that the controller derived the state
// from a restored backup.
func (c *knownCluster) isCredible(told *state.ReportedPartition) bool {
	return !c.hasDeletedReplica(told, told.ISR)
}

// hasDeletedReplica reports whether the partition's replica appears to have been deleted from any
// broker in ids. A replica counts as deleted if its broker isn't in told.Replicas and has no known
// log for the partition.
func (c *knownCluster) hasDeletedReplica(told *state.ReportedPartition, ids []int32) bool {
	return slices.ContainsFunc(model.Without(ids, told.Replicas), func(id int32) bool {
		_, found := c.answers().Log(id, told.TopicPartition())
		return !found
	})
}

// servedAnyway reports whether the brokers still appear to be serving tp even though its state
// znode has been rolled back. They must report a leader from a later epoch, and the report must
// pass isCredible.
func (c *knownCluster) servedAnyway(tp model.TopicPartition) bool {
	ahead := c.rolledBack()
	i, found := slices.BinarySearchFunc(ahead, tp, func(b state.ReportedPartition, tp model.TopicPartition) int { return b.TopicPartition().Compare(tp) })
	return found && ahead[i].Leader != model.NoLeader && c.isCredible(&ahead[i])
}

func (c *knownCluster) missingTopics() []string {
	return slices.DeleteFunc(slices.Clone(c.answers().Symptoms.MissingTopics), c.view.KnowsTopic)
}

func (c *knownCluster) isZombie(id int32) bool { return c.znodes.Zombie(id) != nil }

// absence returns a phrase for the state of brokers that have no usable registration, such as
// "down" or "not registered".
func (c *knownCluster) absence(ids ...int32) string {
	if slices.ContainsFunc(ids, c.runsUnregistered) {
		return "not registered"
	}
	if slices.ContainsFunc(ids, c.hasUnparsableRegistration) {
		return "registered in a form that cannot be read"
	}
	return "down"
}

// logsMayRemain returns a warning that a topic's logs may remain on the brokers after its leftover
// znodes are removed. The controller never deletes the logs of a topic whose assignment is gone. It
// returns "" if every broker has reported having no logs for the topic.
func (c *knownCluster) logsMayRemain(topic string) string {
	mayHaveLogs := func(id int32) bool {
		return !c.answers().Knows(id, state.AboutLogs) || len(c.answers().Brokers[id].Logs[topic]) > 0
	}
	if !slices.ContainsFunc(slices.Concat(c.view.Live(), c.downBrokers()), mayHaveLogs) {
		return ""
	}
	return "if the topic's znodes were removed by hand, its logs are still on the brokers. Find them with kstate audit " +
		"--ask-brokers and remove them before reusing the name, or the old records will reappear"
}

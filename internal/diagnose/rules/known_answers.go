package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// ignoredByAll lists the brokers that have answered, if each of them names another controller than ZooKeeper.
func (c *knownCluster) ignoredByAll() (ids []int32) {
	for _, id := range c.answers().IDs() {
		if _, other := c.znodes.OtherController(id); other {
			ids = append(ids, id)
		} else if c.answer(id) != nil && c.answers().HasAnswered(id) {
			return nil
		}
	}
	if !slices.Contains(ids, c.status().ID) && len(ids) < 2 { // one broker alone may be cut off
		return nil
	}
	return ids
}

// staleRoot is the broker of the finding that says that this one does not hear from the controller.
func (c *knownCluster) staleRoot(id int32) int32 {
	all := slices.DeleteFunc(c.ignoredByAll(), func(id int32) bool { return !c.isStale(id) })
	switch {
	case !slices.Contains(all, id):
		return id
	case slices.Contains(all, c.status().ID):
		return c.status().ID
	}
	return all[0]
}

// findLastCopies lists the replicas that may have records which their leader has lost.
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
			if ahead := c.withLongerLog(tp, leader); ahead != nil && c.znodes.Holds(refusal.Observed) {
				holders[tp] = model.Distinct(append(holders[tp], ahead...))
			}
		}
	}
	return holders
}

// withLongerLog lists the replicas that are seen to have more records than a leader that does not lead yet.
func (c *knownCluster) withLongerLog(tp model.TopicPartition, leader int32) (ids []int32) {
	own, known := c.znodes.LogEnd(leader, tp)
	for _, id := range c.view.Assignment(tp).Replicas {
		if end, seen := c.znodes.LogEnd(id, tp); known && seen && end > own {
			ids = append(ids, id)
		}
	}
	return ids
}

// mayKeepOldLog is false for a replica that is seen to be empty, or to follow the leader.
func (c *knownCluster) mayKeepOldLog(tp model.TopicPartition, id int32) bool {
	if end, known := c.znodes.LogEnd(id, tp); known && end == 0 {
		return false
	}
	leaderless := c.view.PartitionState(tp) == model.OfflinePartition
	return leaderless || !c.view.IsReplicaOnline(id, tp, false) || c.outOfAction(id) != "" || c.stallOf(tp, id) != nil
}

// hasTopicID is false where a topic id cannot be the cause of a refusal.
func (c *knownCluster) hasTopicID(topic string) bool { return c.view.Topic(topic).ID != model.Uuid{} }

// oldLogCause is for a broker that has a log of one of its partitions, and does not serve it.
func (c *knownCluster) oldLogCause(id int32, tp model.TopicPartition, log state.Log) model.Cause {
	x := model.Cause{What: string(StrayReplica), Subject: "its log may belong to an earlier topic with this name",
		Evidence: []model.Evidence{says(id, "it is not serving its log: %s", c.describeLog(id, log))}}
	if c.hasTopicID(tp.Topic) {
		x.Subject = "its log belongs to an earlier topic with this name, or the topic id in ZooKeeper has changed"
	}
	x.Subject += ", or the controller has not told the broker about this replica"
	return x
}

// hasUnlocatedDirFailure reports whether a broker has reported a failed log directory, and nothing shows which
// replicas were in it.
func (c *knownCluster) hasUnlocatedDirFailure(id int32) bool {
	return c.znodes.ReportedFailedDir(id) && !c.answers().Knows(id, state.AboutLogs)
}

// mayBeOnFailedDir reports whether such a failure would explain why a replica is out of sync or is not leading.
func (c *knownCluster) mayBeOnFailedDir(id int32, tp model.TopicPartition) bool {
	if !c.hasUnlocatedDirFailure(id) {
		return false
	}
	p := c.view.Partition(tp)
	return p.Leader() == model.NoLeader || !slices.Contains(p.ISR(), id)
}

// inSyncWithDirFailure lists the members of an ISR that may have been taken offline by such a failure.
func (c *knownCluster) inSyncWithDirFailure(tp model.TopicPartition) (ids []int32) {
	for _, id := range c.view.Partition(tp).ISR() {
		if c.mayBeOnFailedDir(id, tp) {
			ids = append(ids, id)
		}
	}
	return ids
}

// logDirEvidence shows that a broker has a failed log directory.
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

// dirOf is the directory of a log; empty if that is not known.
func dirOf(b *state.BrokerAnswer, log state.Log) string {
	if log.Dir == state.Unknown {
		return ""
	}
	return b.Dirs[log.Dir].Path
}

// describeLog has what is known of a log's size, place and end.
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

// logsOnDisk lists the logs of a topic that the brokers have named.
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

// askedBeforeDeletion tells that the answers are too old to show what a deletion has left. The dashboard keeps them for a while.
func (c *knownCluster) askedBeforeDeletion(topic string) bool {
	if c.facts.Snapshot == nil || c.answers().At == 0 {
		return false
	}
	return c.answers().At < c.facts.Snapshot.Znodes.Znode(model.DeleteTopicPath(topic)).Stat.Mtime
}

// leaderMayHaveChanged also counts a restart.
func (c *knownCluster) leaderMayHaveChanged(tp model.TopicPartition) bool {
	return c.view.Leadership(tp).LeaderEpoch > 0
}

// refusalReason is why a leader does not lead.
type refusalReason uint8

const (
	requestNotApplied refusalReason = iota
	electionNotHeard
	outdatedISR
	stillStarting
	oldLog
	failedLogDir
	higherLeaderEpoch
)

// whyRefused has the reason, with its words and its evidence.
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
	default:
		reason, x.Subject = requestNotApplied, "it has not applied the controller's request"
	}
	return reason, x
}

func (c *knownCluster) disputeOf(tp model.TopicPartition) *state.ReportedPartition {
	disputes := c.znodes.Disputes()
	return &disputes[slices.IndexFunc(disputes, func(b state.ReportedPartition) bool { return b.TopicPartition() == tp })]
}

// anyAnswering is the first broker that has answered.
func (c *knownCluster) anyAnswering() int32 {
	ids := c.answers().IDs()
	return ids[max(0, slices.IndexFunc(ids, func(id int32) bool { return c.answers().Brokers[id].Contact == state.Answered }))]
}

// findRolledBack is sorted. Once the controller has changed a restored state, the brokers report that instead of their
// higher epoch. It still shows if its ISR has a replica that a reassignment has deleted since the backup.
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

// isCredible is false for a leader and an ISR that the controller has derived from a restored state.
func (c *knownCluster) isCredible(told *state.ReportedPartition) bool {
	return !c.hasDeletedReplica(told, told.ISR)
}

// hasDeletedReplica tells that one of these brokers is no replica to the controller, and is not seen to have a log.
func (c *knownCluster) hasDeletedReplica(told *state.ReportedPartition, ids []int32) bool {
	return slices.ContainsFunc(model.Without(ids, told.Replicas), func(id int32) bool {
		_, found := c.answers().Log(id, told.TopicPartition())
		return !found
	})
}

// servedAnyway tells that the brokers have a leader from a later epoch than the znode's.
func (c *knownCluster) servedAnyway(tp model.TopicPartition) bool {
	ahead := c.rolledBack()
	i, found := slices.BinarySearchFunc(ahead, tp, func(b state.ReportedPartition, tp model.TopicPartition) int { return b.TopicPartition().Compare(tp) })
	return found && ahead[i].Leader != model.NoLeader && c.isCredible(&ahead[i])
}

func (c *knownCluster) missingTopics() []string {
	return slices.DeleteFunc(slices.Clone(c.answers().Symptoms.MissingTopics), c.view.KnowsTopic)
}

func (c *knownCluster) isZombie(id int32) bool { return c.znodes.Zombie(id) != nil }

// absence is what brokers without a registration are.
func (c *knownCluster) absence(ids ...int32) string {
	if slices.ContainsFunc(ids, c.runsUnregistered) {
		return "not registered"
	}
	if slices.ContainsFunc(ids, c.illegible) {
		return "registered in a form that cannot be read"
	}
	return "down"
}

// logsMayRemain is the caveat for clearing away what is left of a topic in ZooKeeper. No controller deletes the logs
// of a topic whose assignment is gone. It returns "" if all brokers have said that they have none.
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

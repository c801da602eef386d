package state

import (
	"slices"

	"kstate/model"
)

// addPartitions adds the tasks for the partitions of a topic that is not being deleted.
func (l *taskLister) addPartitions(entry *topicEntry, t *model.Topic) {
	isSettled := t.Reassigning == 0 && t.PartitionCounts[model.OnlinePartition] == t.PartitionCount()
	if isSettled && t.ReplicaCounts[model.OfflineReplica] == 0 {
		return
	}

	for n, p := range t.Partitions() {
		tp := model.TP(entry.name, n)
		switch {
		case p.Unreadable != "":
			// Nothing is known about the partition.
		case p.Leadership == nil:
			l.addCreation(entry, tp, p)
		case p.Leadership.ControllerEpoch > l.cluster.Epoch:
			// The controller may not change a state that has a newer epoch.
		case p.IsOnline():
			l.result.deadFollower = l.result.deadFollower || l.hasDeadFollower(p)
			if p.Reassigning && l.allInSync(p, p.Assignment.Target()) {
				id := TaskID{Kind: FinishMove, Topic: entry.name}
				l.add(Task{TaskID: id, readyAt: max(entry.writtenAt, entry.writtenBelowAt)})
			}

		// In the remaining cases, the partition is offline.
		case !slices.ContainsFunc(p.ISR(), l.cluster.IsLive):
			// No in-sync replica is available to elect.
		case l.Writers(model.TopicPartitionStatePath(tp)) != nil:
			// An ACL keeps the controller from writing the state.
		case p.Leader() >= 0:
			if !l.electionsFail() {
				l.add(Task{TaskID: TaskID{Kind: ReplaceBroker, Broker: p.Leader()}})
			}
		default:
			l.addLeaderless(entry, tp, p)
		}
	}
}

// addLeaderless adds an ElectLeader task for a partition that has a live in-sync replica but no leader. It adds none
// if something other than the controller's pace is known to explain that.
func (l *taskLister) addLeaderless(entry *topicEntry, tp model.TopicPartition, p *model.Partition) {
	canLead := func(id int32) bool {
		_, hasLog := l.answers.Log(id, tp)
		lacksLog := !hasLog && l.Answer(id) != nil && l.answers.Knows(id, AboutLogs)
		return l.View().IsReplicaOnline(id, tp, false) && !lacksLog
	}
	if l.electionsFail() || !slices.ContainsFunc(p.ISR(), canLead) {
		return
	}

	id := TaskID{Kind: ElectLeader, Topic: entry.name}
	l.add(Task{TaskID: id, momentary: true, inherited: entry.partitionsCzxid <= l.controllerCzxid()})

	// The task dates from the last return of any broker that the topic is waiting for. A broker that
	// registered before the partitions were created has not returned.
	task := &l.result.tasks[l.result.index[id]]
	for _, broker := range p.ISR() {
		if canLead(broker) && l.registered[broker].Epoch >= entry.partitionsCzxid {
			task.readyAt = max(task.readyAt, l.RegisteredAt(broker))
		}
	}
}

// addCreation adds a CreateTopic task for a partition that has no state znode. Such a partition is
// not necessarily new, because someone may have removed the znode by hand. The task records that
// possibility. See Leftover.
func (l *taskLister) addCreation(entry *topicEntry, tp model.TopicPartition, p *model.Partition) {
	if !slices.ContainsFunc(p.Assignment.Replicas, l.cluster.IsLive) || !l.canCreateStates(entry.name) {
		return
	}

	// The controller could start once the assignment was written and the brokers had registered.
	// If it has already begun to create the topic's znodes, its last write restarts the wait.
	possibleAt := max(entry.writtenAt, l.RegisteredAt(p.Assignment.Replicas...))
	addedLater := entry.looksAdded(tp.Partition)
	creationBegun := entry.hasPartitionsZnode && !addedLater
	task := Task{TaskID: TaskID{Kind: CreateTopic, Topic: entry.name}, readyAt: possibleAt}
	if creationBegun {
		task.readyAt = max(task.readyAt, entry.writtenBelowAt)
	}

	// The rest looks for signs that the partition is not simply new. If its state may have been
	// removed by hand, the task is momentary: it counts as pending work only while it is very recent.

	// Some sources show whether a znode below the topic was ever deleted. See Snapshot.Pruned.
	removalsKnown := l.pruned != nil
	hadRemoval := l.pruned[entry.name]

	// If the controller has long since moved on to other work, it may be ignoring the topic.
	passedOver := l.timing.Now != 0 && l.result.lastWriteAt > possibleAt+l.timing.StuckAfter.Milliseconds()
	certainlyAdded := addedLater && removalsKnown && !hadRemoval
	task.mayBeRecreated = passedOver && !certainlyAdded

	// Brokers create their logs after the state is written, so a log suggests a removed state.
	hasLogs := l.brokersHaveLogs(tp, p)
	mayBeRemoved := hadRemoval || (!removalsKnown && creationBegun)
	task.momentary = hasLogs == Yes || (mayBeRemoved && hasLogs != No)

	// A working controller ignores a recreated topic if it still remembers the old one.
	_, isRecreated := l.RecreatedTopic(entry.name)
	if isRecreated && !entry.hasPartitionsZnode && hasLogs != No {
		task.mayBeRecreated = true
		task.momentary = task.momentary || l.ReplacesRemovedTopic(entry.name)
	}

	l.add(task)
}

// electionsFail reports whether an invalid topic config makes the controller's elections fail.
func (l *taskLister) electionsFail() bool {
	_, err := l.failingElection()
	return err != nil
}

// hasDeadFollower reports whether an assigned replica of p is down but still in the ISR.
func (l *taskLister) hasDeadFollower(p *model.Partition) bool {
	return slices.ContainsFunc(p.ISR(), func(id int32) bool {
		return !l.cluster.IsLiveOrShuttingDown(id) && slices.Contains(p.Assignment.Replicas, id)
	})
}

// allInSync reports whether ids is not empty and all of its brokers are live and in p's ISR.
func (l *taskLister) allInSync(p *model.Partition, ids []int32) bool {
	behind := func(id int32) bool { return !l.cluster.IsLive(id) || !slices.Contains(p.ISR(), id) }
	return len(ids) > 0 && !slices.ContainsFunc(ids, behind)
}

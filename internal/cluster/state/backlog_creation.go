package state

import (
	"slices"

	"kstate/model"
)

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

	// Look for signs that the partition is not simply new. If its state may have been removed by hand,
	// the task is momentary, meaning that it counts as pending work only while it is very recent.
	task.mayBeRecreated = l.looksIgnored(entry.name, possibleAt, addedLater)
	hasLogs := l.brokersHaveLogs(tp, p)
	task.momentary = l.stateLooksRemoved(entry.name, creationBegun, hasLogs)

	// A working controller ignores a recreated topic if it still remembers the old one.
	_, isRecreated := l.RecreatedTopic(entry.name)
	if isRecreated && !entry.hasPartitionsZnode && hasLogs != No {
		task.mayBeRecreated = true
		task.momentary = task.momentary || l.ReplacesRemovedTopic(entry.name)
	}

	l.add(task)
}

// looksIgnored reports whether the controller may be ignoring a partition that it could have created
// at possibleAt, because it has long since moved on to other work.
func (l *taskLister) looksIgnored(topic string, possibleAt int64, addedLater bool) bool {
	removalsKnown, hadRemoval := l.removalsBelow(topic)
	passedOver := l.timing.Now != 0 && l.result.lastWriteAt > possibleAt+l.timing.StuckAfter.Milliseconds()
	certainlyAdded := addedLater && removalsKnown && !hadRemoval
	return passedOver && !certainlyAdded
}

// stateLooksRemoved reports whether a partition without a state znode may once have had one. Brokers
// create their logs after the state is written, so a log suggests that it did.
func (l *taskLister) stateLooksRemoved(topic string, creationBegun bool, hasLogs Verdict) bool {
	removalsKnown, hadRemoval := l.removalsBelow(topic)
	mayBeRemoved := hadRemoval || (!removalsKnown && creationBegun)
	return hasLogs == Yes || (mayBeRemoved && hasLogs != No)
}

// removalsBelow reports whether the source shows which topics have had a znode below them deleted,
// and whether this topic is one of them. See Snapshot.Pruned.
func (l *taskLister) removalsBelow(topic string) (known, hadRemoval bool) {
	return l.pruned != nil, l.pruned[topic]
}

package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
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
			l.noteDeadFollowers(p)
			if p.Reassigning && l.allInSync(p, p.Assignment.Target()) {
				id := TaskID{Kind: FinishMove, Topic: entry.name}
				l.add(Task{TaskID: id, readyAt: max(entry.writtenAt, entry.writtenBelowAt)})
			}

		// In the remaining cases, the partition is offline.
		case !slices.ContainsFunc(p.ISR(), l.cluster.IsLive):
			// No in-sync replica is available to elect.
		case l.Writers(znode.TopicPartitionStatePath(tp)) != nil:
			// An ACL keeps the controller from writing the state.
		case p.Leader() >= 0:
			if !l.electionsFail() {
				l.add(Task{TaskID: TaskID{Kind: ReplaceBroker, Broker: p.Leader()}})
				l.noteFailure(p.Leader())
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
	task := &l.result.tasks[l.result.index[id]]
	task.Leaderless = append(task.Leaderless, tp)

	// The task dates from the last return of any broker that the topic is waiting for. A broker that
	// registered before the partitions were created has not returned.
	for _, broker := range p.ISR() {
		if canLead(broker) && l.registered[broker].Epoch >= entry.partitionsCzxid {
			task.readyAt = max(task.readyAt, l.RegisteredAt(broker))
		}
	}
}

// electionsFail reports whether an invalid topic config makes the controller's elections fail.
func (l *taskLister) electionsFail() bool {
	_, err := l.failingElection()
	return err != nil
}

// noteDeadFollowers records whether an assigned replica of p is down but still in the ISR.
func (l *taskLister) noteDeadFollowers(p *model.Partition) {
	for _, id := range p.ISR() {
		if !l.cluster.IsLiveOrShuttingDown(id) && slices.Contains(p.Assignment.Replicas, id) {
			l.result.deadFollower = true
			l.noteFailure(id)
		}
	}
}

// noteFailure records whether a dead broker may have died before the controller's election. A state
// that has been written since, and names it as the leader, suggests that it died later.
func (l *taskLister) noteFailure(id int32) {
	if l.stateZxidByLeader[id] <= l.result.controllerCzxid {
		l.result.inheritedFailure = true
	}
}

// allInSync reports whether ids is not empty and all of its brokers are live and in p's ISR.
func (l *taskLister) allInSync(p *model.Partition, ids []int32) bool {
	behind := func(id int32) bool { return !l.cluster.IsLive(id) || !slices.Contains(p.ISR(), id) }
	return len(ids) > 0 && !slices.ContainsFunc(ids, behind)
}

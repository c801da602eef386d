package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// addDeletion adds a task for a topic's deletion. It adds nothing if the deletion is blocked by a
// known problem that won't resolve itself. t is nil if the topic no longer exists.
func (l *taskLister) addDeletion(entry *topicEntry, t *model.Topic) {
	if !entry.exists {
		t = nil
	}
	hosts := hostsOf(t)

	switch {
	case len(l.ineligibleReasons(entry)) > 0:
		return // Kafka itself holds the deletion back
	case l.MarkerAccess().NoDelete, l.undeletableMarkers()[entry.name]:
		return // the controller can't remove the request from /admin/delete_topics
	case slices.ContainsFunc(hosts, l.isUnroutable), len(l.unhealthyHosts(t)) > 0:
		return // a broker may be unable to delete its replicas
	}

	// The marker is removed a moment after the topic. Any broker may be the one whose return ended a long wait.
	awaited := hosts
	if t == nil {
		awaited = l.cluster.Live()
	}

	marker, _ := l.Znode(znode.DeleteTopicPath(entry.name))
	task := Task{
		TaskID:     TaskID{Kind: DeleteTopic, Topic: entry.name},
		readyAt:    max(marker.Stat.Ctime, l.RegisteredAt(awaited...)),
		znodesLeft: len(entry.partitionZnodes),
		obsolete:   t == nil,
		stranded:   t == nil && l.IsStranded(entry.name),
	}

	// While all partitions are online, writes to their states may come from their leaders, so they
	// don't count as the controller's progress.
	if t != nil && t.PartitionCounts[model.OnlinePartition] < t.PartitionCount() {
		task.advancedAt = entry.writtenBelowAt
	}
	if t != nil && hasBegunDeletion(t) {
		l.checkRemainingLogs(&task, hosts, marker.Stat.Mtime)
	}
	l.add(task)
}

// checkRemainingLogs updates a deletion task with the brokers that still have the topic's logs. It
// sets task.AwaitsBrokers unless all the given brokers are known to have deleted their logs.
func (l *taskLister) checkRemainingLogs(task *Task, hosts []int32, requestedAt int64) {
	// The dashboard reuses responses for a while, so they may predate the deletion request.
	answersOutdated := l.answers.At != 0 && l.answers.At < l.timing.toLocalTime(requestedAt)
	isOnDisk := func(log Log) bool { return log.Dir != Unknown }

	for _, id := range hosts {
		answer := l.Answer(id)
		switch {
		case answer == nil || answersOutdated || !l.answers.Knows(id, AboutLogs):
			task.AwaitsBrokers = true
		case slices.ContainsFunc(answer.Logs[task.Topic], isOnDisk):
			task.AwaitsBrokers = true
			task.Undeleted = append(task.Undeleted, id)
		default:
			task.partlyDeleted = true
		}
	}
}

// isUnroutable reports whether broker id is out of the controller's reach because the broker
// advertises a local-only address. The controller can always reach its own broker.
func (l *taskLister) isUnroutable(id int32) bool {
	return l.localAddresses()[id].InterBroker && id != l.Controller().ID
}

// markersWithChildren returns the topics whose deletion marker has child znodes. Kafka can't remove
// such a marker.
func (s *Cluster) markersWithChildren() map[string]bool {
	topics := map[string]bool{}
	for path := range s.Znodes() {
		parent := znode.ParentPath(path)
		if znode.ParentPath(parent) == znode.DeleteTopicsPath {
			topics[znode.ChildName(parent)] = true
		}
	}
	return topics
}

// hostsOf returns the sorted IDs of the brokers that have a replica of t.
func hostsOf(t *model.Topic) (ids []int32) {
	for _, p := range t.Partitions() {
		ids = append(ids, model.Without(p.Assignment.Replicas, ids)...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// hasBegunDeletion reports whether t has no online partitions, as is the case once its deletion has
// begun. The controller removes the leaders before it tells the brokers to delete their logs.
// Kafka: TopicDeletionManager.onPartitionDeletion.
func hasBegunDeletion(t *model.Topic) bool { return t.PartitionCounts[model.OnlinePartition] == 0 }

// DeletionWaitsFor returns the live brokers that are delaying a topic's deletion, according to
// their responses. If the deletion's task has the status Blocked, these are the brokers that still
// have logs. Otherwise they are the brokers that may be unable to delete their replicas.
func (s *Cluster) DeletionWaitsFor(topic string) []int32 {
	if task := s.backlog.Task(TaskID{Kind: DeleteTopic, Topic: topic}); task.Status == Blocked {
		return task.Undeleted
	}
	return s.unhealthyHosts(s.cluster.Topic(topic))
}

// unhealthyHosts returns the brokers that host t and have a defect that may delay the topic's
// deletion. Any failed log directory counts, because kstate can't tell whether the directory holds
// t. Brokers stop reporting a topic's offline replicas once the topic is being deleted.
func (s *Cluster) unhealthyHosts(t *model.Topic) []int32 {
	if !s.answers.Asked() {
		return nil
	}

	isUnhealthy := func(id int32) bool {
		answer := s.Answer(id)
		if answer == nil {
			return false
		}
		if answer.HasFailedDir() || s.ShuttingDown(id) != No {
			return true
		}
		return hasBegunDeletion(t) && s.MayLead(id).Defect != NoDefect
	}
	return slices.DeleteFunc(hostsOf(t), func(id int32) bool { return !isUnhealthy(id) })
}

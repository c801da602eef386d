package state

import (
	"slices"

	"kstate/model"
)

// addDeletion adds a task for a topic's deletion. It adds nothing if the deletion is blocked by a
// known problem that won't resolve itself. t is nil if the topic no longer exists.
func (l *taskLister) addDeletion(te *topic, t *model.Topic) {
	if !te.exists {
		t = nil
	}
	hosts := hostsOf(t)
	switch {
	case len(l.ineligible(te)) > 0, l.MarkerAccess().NoDelete, l.undeletableMarkers()[te.name]:
		return
	case slices.ContainsFunc(hosts, l.isUnroutable), len(l.unhealthyHosts(t)) > 0:
		return
	}
	marker, _ := l.Znode(model.DeleteTopicPath(te.name))
	task := Task{TaskID: TaskID{Kind: DeleteTopic, Topic: te.name}, obsolete: t == nil, znodesLeft: len(te.znodes)}
	task.stranded = t == nil && l.IsStranded(te.name)
	task.ready = max(marker.Stat.Ctime, l.RegisteredAt(hosts...))
	if t != nil && t.PartitionCounts[model.OnlinePartition] < t.PartitionCount() {
		task.advanced = te.writtenBelow // before that, the writes may be those of leaders
	}
	if t != nil && hasBegunDeletion(t) {
		l.checkRemainingLogs(&task, hosts, marker.Stat.Mtime)
	}
	l.add(task)
}

// checkRemainingLogs updates a deletion task with the brokers that still have the topic's logs. It sets
// task.AwaitsBrokers unless all the given brokers are known to have deleted their logs.
func (l *taskLister) checkRemainingLogs(task *Task, hosts []int32, requested int64) {
	outdated := l.answers.At != 0 && l.answers.At < l.timing.local(requested) // the dashboard keeps answers for a while
	for _, id := range hosts {
		switch b := l.Answer(id); {
		case b == nil || outdated || !l.answers.Knows(id, AboutLogs):
			task.AwaitsBrokers = true
		case slices.ContainsFunc(b.Logs[task.Topic], func(log Log) bool { return log.Dir != Unknown }):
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
		if marker := model.ParentPath(path); model.ParentPath(marker) == model.DeleteTopicsPath {
			topics[model.ChildName(marker)] = true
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
	return slices.DeleteFunc(hostsOf(t), func(id int32) bool {
		b := s.Answer(id)
		unfit := b != nil && (b.HasFailedDir() || s.ShuttingDown(id) != No || hasBegunDeletion(t) && s.MayLead(id).Defect != NoDefect)
		return !unfit
	})
}

package state

import (
	"slices"

	"kstate/model"
)

// addDeletion lists the deletion of a topic, unless something blocks it at any age. t is nil if the topic is gone.
func (l *taskLister) addDeletion(te *topic, t *model.Topic) {
	if !te.exists {
		t = nil
	}
	hosts := hostsOf(t)
	switch {
	case len(l.ineligible(te)) > 0, l.MarkerAccess().NoDelete, l.crowdedMarkers()[te.name]:
		return
	case slices.ContainsFunc(hosts, l.isUnroutable), len(l.unfitDeleters(t)) > 0:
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
		l.noteLogs(&task, hosts, marker.Stat.Mtime)
	}
	l.add(task)
}

// noteLogs adds what the hosts have said of their logs to a deletion that has begun. Only if all of them are known to
// be done is the next step certainly the controller's.
func (l *taskLister) noteLogs(task *Task, hosts []int32, requested int64) {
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

// isUnroutable tells that the controller can't connect to a broker, by its address. It does reach its own broker.
func (l *taskLister) isUnroutable(id int32) bool {
	return l.localAddresses()[id].InterBroker && id != l.Controller().ID
}

// markersWithChildren has the topics with znodes below the request to delete them. Kafka can't remove such a request.
func (s *Cluster) markersWithChildren() map[string]bool {
	topics := map[string]bool{}
	for path := range s.Znodes() {
		if marker := model.ParentPath(path); model.ParentPath(marker) == model.DeleteTopicsPath {
			topics[model.ChildName(marker)] = true
		}
	}
	return topics
}

// hostsOf lists the brokers with a replica of a topic, sorted.
func hostsOf(t *model.Topic) (ids []int32) {
	for _, p := range t.Partitions() {
		ids = append(ids, model.Without(p.Assignment.Replicas, ids)...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// hasBegunDeletion: the controller takes the leaders away before it tells the brokers to delete their logs.
// Kafka: TopicDeletionManager.onPartitionDeletion.
func hasBegunDeletion(t *model.Topic) bool { return t.PartitionCounts[model.OnlinePartition] == 0 }

// DeletionWaitsFor lists the brokers that are up and, by their answers, hold up the deletion of a topic: those that
// may be unable to delete their replicas, or else those that have not done so in time.
func (s *Cluster) DeletionWaitsFor(topic string) []int32 {
	if task := s.backlog.Task(TaskID{Kind: DeleteTopic, Topic: topic}); task.Status == Blocked {
		return task.Undeleted
	}
	return s.unfitDeleters(s.cluster.Topic(topic))
}

// unfitDeleters lists the hosts of a topic with a defect that may hold up its deletion. That is not certain of a failed
// log directory: brokers no longer say which replicas are offline once their topic is being deleted.
func (s *Cluster) unfitDeleters(t *model.Topic) []int32 {
	if !s.answers.Asked() {
		return nil
	}
	return slices.DeleteFunc(hostsOf(t), func(id int32) bool {
		b := s.Answer(id)
		unfit := b != nil && (b.HasFailedDir() || s.ShuttingDown(id) != No || hasBegunDeletion(t) && s.MayLead(id).Defect != NoDefect)
		return !unfit
	})
}

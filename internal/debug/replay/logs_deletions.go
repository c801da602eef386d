package replay

import (
	"maps"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// This file finds where topic deletions begin and end in the logs, mainly controller.log. It updates
// two things: the cluster's deletion queue, and triage's record of each unfinished deletion, which the
// summary uses to say why one is stuck. The methods that take a line's text and its submatches are
// the handlers of lineRules. Kafka: TopicDeletionManager.

// queueDeletion ensures that topic is queued for deletion, and returns the deletion's record.
func (k *logCluster) queueDeletion(topic string) *triage.Work {
	if !k.IsQueued(topic) {
		k.AddTopic(topic)
		k.QueueTopicDeletion(topic)
	}
	return k.triage.PendingDeletion(k.line, topic)
}

// A topicList is a comma-separated list of topics from a log line.
type topicList string

func (l topicList) names() []string {
	return strings.FieldsFunc(string(l), func(r rune) bool { return r == ',' })
}

func (l topicList) set() map[string]bool {
	set := map[string]bool{}
	for _, topic := range l.names() {
		set[topic] = true
	}
	return set
}

// isComplete reports whether all of l was kept. Package kafkalog truncates long messages after a comma.
func (l topicList) isComplete() bool { return !strings.HasSuffix(string(l), ",") }

// deletionsRequested handles the "Starting topic deletion" line. The line lists both newly
// requested deletions and those that were already queued.
func (k *logCluster) deletionsRequested(text string, m []string) {
	k.remark(text)

	// If several topics appear here for the first time, some may have been requested before the logs begin.
	requested := topicList(m[1])
	added := slices.DeleteFunc(requested.names(), k.IsQueued)
	for _, topic := range added {
		deletion := k.queueDeletion(topic)
		deletion.Requested = len(added) == 1
	}
}

// deletionsHandled handles the "Handling deletion for topics" line.
func (k *logCluster) deletionsHandled(_ string, m []string) {
	topics := topicList(m[1])
	for _, topic := range topics.names() {
		k.queueDeletion(topic)
	}
}

// deletionsInherited handles the line in which a new controller lists its entire deletion queue.
// Kafka: KafkaController.fetchTopicDeletionsInProgress.
func (k *logCluster) deletionsInherited(text string, m []string) {
	queue := topicList(m[1])
	if queue != "" {
		k.remark(text)
	}

	listed := queue.set()
	for _, topic := range slices.Collect(k.TopicsToBeDeleted.All()) {
		if queue.isComplete() && !listed[topic] {
			k.DequeueTopicDeletion(topic)
			k.triage.EndDeletion(topic)
		}
	}
	for _, topic := range queue.names() {
		k.queueDeletion(topic)
	}
}

// deletionDone handles "Deletion of topic t successfully completed".
func (k *logCluster) deletionDone(text string, m []string) {
	topic := m[1]
	k.remark(text)
	k.completeDeletion(topic)
}

// removedFromCache handles the line about removing a partition from the metadata cache, which is the
// only evidence of a topic deletion in a broker's own log. The line is ignored if a controller's log
// has shown the topic's deletion or its replicas' states.
func (k *logCluster) removedFromCache(text string, m []string) {
	topic := logtext.Partition(m[1]).Topic
	if k.KnowsTopic(topic) && !k.IsQueued(topic) && !k.hasReplicaStates(topic) {
		k.remark(text)
		k.completeDeletion(topic)
	}
}

// completeDeletion records that topic has been deleted, and forgets its partitions.
func (k *logCluster) completeDeletion(topic string) {
	k.deleted[topic] = true
	k.triage.CompleteDeletion(k.line, topic)

	maps.DeleteFunc(k.isrOnly, func(tp model.TopicPartition, _ *model.LeaderIsrAndControllerEpoch) bool {
		return tp.Topic == topic
	})
	k.DropTopic(topic)
}

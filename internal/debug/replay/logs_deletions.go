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
// two things: the reconstructed controller's deletion queue, and k.triage, which tracks each unfinished
// deletion so that the logs' summary can say why it is stuck. Kafka: TopicDeletionManager.
//
// A handler gets a line's text and the submatches of its pattern in lineRules. It calls k.remark if the
// line is worth showing in the history.

// handleDeletionRequests handles "Starting topic deletion for topics a,b". The line lists both newly
// requested deletions and those that were already queued.
func (k *logCluster) handleDeletionRequests(text string, match []string) {
	topics := topicList(match[1])
	k.remark(text)

	// If a single topic is new, this line is its request. If there are several, some may have been
	// requested before the logs begin.
	newTopics := slices.DeleteFunc(topics.names(), k.IsQueued)
	requestIsLogged := len(newTopics) == 1
	for _, topic := range newTopics {
		deletion := k.queueDeletion(topic)
		deletion.Requested = requestIsLogged
	}
}

// handleDeletionStart handles "Handling deletion for topics a,b".
func (k *logCluster) handleDeletionStart(_ string, match []string) {
	topics := topicList(match[1])
	for _, topic := range topics.names() {
		k.queueDeletion(topic)
	}
}

// handleDeletionsInherited handles "List of topics to be deleted: a,b", in which a new controller lists its
// entire deletion queue. Kafka: KafkaController.fetchTopicDeletionsInProgress.
func (k *logCluster) handleDeletionsInherited(text string, match []string) {
	topics := topicList(match[1])
	if topics != "" {
		k.remark(text)
	}

	if topics.isComplete() {
		k.endDeletionsExcept(topics.set())
	}
	for _, topic := range topics.names() {
		k.queueDeletion(topic)
	}
}

// handleDeletionDone handles "Deletion of topic a successfully completed".
func (k *logCluster) handleDeletionDone(text string, match []string) {
	topic := match[1]
	k.remark(text)
	k.completeDeletion(topic)
}

// handleRemovalFromCache handles "Deleted partition a-0 from metadata cache", which is the only evidence of
// a topic deletion in a broker's own log.
func (k *logCluster) handleRemovalFromCache(text string, match []string) {
	topic := logtext.Partition(match[1]).Topic
	if !k.KnowsTopic(topic) {
		return
	}

	// If a controller's log covers the topic, rely on that instead.
	inControllerLog := k.IsQueued(topic) || k.hasReplicaStates(topic)
	if !inControllerLog {
		k.remark(text)
		k.completeDeletion(topic)
	}
}

// queueDeletion ensures that topic is queued for deletion, and returns triage's record of the deletion.
func (k *logCluster) queueDeletion(topic string) *triage.Work {
	if !k.IsQueued(topic) {
		k.AddTopic(topic)
		k.QueueTopicDeletion(topic)
	}
	return k.triage.PendingDeletion(k.line, topic)
}

// endDeletionsExcept removes all but the given topics from the deletion queue.
func (k *logCluster) endDeletionsExcept(keep map[string]bool) {
	queued := slices.Collect(k.TopicsToBeDeleted.All()) // a copy, because the loop changes the queue
	for _, topic := range queued {
		if !keep[topic] {
			k.DequeueTopicDeletion(topic)
			k.triage.EndDeletion(topic)
		}
	}
}

// completeDeletion records that topic has been deleted, and forgets its partitions.
func (k *logCluster) completeDeletion(topic string) {
	k.deleted[topic] = true
	k.triage.CompleteDeletion(k.line, topic)

	// Partitions with a logged ISR but no logged leader are kept apart from the others.
	maps.DeleteFunc(k.isrOnly, func(tp model.TopicPartition, _ *model.LeaderIsrAndControllerEpoch) bool {
		return tp.Topic == topic
	})
	k.DropTopic(topic)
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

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
// two things: the reconstructed controller's deletion queue, and c.triage, which tracks each unfinished
// deletion so that the logs' summary can say why it is stuck. Kafka: TopicDeletionManager.
//
// A handler calls c.emitRemark if its line is worth showing in the history.

var deletionRequestsRule = regexpRule("Starting topic deletion for topics ", `^([\w.,-]+)`,
	(*logCluster).handleDeletionRequests)

// handleDeletionRequests handles "Starting topic deletion for topics a,b". The line lists both newly
// requested deletions and those that were already queued.
func (c *logCluster) handleDeletionRequests(text string, m []string) {
	topics := topicList(m[1])
	c.emitRemark(text)

	// If a single topic is new, this line is its request. If there are several, some may have been
	// requested before the logs begin.
	newTopics := slices.DeleteFunc(topics.names(), c.IsQueued)
	requestIsLogged := len(newTopics) == 1
	for _, topic := range newTopics {
		deletion := c.recordPendingDeletion(topic)
		deletion.Requested = requestIsLogged
	}
}

var deletionStartRule = regexpRule("Handling deletion for topics ", `^([\w.,-]+)`,
	(*logCluster).handleDeletionStart)

// handleDeletionStart handles "Handling deletion for topics a,b".
func (c *logCluster) handleDeletionStart(_ string, m []string) {
	topics := topicList(m[1])
	for _, topic := range topics.names() {
		c.recordPendingDeletion(topic)
	}
}

var deletionsInheritedRule = regexpRule("List of topics to be deleted:", `^ ?([\w.,-]*)`,
	(*logCluster).handleDeletionsInherited)

// handleDeletionsInherited handles "List of topics to be deleted: a,b", in which a new controller lists its
// entire deletion queue. Kafka: KafkaController.fetchTopicDeletionsInProgress.
func (c *logCluster) handleDeletionsInherited(text string, m []string) {
	topics := topicList(m[1])
	if topics != "" {
		c.emitRemark(text)
	}

	if topics.isComplete() {
		c.endDeletionsExcept(topics.set())
	}
	for _, topic := range topics.names() {
		c.recordPendingDeletion(topic)
	}
}

var deletionDoneRule = regexpRule("Deletion of topic ", `^([\w.-]+) successfully completed`,
	(*logCluster).handleDeletionDone)

// handleDeletionDone handles "Deletion of topic a successfully completed".
func (c *logCluster) handleDeletionDone(text string, m []string) {
	topic := m[1]
	c.emitRemark(text)
	c.completeDeletion(topic)
}

// The line says "Deleted" or "deleted", depending on the release.
var removalFromCacheRule = formatRule("eleted partition ", "%p from metadata cache",
	(*logCluster).handleRemovalFromCache)

// handleRemovalFromCache handles "Deleted partition a-0 from metadata cache", which is the only evidence of
// a topic deletion in a broker's own log.
func (c *logCluster) handleRemovalFromCache(text string, m []string) {
	topic := logtext.Partition(m[1]).Topic
	if !c.KnowsTopic(topic) {
		return
	}

	// If a controller's log covers the topic, rely on that instead.
	inControllerLog := c.IsQueued(topic) || c.hasReplicaStates(topic)
	if !inControllerLog {
		c.emitRemark(text)
		c.completeDeletion(topic)
	}
}

// recordPendingDeletion records that the current line shows an unfinished deletion of topic. It queues
// the topic if necessary, and returns triage's record of the deletion.
func (c *logCluster) recordPendingDeletion(topic string) *triage.Work {
	if !c.IsQueued(topic) {
		c.AddTopic(topic)
		c.QueueTopicDeletion(topic)
	}
	return c.triage.PendingDeletion(c.line, topic)
}

// endDeletionsExcept removes all but the given topics from the deletion queue.
func (c *logCluster) endDeletionsExcept(keep map[string]bool) {
	queued := slices.Collect(c.TopicsToBeDeleted.All()) // a copy, because the loop changes the queue
	for _, topic := range queued {
		if !keep[topic] {
			c.DequeueTopicDeletion(topic)
			c.triage.EndDeletion(topic)
		}
	}
}

// completeDeletion records that topic has been deleted, and forgets its partitions.
func (c *logCluster) completeDeletion(topic string) {
	c.deletedTopics[topic] = true
	c.triage.CompleteDeletion(c.line, topic)

	maps.DeleteFunc(c.isrsWithUnnamedLeader, func(tp model.TopicPartition, _ *model.LeaderIsrAndControllerEpoch) bool {
		return tp.Topic == topic
	})
	c.DropTopic(topic)
}

// isGone reports whether topic has been deleted and not created again.
func (c *logCluster) isGone(topic string) bool { return c.deletedTopics[topic] && !c.KnowsTopic(topic) }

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

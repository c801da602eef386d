package replay

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// This file follows topic deletions through the logs, mainly controller.log. It keeps two things up
// to date: the cluster's deletion queue, and triage's record of each unfinished deletion, which the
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
	added := slices.DeleteFunc(topicList(m[1]).names(), k.IsQueued)
	for _, topic := range added {
		deletion := k.queueDeletion(topic)
		deletion.Requested = len(added) == 1
	}
}

// deletionsHandled handles the "Handling deletion for topics" line.
func (k *logCluster) deletionsHandled(_ string, m []string) {
	for _, topic := range topicList(m[1]).names() {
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

// ineligibleListed handles the "List of topics ineligible for deletion" line. The list includes
// every topic with an offline replica or a reassignment, even if its deletion wasn't requested.
func (k *logCluster) ineligibleListed(text string, m []string) {
	ineligible := topicList(m[1])
	if ineligible != "" {
		k.remark(text)
	}

	// A topic that isn't listed can't have a reassignment.
	listed := ineligible.set()
	k.triage.EndMoves(func(tp model.TopicPartition) bool { return ineligible.isComplete() && !listed[tp.Topic] })

	for topic := range listed {
		if k.IsQueued(topic) {
			deletion := k.queueDeletion(topic)
			deletion.Halted = true
			deletion.Reason = "" // An earlier controller's reason may no longer hold.
		}
	}
}

// haltReasons maps the first word of a logged reason to its meaning. Old releases log no reason.
var haltReasons = map[string]model.IneligibleReason{
	"offline": model.OfflineReplicas,
	"replica": model.ReplicaDeletionFailed,
	"topic":   model.ReassignmentInProgress,
}

// deletionsHalted handles "Halted deletion of topics a,b due to offline replicas" and the like.
func (k *logCluster) deletionsHalted(text string, m []string) {
	topics := topicList(m[1])
	reason := haltReasons[m[2]]
	k.remark(text)

	for _, topic := range topics.names() {
		deletion := k.queueDeletion(topic)
		deletion.Halted = true
		deletion.Reason = reason
		if reason != "" {
			k.MarkIneligible(topic, reason)
		}
	}
}

// deletionPostponed handles the "Not retrying deletion" line, which may be the only sign of a
// deletion requested before the log begins. The line doesn't say why the topic is ineligible.
func (k *logCluster) deletionPostponed(_ string, m []string) {
	topic := m[1]
	k.remark("the deletion of " + topic + " is put off, because the topic is marked as ineligible: " +
		"a replica is offline or was not deleted, or a partition is being reassigned")
	k.queueDeletion(topic).Halted = true
}

// These capture a replica's topic and broker.
var (
	namedReplica   = regexp.MustCompile(`\[Topic=([\w.-]+),Partition=\d+,Replica=(\d+)\]`)
	offlineReplica = regexp.MustCompile(namedReplica.String() + ` -> (?:OfflineReplica|ReplicaDeletionIneligible)`)
)

// replicasNotDeleted handles the lines that list replicas that are dead or couldn't be deleted.
func (k *logCluster) replicasNotDeleted(text string, _ []string) {
	for _, replica := range namedReplica.FindAllStringSubmatch(text, -1) {
		topic, broker := replica[1], logtext.Number(replica[2])
		k.haltDeletion(topic, broker)
	}
}

// replicaStatesListed handles the line in which a new controller lists the initial replica states.
// No other line shows which replicas are blocking a deletion that an earlier controller started.
// Kafka: ReplicaStateMachine.startup.
func (k *logCluster) replicaStatesListed(text string, _ []string) {
	for _, replica := range offlineReplica.FindAllStringSubmatch(text, -1) {
		topic, broker := replica[1], logtext.Number(replica[2])
		if k.triage.IsPendingDeletion(topic) {
			k.haltDeletion(topic, broker)
		}
	}
}

// haltDeletion records that a topic's deletion is blocked by the given broker.
func (k *logCluster) haltDeletion(topic string, broker int32) {
	deletion := k.queueDeletion(topic)

	// Until now, Awaited has listed the brokers that were still at work, not those that block.
	if !deletion.Halted {
		deletion.Halted = true
		deletion.Awaited = nil
	}
	if !slices.Contains(deletion.Awaited, broker) {
		deletion.Awaited = append(deletion.Awaited, broker)
	}
}

// deletionRetried handles both forms of the line about a retry. Each lists the replicas that remain.
func (k *logCluster) deletionRetried(text string, m []string) {
	if strings.Contains(text, "Retrying delete topic") {
		k.remark(text)
	}
	k.replicasNotDeleted(text, m)
}

// deletionInProgress handles "Deletion for replicas 1,2 for partition t-0 of topic t in progress".
func (k *logCluster) deletionInProgress(_ string, m []string) {
	brokers, topic := m[1], m[2]
	deletion := k.queueDeletion(topic)
	if !deletion.Halted {
		deletion.Awaited = logtext.Numbers(brokers)
	}
}

// deletionResumed handles "Deletion of topic t (re)started".
func (k *logCluster) deletionResumed(_ string, m []string) {
	deletion := k.queueDeletion(m[1])
	deletion.Halted = false
	deletion.Reason = ""
	deletion.Awaited = nil
	deletion.Resumed = k.line.At
}

// followReplicaDeletion tracks a topic deletion from a replica's new state. This is needed when a
// TRACE-level state-change.log is supplied without its controller.log.
func (k *logCluster) followReplicaDeletion(topic string, broker int32, state string) {
	switch {
	case !k.IsQueued(topic):
		k.triage.EndDeletion(topic)
	case k.hasControllerLog[k.entry.Who]:
		// The other handlers get the same facts from controller.log.
	case state == model.ReplicaDeletionIneligible.String():
		k.haltDeletion(topic, broker)
	case state == model.ReplicaDeletionStarted.String():
		k.queueDeletion(topic)
	}
}

// deletionDone handles "Deletion of topic t successfully completed".
func (k *logCluster) deletionDone(text string, m []string) {
	k.remark(text)
	k.completeDeletion(m[1])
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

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

// The deletion queue, as controller.log shows it. Kafka: TopicDeletionManager.

func (k *logCluster) queueDeletion(topic string) *triage.Work {
	if !k.IsQueued(topic) {
		k.AddTopic(topic)
		k.QueueTopicDeletion(topic)
	}
	return k.triage.PendingDeletion(k.line, topic)
}

func topicsIn(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
}

// isWhole reports whether a comma-separated list is complete. Package kafkalog truncates long
// messages after a comma.
func isWhole(list string) bool { return !strings.HasSuffix(list, ",") }

func topicSet(list string) map[string]bool {
	set := map[string]bool{}
	for _, topic := range topicsIn(list) {
		set[topic] = true
	}
	return set
}

// deletionsRequested handles the "Starting topic deletion" log line. The line lists both newly
// requested deletions and those that were already queued.
func (k *logCluster) deletionsRequested(text string, m []string) {
	k.remark(text, nil)
	added := slices.DeleteFunc(topicsIn(m[1]), k.IsQueued)
	for _, topic := range added {
		k.queueDeletion(topic).Requested = len(added) == 1
	}
}

func (k *logCluster) deletionsHandled(_ string, m []string) {
	for _, topic := range topicsIn(m[1]) {
		k.queueDeletion(topic)
	}
}

// deletionsInherited handles the log line in which a new controller lists its entire deletion
// queue. Kafka: KafkaController.fetchTopicDeletionsInProgress.
func (k *logCluster) deletionsInherited(text string, m []string) {
	if m[1] != "" {
		k.remark(text, nil)
	}
	listed := topicSet(m[1])
	for _, topic := range slices.Collect(k.TopicsToBeDeleted.All()) {
		if !listed[topic] && isWhole(m[1]) {
			k.DequeueTopicDeletion(topic)
			k.triage.EndDeletion(topic)
		}
	}
	k.deletionsHandled(text, m)
}

// ineligibleListed handles the "List of topics ineligible for deletion" log line. The list includes
// every topic with an offline replica or a reassignment, even if its deletion wasn't requested.
func (k *logCluster) ineligibleListed(text string, m []string) {
	if m[1] != "" {
		k.remark(text, nil)
	}
	listed := topicSet(m[1])
	k.triage.EndMoves(func(tp model.TopicPartition) bool { return !listed[tp.Topic] && isWhole(m[1]) })
	for topic := range listed {
		if k.IsQueued(topic) {
			w := k.queueDeletion(topic)
			w.Halted = true
			w.Reason = "" // that of an earlier controller may no longer hold
		}
	}
}

// haltReasons has the first word of each reason. Old releases give none.
var haltReasons = map[string]model.IneligibleReason{
	"offline": model.OfflineReplicas, "replica": model.ReplicaDeletionFailed, "topic": model.ReassignmentInProgress,
}

func (k *logCluster) deletionsHalted(text string, m []string) {
	k.remark(text, nil)
	for _, topic := range topicsIn(m[1]) {
		w := k.queueDeletion(topic)
		w.Halted = true
		w.Reason = haltReasons[m[2]]
		if w.Reason != "" {
			k.MarkIneligible(topic, w.Reason)
		}
	}
}

// deletionPostponed handles the "Not retrying deletion" log line, which may be the only sign of a
// deletion requested before the log begins. The line doesn't say why the topic is ineligible.
func (k *logCluster) deletionPostponed(_ string, m []string) {
	k.remark("the deletion of "+m[1]+" is put off, because the topic is marked as ineligible: "+
		"a replica is offline or was not deleted, or a partition is being reassigned", nil)
	k.queueDeletion(m[1]).Halted = true
}

var namedReplica = regexp.MustCompile(`\[Topic=([\w.-]+),Partition=\d+,Replica=(\d+)\]`)

func (k *logCluster) replicasNotDeleted(text string, _ []string) {
	for _, m := range namedReplica.FindAllStringSubmatch(text, -1) {
		k.haltDeletion(m[1], logtext.Number(m[2]))
	}
}

var offlineReplica = regexp.MustCompile(namedReplica.String() + ` -> (?:OfflineReplica|ReplicaDeletionIneligible)`)

// replicaStatesListed handles the log line in which a new controller lists the initial replica
// states. No other line shows which replicas are blocking a deletion that an earlier controller
// started. Kafka: ReplicaStateMachine.startup.
func (k *logCluster) replicaStatesListed(text string, _ []string) {
	for _, m := range offlineReplica.FindAllStringSubmatch(text, -1) {
		if k.triage.IsPendingDeletion(m[1]) {
			k.haltDeletion(m[1], logtext.Number(m[2]))
		}
	}
}

func (k *logCluster) haltDeletion(topic string, broker int32) {
	w := k.queueDeletion(topic)
	if !w.Halted {
		w.Halted = true
		w.Awaited = nil
	}
	if !slices.Contains(w.Awaited, broker) {
		w.Awaited = append(w.Awaited, broker)
	}
}

func (k *logCluster) deletionRetried(text string, _ []string) {
	if strings.Contains(text, "Retrying delete topic") {
		k.remark(text, nil)
	}
	k.replicasNotDeleted(text, nil)
}

func (k *logCluster) deletionInProgress(_ string, m []string) {
	if w := k.queueDeletion(m[2]); !w.Halted {
		w.Awaited = logtext.Numbers(m[1])
	}
}

func (k *logCluster) deletionResumed(_ string, m []string) {
	w := k.queueDeletion(m[1])
	w.Halted = false
	w.Reason = ""
	w.Awaited = nil
	w.Resumed = k.line.At
}

// followReplicaDeletion tracks a topic deletion from a replica's new state. This is needed when a
// TRACE-level state-change.log is supplied without its controller.log.
func (k *logCluster) followReplicaDeletion(topic string, broker int32, state string) {
	switch {
	case !k.IsQueued(topic):
		k.triage.EndDeletion(topic)
	case k.hasControllerLog[k.entry.Who]:
	case state == model.ReplicaDeletionIneligible.String():
		k.haltDeletion(topic, broker)
	case state == model.ReplicaDeletionStarted.String():
		k.queueDeletion(topic)
	}
}

func (k *logCluster) deletionDone(text string, m []string) {
	k.remark(text, nil)
	k.deleted[m[1]] = true
	k.triage.CompleteDeletion(k.line, m[1])
	maps.DeleteFunc(k.isrOnly, func(tp model.TopicPartition, _ *model.LeaderIsrAndControllerEpoch) bool { return tp.Topic == m[1] })
	k.DropTopic(m[1])
}

// removedFromCache handles the log line about removing a partition from the metadata cache, which is the
// only evidence of a topic deletion in a broker's own log.
func (k *logCluster) removedFromCache(text string, m []string) {
	if topic := logtext.Partition(m[1]).Topic; k.KnowsTopic(topic) && !k.IsQueued(topic) && k.Topic(topic).ReplicaCounts == [8]int{} {
		k.deletionDone(text, []string{text, topic})
	}
}

package replay

import (
	"regexp"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file follows the progress of a queued topic deletion through the logs. A deletion halts when
// the controller marks its topic as ineligible, and resumes when the obstacle is gone. Triage's record
// of the deletion keeps whether it is halted, why, and which brokers it waits for. The methods that
// take a line's text and its submatches are handlers of lineRules. Kafka: TopicDeletionManager.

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
	topic := m[1]
	deletion := k.queueDeletion(topic)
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

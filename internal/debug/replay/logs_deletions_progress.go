package replay

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file follows the progress of a queued topic deletion through the logs. A deletion halts when
// the controller marks its topic as ineligible, and resumes when the obstacle is gone.
//
// The handlers fill in c.triage's record of each unfinished deletion, from which the summary says
// whether the deletion is halted, why, and which brokers it waits for.
//
// Kafka: TopicDeletionManager.

var ineligibleTopicsRule = regexpRule("List of topics ineligible for deletion:", `^ ?([\w.,-]*)`,
	(*logCluster).handleIneligibleTopics)

// handleIneligibleTopics handles "List of topics ineligible for deletion: a,b". The list includes
// every topic with an offline replica or a reassignment, even if its deletion wasn't requested.
func (c *logCluster) handleIneligibleTopics(text string, m []string) {
	ineligible := topicList(m[1])
	if ineligible != "" {
		c.emitRemark(text)
	}

	// A topic that is being reassigned would be listed, so the reassignments of other topics are over.
	listed := ineligible.set()
	if ineligible.isComplete() {
		c.triage.EndMoves(func(tp model.TopicPartition) bool { return !listed[tp.Topic] })
	}

	for topic := range listed {
		if c.IsQueued(topic) {
			c.recordHalt(topic, unknownHaltReason) // An earlier controller's reason may no longer hold.
		}
	}
}

const unknownHaltReason model.IneligibleReason = ""

// haltReasons maps the first word after "due to" to the reason for a halt. Old releases log no reason.
var haltReasons = map[string]model.IneligibleReason{
	"offline": model.OfflineReplicas,
	"replica": model.ReplicaDeletionFailed,
	"topic":   model.ReassignmentInProgress,
}

var deletionsHaltedRule = regexpRule("Halted deletion of topics ", `^([\w.,-]+)(?: due to (\w+))?`,
	(*logCluster).handleDeletionsHalted)

// handleDeletionsHalted handles "Halted deletion of topics a,b due to offline replicas".
func (c *logCluster) handleDeletionsHalted(text string, m []string) {
	topics := topicList(m[1])
	reason := haltReasons[m[2]]
	c.emitRemark(text)

	for _, topic := range topics.names() {
		c.recordHalt(topic, reason)
	}
}

// recordHalt records that a topic's deletion has halted for the given reason.
func (c *logCluster) recordHalt(topic string, reason model.IneligibleReason) {
	deletion := c.recordPendingDeletion(topic)
	deletion.Halted = true
	deletion.Reason = reason
	if reason != unknownHaltReason {
		c.MarkIneligible(topic, reason)
	}
}

var deletionPostponedRule = regexpRule("Not retrying deletion of topic ", `^([\w.-]+)`,
	(*logCluster).handleDeletionPostponed)

// handleDeletionPostponed handles "Not retrying deletion of topic t", which may be the only sign
// of a deletion requested before the log begins. The line doesn't say why the topic is ineligible,
// so any reason that was logged earlier stands.
func (c *logCluster) handleDeletionPostponed(_ string, m []string) {
	topic := m[1]
	c.emitRemark(fmt.Sprintf("the deletion of %s is put off, because the topic is marked as ineligible: "+
		"a replica is offline or was not deleted, or a partition is being reassigned", topic))
	c.recordPendingDeletion(topic).Halted = true
}

// These capture a replica's topic and broker. offlineReplica also requires a state that blocks a
// deletion, as in "[Topic=t,Partition=0,Replica=2] -> OfflineReplica".
var (
	namedReplica   = regexp.MustCompile(`\[Topic=([\w.-]+),Partition=\d+,Replica=(\d+)\]`)
	offlineReplica = regexp.MustCompile(namedReplica.String() + ` -> (?:OfflineReplica|ReplicaDeletionIneligible)`)
)

var (
	deadReplicasRule = literalRule("Dead Replicas (",
		(*logCluster).handleUndeletedReplicas)
	deletionFailedRule = literalRule("Deletion failed for replicas ",
		(*logCluster).handleUndeletedReplicas)
)

// handleUndeletedReplicas handles the lines that list the replicas that block a deletion:
//
//	Dead Replicas ([Topic=t,Partition=0,Replica=2]) found for topic t
//	Deletion failed for replicas [Topic=t,Partition=0,Replica=2] ...
func (c *logCluster) handleUndeletedReplicas(text string, _ []string) {
	for _, replica := range namedReplica.FindAllStringSubmatch(text, -1) {
		topic := replica[1]
		broker := logtext.Number(replica[2])
		c.addBlockingBroker(topic, broker)
	}
}

var initialReplicaStatesRule = literalRule("Started replica state machine with initial state",
	(*logCluster).handleInitialReplicaStates)

// handleInitialReplicaStates handles a new controller's "Started replica state machine with initial
// state". No other line shows which replicas block a deletion that an earlier controller started.
// The line lists the replicas of all topics, including those that aren't being deleted.
// Kafka: ReplicaStateMachine.startup.
func (c *logCluster) handleInitialReplicaStates(text string, _ []string) {
	for _, replica := range offlineReplica.FindAllStringSubmatch(text, -1) {
		topic := replica[1]
		broker := logtext.Number(replica[2])
		if c.triage.IsPendingDeletion(topic) {
			c.addBlockingBroker(topic, broker)
		}
	}
}

var deletionRetryRule = regexpRule("Retrying delet", `^(?:e topic for|ion of) topic`,
	(*logCluster).handleDeletionRetry)

// handleDeletionRetry handles these two lines, which both go on to list the replicas that remain:
//
//	Retrying delete topic for topic t ... (shown in the history)
//	Retrying deletion of topic t ...      (not shown)
func (c *logCluster) handleDeletionRetry(text string, m []string) {
	if strings.Contains(text, "Retrying delete topic") {
		c.emitRemark(text)
	}
	c.handleUndeletedReplicas(text, m)
}

var deletionInProgressRule = regexpRule("Deletion for replicas ",
	`^([\d,]+) for partition \S+ of topic ([\w.-]+) in progress`,
	(*logCluster).handleDeletionInProgress)

// handleDeletionInProgress handles "Deletion for replicas 1,2 for partition t-0 of topic t in progress".
func (c *logCluster) handleDeletionInProgress(_ string, m []string) {
	brokers := m[1]
	topic := m[2]
	deletion := c.recordPendingDeletion(topic)
	if !deletion.Halted {
		deletion.Awaited = logtext.Numbers(brokers)
	}
}

var deletionResumedRule = regexpRule("Deletion of topic ", `^([\w.-]+) \(re\)started`,
	(*logCluster).handleDeletionResumed)

// handleDeletionResumed handles "Deletion of topic t (re)started".
func (c *logCluster) handleDeletionResumed(_ string, m []string) {
	topic := m[1]
	deletion := c.recordPendingDeletion(topic)
	deletion.Halted = false
	deletion.Reason = ""
	deletion.Awaited = nil
	deletion.Blocking = nil
	deletion.Resumed = c.line.At
}

// followReplicaDeletion updates the record of a topic's deletion after one of its replicas has
// entered the given state.
func (c *logCluster) followReplicaDeletion(topic string, broker int32, state string) {
	// The transition may have completed the deletion.
	if !c.IsQueued(topic) {
		c.triage.EndDeletion(topic)
		return
	}

	// This controller's controller.log, if it was supplied, gives the same facts to the handlers above.
	if c.authorHasControllerLog() {
		return
	}

	switch state {
	case model.ReplicaDeletionIneligible.String():
		c.addBlockingBroker(topic, broker)
	case model.ReplicaDeletionStarted.String():
		c.recordPendingDeletion(topic)
	}
}

// addBlockingBroker records that a topic's deletion is halted and waits for the given broker.
func (c *logCluster) addBlockingBroker(topic string, broker int32) {
	deletion := c.recordPendingDeletion(topic)
	deletion.Halted = true
	if !slices.Contains(deletion.Blocking, broker) {
		deletion.Blocking = append(deletion.Blocking, broker)
	}
}

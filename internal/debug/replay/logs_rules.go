package replay

import "kstate/internal/logs/logtext"

// Shorthands for lineRules.
var (
	rule = logtext.NewRule[*logCluster]

	regex    = logtext.Expression
	scanf    = logtext.Format // faster than regex; captures a number (%d), a word (%w) or a partition (%p)
	anything = regex(`^`)     // for a rule whose literal is enough
)

// partitionGroup is a regexp group that captures a partition's name, such as orders-0.
const partitionGroup = logtext.PartitionName

// lineRules lists the log lines that change the reconstructed cluster or are worth showing. A rule
// has a literal to find anywhere in the message, a pattern for the text right after that literal, and
// a handler. The handler gets the whole message and the pattern's submatches. The first matching rule wins.
//
// A literal covers only what all releases have in common, so it may begin or end in the middle of a
// word: "hanged" stands for both "Changed" and "changed".
var lineRules = logtext.NewRules([]logtext.Rule[*logCluster]{
	// State transitions.
	rule("hanged state of replica ", scanf("%d for partition %p from %w to %w"),
		(*logCluster).handleReplicaTransition),
	rule("hanged partition ", scanf("%p from %w to %w"),
		(*logCluster).handlePartitionTransition),
	rule("hanged partition ", scanf("%p state from %w to %w"),
		(*logCluster).handlePartitionTransition),

	// The live brokers and the controller's election.
	rule("all live brokers: ", regex(`^([\d,]*)`),
		(*logCluster).handleActiveBrokers),
	rule("Currently active brokers in the cluster: ", regex(`^\w*\(([\d, ]*)`),
		(*logCluster).handleActiveBrokers),
	rule("successfully elected as the controller", regex(`^(?:. Epoch incremented to (\d+))?`),
		(*logCluster).handleElected),

	// Topic deletions.
	rule("Starting topic deletion for topics ", regex(`^([\w.,-]+)`),
		(*logCluster).handleDeletionRequests),
	rule("List of topics to be deleted:", regex(`^ ?([\w.,-]*)`),
		(*logCluster).handleDeletionsInherited),
	rule("List of topics ineligible for deletion:", regex(`^ ?([\w.,-]*)`),
		(*logCluster).handleIneligibleTopics),
	rule("Handling deletion for topics ", regex(`^([\w.,-]+)`),
		(*logCluster).handleDeletionStart),
	rule("Halted deletion of topics ", regex(`^([\w.,-]+)(?: due to (\w+))?`),
		(*logCluster).handleDeletionsHalted),
	rule("Not retrying deletion of topic ", regex(`^([\w.-]+)`),
		(*logCluster).handleDeletionPostponed),
	rule("Started replica state machine with initial state", anything,
		(*logCluster).handleInitialReplicaStates),
	rule("Dead Replicas (", anything,
		(*logCluster).handleUndeletedReplicas),
	rule("Deletion failed for replicas ", anything,
		(*logCluster).handleUndeletedReplicas),
	rule("Retrying delet", regex(`^(?:e topic for|ion of) topic`),
		(*logCluster).handleDeletionRetry),
	rule("Deletion for replicas ", regex(`^([\d,]+) for partition \S+ of topic ([\w.-]+) in progress`),
		(*logCluster).handleDeletionInProgress),
	rule("Deletion of topic ", regex(`^([\w.-]+) \(re\)started`),
		(*logCluster).handleDeletionResumed),
	rule("Deletion of topic ", regex(`^([\w.-]+) successfully completed`),
		(*logCluster).handleDeletionDone),
	rule("eleted partition ", scanf("%p from metadata cache"),
		(*logCluster).handleRemovalFromCache),

	// Controlled shutdowns, new topics and leader elections.
	rule("Shutting down broker ", regex(`^\d+`),
		(*logCluster).handleShutdownStart),
	rule("New topics: ", regex(`^\[\w*\(([^)]+)`),
		(*logCluster).handleNewTopics),
	rule("replica leader election ", regex(`^(?:\(\w+\) )?for partitions [\w[]`),
		(*logCluster).handleLeaderElectionStart),

	// Reassignments. The handlers with "Old" in their names are for releases before Kafka 2.4.
	rule("updated assignment of partition ", regex(`^`+partitionGroup),
		(*logCluster).handleAssignmentUpdate),
	rule("Handling reassignment of partition ", regex(`^`+partitionGroup+` to new replicas ([\d,]+)`),
		(*logCluster).handleOldReassignmentStart),
	rule("Waiting for new replicas ", regex(`^([\d,]+) for partition `+partitionGroup),
		(*logCluster).handleOldReassignmentWait),
	rule("caught up with the leader for partition ", regex(`^`+partitionGroup+`.*Replica\(s\) ([\d,]+)`),
		(*logCluster).handleOldReassignmentLag),
	rule("Partitions being reassigned: ", regex(`^\w*Map\((.*)`),
		(*logCluster).handleOldReassignmentsInherited),
	rule(" from the list of reassigned partitions", anything,
		(*logCluster).handleOldReassignmentsEnd),

	// The controller's other lines.
	rule("Topics not in preferred replica for broker ", regex(`^\d+ \w*\((.+)`),
		(*logCluster).handleNonPreferredLeaders),
	rule("ISR for partition ", regex(`^`+partitionGroup+` updated to \[([\d,]+)\] and zkVersion updated to \[(\d+)`),
		(*logCluster).handleControllerISRWrite),
	rule(" for sending state change requests", anything,
		(*logCluster).handleBrokerConnected),
	rule("esigned", regex(`^(?: as the controller)?$`),
		(*logCluster).handleResigned),

	// Any other line that names a partition may contain its state. These rules are the most general.
	rule("Partition ", scanf("%p state changed to"),
		(*logCluster).handlePartitionState),
	rule("for partition ", scanf("%p"),
		(*logCluster).handlePartitionState),
	rule("for partition ", scanf("being reassigned %p"),
		(*logCluster).handleReassignmentInProgress),
})

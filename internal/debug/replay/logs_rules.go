package replay

import "kstate/internal/logs/logtext"

// A lineRule recognizes one kind of log line. It has a literal to find anywhere in the message, a
// pattern for the text right after that literal, and a handler. Each rule is declared above its handler.
//
// A literal covers only what all releases of Kafka have in common, so it may begin or end in the
// middle of a word.
type lineRule = logtext.Rule[*logCluster]

// A lineHandler gets a line's whole message in text, and the submatches of its rule's pattern in m.
type lineHandler = func(c *logCluster, text string, m []string)

// regexpRule returns a rule whose pattern is a regular expression.
func regexpRule(literal, expression string, handle lineHandler) lineRule {
	return logtext.NewRule(literal, logtext.Expression(expression), handle)
}

// formatRule returns a rule for a line that is too frequent for a regular expression. The format
// captures a number with %d, a word with %w and a partition's name with %p.
func formatRule(literal, format string, handle lineHandler) lineRule {
	return logtext.NewRule(literal, logtext.Format(format), handle)
}

// literalRule returns a rule that matches every line that contains the literal.
func literalRule(literal string, handle lineHandler) lineRule {
	return regexpRule(literal, `^`, handle)
}

// lineRules lists the log lines that change the reconstructed cluster or are worth showing. The first
// matching rule wins, so the most general ones come last.
var lineRules = logtext.NewRules([]lineRule{
	// State transitions.
	replicaTransitionRule,
	partitionTransitionRule,
	partitionStateTransitionRule,

	// The live brokers and the controller's election.
	liveBrokersRule,
	activeBrokersRule,
	electedRule,

	// Topic deletions.
	deletionRequestsRule,
	deletionsInheritedRule,
	ineligibleTopicsRule,
	deletionStartRule,
	deletionsHaltedRule,
	deletionPostponedRule,
	initialReplicaStatesRule,
	deadReplicasRule,
	deletionFailedRule,
	deletionRetryRule,
	deletionInProgressRule,
	deletionResumedRule,
	deletionDoneRule,
	removalFromCacheRule,

	// Controlled shutdowns, new topics and leader elections.
	shutdownStartRule,
	newTopicsRule,
	leaderElectionStartRule,

	// Reassignments. The rules whose names start with "old" are for releases before Kafka 2.4.
	assignmentUpdateRule,
	oldReassignmentStartRule,
	oldReassignmentWaitRule,
	oldReassignmentLagRule,
	oldReassignmentsInheritedRule,
	oldReassignmentsEndRule,

	// The controller's other lines.
	nonPreferredLeadersRule,
	controllerISRWriteRule,
	brokerConnectedRule,
	resignedRule,

	// Any other line that names a partition may contain its state.
	stateChangedRule,
	forPartitionRule,
	reassignmentInProgressRule,
})

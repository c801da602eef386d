package rules

// Detail controls how the replicas on a dead broker are reported.
type Detail uint8

const (
	// ByReplica reports a finding for each replica. It is meant for output that programs read.
	ByReplica Detail = iota
	// ByBroker omits the findings for the replicas. Text output doesn't show them, and in a large
	// outage they are the majority.
	ByBroker
)

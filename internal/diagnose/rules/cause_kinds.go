package rules

// Values of finding.Cause.Kind, which identifies a cause in the answer of "kstate why". A cause may also
// have the kind of a finding, or one of the keywords of package state.
const (
	// Causes of a stuck topic deletion.
	ReplicaDeletionUnanswered = "replica-deletion-unanswered" // the broker never confirmed the deletion
	DeletionInterrupted       = "deletion-interrupted"        // an error ended the event that was deleting the topic
	TopicMarkedIneligible     = "leftover-ineligible-mark"    // the topic is still marked, although the reason is gone

	// Causes that lie with a broker.
	BrokerNotRegistered = "broker-not-registered"
	BrokerShuttingDown  = "broker-shutting-down"
	BrokerNotAnswering  = "broker-not-answering" // no response for model.SilentAfter or longer
	OfflineLogDir       = "offline-log-dir"
	WaitsForBroker      = "waits-for-broker"

	// Causes that concern replicas and leadership.
	NotInISR        = "not-in-isr"
	NotAssigned     = "not-assigned"
	LeaderImbalance = "leader-imbalance" // over the threshold for automatic leader balancing
)

package panes

import (
	"kstate/internal/query"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/history"
	"kstate/ui/internal/facts"
)

// The dashboard's lists use these styles too, so that a broker, topic or partition has the same
// colour everywhere.

// BrokerStyle returns the style for a broker, given its state and what it reported when queried.
func BrokerStyle(b *facts.BrokerRow) style {
	if b.ReportsTrouble() {
		return bad
	}
	if b.Drained() {
		return warn
	}
	return BrokerStateStyle(b.State)
}

// BrokerStateStyle returns the style for a broker of which only the state matters.
func BrokerStateStyle(state history.BrokerState) style {
	switch state {
	case history.BrokerLive:
		return plain
	case history.BrokerUnknown:
		return faint
	case history.BrokerShuttingDown, history.BrokerRunning:
		return warn
	}
	return bad
}

// TopicStyle returns the style that matches a topic's most severe problem.
func TopicStyle(t facts.TopicRow) style {
	switch {
	case t.Unreadable != "" || t.UnreadableStates() > 0:
		return bad
	case t.Offline() || t.Refusing():
		return bad
	case t.PartitionCounts[model.OfflinePartition] > 0 && !t.Deleting():
		// A replay of Kafka's logs has no health assessment for Offline to use. Go by the
		// controller's partition states instead, as the state diagrams do.
		return bad
	case t.UnderReplicated():
		return warn
	case t.View.TopicsIneligibleForDeletion.Has(t.Name) || t.Blockers() != nil:
		return warn
	}
	return plain
}

// PartitionStyle returns the style that matches a partition's most severe problem.
func PartitionStyle(p query.Partition) style {
	switch {
	case p.Deleting:
		// It is normal for a partition to go offline while it is being deleted.
		return plain
	case p.IsOffline() || p.Found.Service(p.Name) >= finding.ServiceNoAcksAll:
		return bad
	case p.IsUnderReplicated():
		return warn
	}
	return plain
}

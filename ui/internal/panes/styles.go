package panes

import (
	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/facts"
)

// The lists use these styles too, so that a subject has one colour everywhere.

func BrokerStyle(b *facts.BrokerRow) style {
	if b.ReportsTrouble() {
		return bad
	}
	if b.Drained() {
		return warn
	}
	return BrokerStateStyle(b.State)
}

func BrokerStateStyle(state model.BrokerState) style {
	switch state {
	case model.BrokerLive:
		return plain
	case model.BrokerUnknown:
		return faint
	case model.BrokerShuttingDown, model.BrokerRunning:
		return warn
	}
	return bad
}

func TopicStyle(t facts.TopicRow) style {
	switch {
	case t.Unreadable != "" || t.UnreadableStates() > 0 || t.Offline() || t.Refusing():
		return bad
	case t.PartitionCounts[model.OfflinePartition] > 0 && !t.Deleting(): // as in the graphs; a replay of logs has no verdict
		return bad
	case t.UnderReplicated() || t.View.TopicsIneligibleForDeletion.Has(t.Name) || t.Blockers() != nil:
		return warn
	}
	return plain
}

func PartitionStyle(p query.Partition) style {
	switch {
	case p.Deleting:
	case p.IsOffline() || p.Found.Service(p.Name) >= model.ServiceNoAcksAll:
		return bad
	case p.IsUnderReplicated():
		return warn
	}
	return plain
}

package panes

import (
	"kstate/model"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// requestTitle says what was requested, or what has happened to the cluster. e is the request's last
// election, or nil.
func requestTitle(f *model.Frame, r *story.Request, e *story.Election) string {
	switch {
	case r.IsLeaderChange:
		return r.What
	case r.Kind == story.Elects:
		return electionRequestTitle(r, e)
	case r.Kind == story.Reassigns:
		return reassignmentTitle(r)
	case r.Kind == story.Abandons:
		// The dashboard's "Last" row already says what was abandoned.
		return "new controller epoch"
	}

	if verb := brokersVerb(r); verb != "" && r.Brokers != nil {
		return words.BrokersText(r.Brokers) + " " + verb
	}
	return narration.EventTitle(narration.EpisodeAt(f, r.First, r.Cause))
}

// brokersVerb says what has happened to r's brokers, such as "went down". It returns "" for a kind
// of request that isn't about brokers.
func brokersVerb(r *story.Request) string {
	isSingle := len(r.Brokers) == 1
	switch r.Kind {
	case story.BrokerKilled:
		if isSingle {
			return "was killed"
		}
		return "were killed"
	case story.BrokerFails:
		return "went down"
	case story.BrokerShutsDown:
		if isSingle {
			return "shutdown"
		}
		return "shut down"
	case story.BrokerStarts:
		return "came up"
	case story.ChangesISRs:
		if r.LeavesISRs {
			return "falling out of sync"
		}
		return "catching up"
	}
	return ""
}

// electionRequestTitle names the strategy and the trigger of a standalone election. e may be nil.
func electionRequestTitle(r *story.Request, e *story.Election) string {
	strategy := "leader"
	if requested, ok := r.Cause.(*model.OperatorElection); ok {
		strategy = narration.StrategyNames[requested.Strategy]
	} else if e != nil && e.Strategy != unrecordedStrategy {
		strategy = narration.StrategyNames[e.Strategy]
	}

	switch r.Cause.State() {
	case model.StateAutoLeaderBalance:
		return "automatic " + strategy + " election"
	case model.StateManualLeaderBalance:
		return "manual " + strategy + " election"
	}
	return strategy + " election after enabling unclean elections"
}

// reassignmentTitle describes a reassignment in as much detail as is known.
func reassignmentTitle(r *story.Request) string {
	if r.Count == 0 {
		return "reassignment"
	}
	if r.Count > 1 || len(r.Partitions) == 0 {
		return "reassignment of " + model.Plural(r.Count, "partition")
	}

	partition := r.Partitions[0]
	name := partition.TopicPartition.String()
	if partition.Target == nil {
		return "reassignment of " + name
	}
	return "move " + name + " to " + words.BrokersText(partition.Target)
}

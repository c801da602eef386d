package panes

import (
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// jobTitle says what was requested, or what has happened to the cluster. e is the job's last
// election, or nil.
func jobTitle(f *frame.Frame, job *story.Job, e *story.Election) string {
	switch {
	case job.IsLeaderChange:
		return job.What
	case job.Kind == story.Elects:
		return electionJobTitle(job, e)
	case job.Kind == story.Reassigns:
		return reassignmentTitle(job)
	case job.Kind == story.Abandons:
		// The dashboard's "Last" row already says what was abandoned.
		return "new controller epoch"
	}

	if verb := brokersVerb(job); verb != "" && job.Brokers != nil {
		return words.BrokersText(job.Brokers) + " " + verb
	}
	return narration.EventTitle(narration.EpisodeAt(f, job.First, job.Cause))
}

// brokersVerb says what has happened to the job's brokers, such as "went down". It returns "" for a kind
// of job that isn't about brokers.
func brokersVerb(job *story.Job) string {
	isSingle := len(job.Brokers) == 1
	switch job.Kind {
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
		if job.LeavesISRs {
			return "falling out of sync"
		}
		return "catching up"
	}
	return ""
}

// electionJobTitle names the strategy and the trigger of a standalone election. e may be nil.
func electionJobTitle(job *story.Job, e *story.Election) string {
	strategy := "leader"
	if requested, ok := job.Cause.(*model.OperatorElection); ok {
		strategy = narration.StrategyNames[requested.Strategy]
	} else if e != nil && e.Strategy != unrecordedStrategy {
		strategy = narration.StrategyNames[e.Strategy]
	}

	switch job.Cause.State() {
	case model.StateAutoLeaderBalance:
		return "automatic " + strategy + " election"
	case model.StateManualLeaderBalance:
		return "manual " + strategy + " election"
	}
	return strategy + " election after enabling unclean elections"
}

// reassignmentTitle describes a reassignment in as much detail as is known.
func reassignmentTitle(job *story.Job) string {
	if job.Count == 0 {
		return "reassignment"
	}
	if job.Count > 1 || len(job.Partitions) == 0 {
		return "reassignment of " + text.Plural(job.Count, "partition")
	}

	partition := job.Partitions[0]
	name := partition.TopicPartition.String()
	if partition.Target == nil {
		return "reassignment of " + name
	}
	return "move " + name + " to " + words.BrokersText(partition.Target)
}

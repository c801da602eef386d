package panes

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A replicaReason explains why one replica won an election or was skipped.
type replicaReason struct {
	broker int32
	wins   bool
	full   span   // the reason as a phrase, in the style that both forms use
	brief  string // the reason in a word or two
}

// unrecordedStrategy is the strategy of an election whose records don't show which one was used.
const unrecordedStrategy model.Strategy = 0

// winnerPhrases says how each strategy picks its winner in a clean election.
var winnerPhrases = [...]string{
	unrecordedStrategy:               "elected (reason not recorded)",
	model.OfflineStrategy:            "first live, in-sync replica",
	model.OfflineUncleanStrategy:     "first live, in-sync replica",
	model.ReassignStrategy:           "first live, in-sync target replica",
	model.PreferredStrategy:          "preferred (first) replica, live and in sync",
	model.ControlledShutdownStrategy: "first in-sync replica that isn't shutting down",
}

// replicaReasons returns a reason for each replica of c's partition. The candidates come first, in
// the order in which the election considered them. They are followed by the replicas that the
// strategy doesn't consider.
func replicaReasons(f *frame.Frame, c story.Choice) []replicaReason {
	verdict := &c.Verdict
	if verdict.Candidates == nil {
		return inferReasons(f, c)
	}

	var reasons []replicaReason
	for i := range verdict.Candidates {
		reasons = append(reasons, candidateReason(f, &verdict.Candidates[i], verdict))
	}

	// The other replicas are among the brokers that will be notified of the result. In a
	// reassignment, look at the old leader and ISR instead.
	others := verdict.Recipients
	if c.Was != nil && verdict.Strategy == model.ReassignStrategy {
		others = append([]int32{c.Was.Leader}, c.Was.ISR...)
	}
	for _, broker := range others {
		isListed := slices.ContainsFunc(reasons, func(r replicaReason) bool { return r.broker == broker })
		if isListed || broker == model.NoLeader {
			continue
		}

		full, brief := whyNotConsidered(verdict.Strategy)
		if c.Was != nil && c.Was.Leader == broker {
			full = "incumbent leader, but " + full
		}
		reasons = append(reasons, replicaReason{broker: broker, full: span{plain, full}, brief: brief})
	}
	return reasons
}

// candidateReason explains why a candidate won or was skipped. If its broker has gone down or come
// back since the election, the reason says that instead.
func candidateReason(f *frame.Frame, c *model.Candidate, verdict *model.Verdict) replicaReason {
	reason := replicaReason{broker: c.Broker}
	if c.Broker == verdict.Leader {
		reason = winnerReason(verdict)
	} else {
		reason.full, reason.brief = whySkipped(c, verdict)
	}

	if change := changeSinceElection(f, c); change != "" {
		reason.full = span{bad, change}
		reason.brief = change
	}
	return reason
}

// changeSinceElection says whether a candidate's broker has gone down or come back since the leader
// was chosen. It returns "" if neither is known to have happened.
func changeSinceElection(f *frame.Frame, c *model.Candidate) string {
	// The comparison is made only while kstate runs the controller itself.
	if f.Mode.Observes() || f.Mode.Replays() || c.Unknown {
		return ""
	}

	switch {
	case c.Registered == f.IsRegistered(c.Broker):
		return ""
	case c.ShuttingDown:
		return "" // the election expected the broker to go
	case c.Registered:
		return "went down after the leader was chosen"
	case c.InISR:
		return "in the ISR; came back after the leader was chosen"
	}
	return "came back after the leader was chosen"
}

func winnerReason(verdict *model.Verdict) replicaReason {
	reason := replicaReason{broker: verdict.Leader, wins: true}
	if verdict.Unclean {
		reason.full = span{bad, "first live replica, NOT in sync: may be missing records"}
		reason.brief = "NOT in sync"
	} else {
		reason.full = span{good, winnerPhrases[verdict.Strategy]}
		reason.brief = "wins"
	}
	return reason
}

// whyNotConsidered explains why a replica isn't a candidate under the given strategy.
func whyNotConsidered(strategy model.Strategy) (full, brief string) {
	if strategy == model.ReassignStrategy {
		return "not a reassignment target", "not a target"
	}
	return "not the preferred replica", "not preferred"
}

// whySkipped explains why a candidate didn't win.
func whySkipped(c *model.Candidate, verdict *model.Verdict) (full span, brief string) {
	// If no in-sync replica could be elected, point out the unavailable ones that are in the ISR.
	isrNote := ""
	if c.InISR && (verdict.Unclean || verdict.Leader == model.NoLeader) {
		isrNote = " (still in the ISR)"
	}

	switch {
	case c.Unknown:
		return span{warn, "not known to be up"}, "unknown"
	case !c.Registered:
		return span{bad, "down" + isrNote}, "down"
	case c.OfflineDir:
		return span{bad, "its log directory has failed" + isrNote}, "log dir failed"
	case c.ShuttingDown:
		return span{warn, "shutting down"}, "shutting down"
	case c.InISR:
		return span{plain, "in sync, but listed later"}, "in sync"
	case verdict.Unclean:
		return span{plain, "also not in sync, and listed later"}, "not in sync"
	case verdict.Leader == model.NoLeader && verdict.Strategy == model.OfflineStrategy:
		return span{warn, "up but not in sync; unclean election is not allowed"}, "not in sync"
	}
	return span{warn, "up but not in sync"}, "not in sync"
}

// inferReasons is like replicaReasons, for a recording that has the election's outcome but not its
// candidates. It explains what it can from the order of the replicas and the brokers that are down.
func inferReasons(f *frame.Frame, c story.Choice) []replicaReason {
	verdict := &c.Verdict
	cluster := f.Cluster()
	replicas := cluster.Assignment(c.TopicPartition).Replicas
	winnerIndex := slices.Index(replicas, verdict.Leader)

	// Show the winner even if the assignment doesn't list it.
	var reasons []replicaReason
	if winnerIndex < 0 && verdict.Leader != model.NoLeader {
		reasons = append(reasons, winnerReason(verdict))
	}

	for i, broker := range replicas {
		if i == winnerIndex {
			reasons = append(reasons, winnerReason(verdict))
			continue
		}

		full, brief := "skipped (reason not recorded)", "skipped"
		followsWinner := winnerIndex >= 0 && i > winnerIndex
		switch {
		case verdict.Strategy == unrecordedStrategy:
			// Nothing can be inferred without the strategy.
		case verdict.Strategy == model.PreferredStrategy && i > 0:
			full, brief = whyNotConsidered(verdict.Strategy)
		case cluster.ShowsWhoIsDown() && !cluster.IsLiveOrShuttingDown(broker):
			full = words.MarkInferred("down", true)
		case followsWinner && verdict.Strategy != model.ReassignStrategy:
			full = words.MarkInferred("listed later", true)
		}
		reasons = append(reasons, replicaReason{broker: broker, full: span{plain, full}, brief: brief})
	}
	return reasons
}

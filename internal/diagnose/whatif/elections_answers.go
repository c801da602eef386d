package whatif

import (
	"cmp"
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The controller elects leaders from what ZooKeeper shows. If kstate has queried the brokers, it
// knows more, such as the length of each log. This file adds those details to an election preview.

// A Candidate is a replica considered in an election, along with details reported by its broker.
// The pointer fields are nil if unknown.
type Candidate struct {
	model.Candidate
	LogEnd        *int64 `json:"log_end_offset,omitempty"`
	MetadataStale *bool  `json:"metadata_stale,omitempty"`
	Unfit         string `json:"unfit,omitempty"` // why it is unable to lead, whatever ZooKeeper shows
}

func (c *Candidate) String() string {
	text := c.Candidate.String()
	if c.LogEnd != nil {
		text += fmt.Sprintf("; its log ends at offset %d", *c.LogEnd)
	}
	if c.Unfit != "" {
		text += ", but " + c.Unfit
	}
	return text
}

// candidatesOf returns the verdict's candidates, without any details from the brokers yet.
func candidatesOf(verdict *model.Verdict) (candidates []Candidate) {
	for _, c := range verdict.Candidates {
		candidates = append(candidates, Candidate{Candidate: c})
	}
	return candidates
}

// ElectionWarnings describes the risks of electing a particular leader, based on the brokers' responses.
type ElectionWarnings struct {
	NotAdvised string `json:"not_advised,omitempty"` // the reason not to elect this leader, if any

	// These fields are set for an unclean election if the logs' lengths are known.
	LongestLog *int32 `json:"furthest,omitempty"`              // the broker with the longest log
	Lost       *int64 `json:"records_lost_at_least,omitempty"` // a lower bound on the records lost
	lossText   string // the same in words
}

// Text returns the warnings as clauses to append to a sentence about the election, or "" if there are none.
func (w *ElectionWarnings) Text() (text string) {
	if w.lossText != "" {
		text += "; " + w.lossText
	}
	if w.NotAdvised != "" {
		text += "; NOT ADVISED: " + w.NotAdvised
	}
	return text
}

// AddBrokerDetails annotates elections with details from the brokers' responses, such as log end
// offsets. It does nothing if the brokers were not queried. Call AddPendingElections first.
func AddBrokerDetails(elections []Election, cluster *state.Cluster, strategy model.Strategy) {
	if !cluster.BrokerAnswers().Asked() {
		return
	}

	v := cluster.View()
	for i := range elections {
		e := &elections[i]
		tp := e.Partition
		if hasReplicaInFailedDir(v, tp, v.Assignment(tp).Replicas) {
			e.recompute(cluster, strategy)
		}
		e.rewordRunningCandidates(v)

		annotateCandidates(e.Candidates, cluster, tp)
		if e.Leader != nil {
			e.ElectionWarnings = warningsOf(cluster, tp, *e.Leader, e.Unclean)
			e.mentionBetterLeader(cluster, strategy)
		}

		if pending := e.Pending; pending != nil {
			annotateCandidates(pending.Candidates, cluster, tp)

			// Keep AddPendingElections's warning unless the brokers' responses give another.
			earlierWarning := pending.NotAdvised
			pending.ElectionWarnings = warningsOf(cluster, tp, pending.Leader, pending.Unclean)
			pending.NotAdvised = cmp.Or(pending.NotAdvised, earlierWarning)
		}
	}
}

// mentionBetterLeader says where kstate's own unclean election would differ from Kafka's, which e previews.
func (e *Election) mentionBetterLeader(cluster *state.Cluster, strategy model.Strategy) {
	if !e.Unclean || strategy != model.OfflineUncleanStrategy {
		return
	}
	if logs, found := cluster.BetterLeader(e.Partition, *e.Leader); found {
		e.lossText += fmt.Sprintf("; that is Kafka's choice, but kstate elect run prefers broker %d", logs.Best())
	}
}

// recompute replaces e's result with one computed from the real cluster's state. That is necessary
// if the partition has a replica in a failed log directory. The simulated controller hasn't heard
// from any broker, so it may have elected that replica.
func (e *Election) recompute(cluster *state.Cluster, strategy model.Strategy) {
	protocol, _ := cluster.Config().Protocol() // if this failed, there would have been no simulation
	previews := previewIn(cluster, protocol, strategy, []model.TopicPartition{e.Partition})

	pending := e.Pending
	*e = electionOf(&previews[0])
	e.Pending = pending
}

// rewordRunningCandidates corrects the simulated controller, to which every unregistered broker is down.
func (e *Election) rewordRunningCandidates(v *model.View) {
	for _, simulated := range e.Candidates {
		if !v.RunsUnregistered(simulated.Broker) {
			continue
		}

		actual := simulated
		actual.RunsUnregistered = true
		e.Why = strings.Replace(e.Why, simulated.Obstacle(), actual.Obstacle(), 1)
		e.Reason = strings.Replace(e.Reason, simulated.Obstacle(), actual.Obstacle(), 1)
	}
}

// annotateCandidates fills in what each candidate's broker has reported.
func annotateCandidates(candidates []Candidate, cluster *state.Cluster, tp model.TopicPartition) {
	for i := range candidates {
		c := &candidates[i]
		c.RunsUnregistered = cluster.View().RunsUnregistered(c.Broker)
		if end, known := cluster.LogEnd(c.Broker, tp); known {
			c.LogEnd = &end
		}

		// Metadata counts as up to date only if the broker has reported it.
		stale := cluster.IsStale(c.Broker)
		if stale || cluster.BrokerAnswers().Knows(c.Broker, state.AboutLeaders) {
			c.MetadataStale = &stale
		}

		c.Unfit = cluster.ReplicaMayLead(tp, c.Broker).Objection()
	}
}

// warningsOf returns the risks of electing leader for tp in a clean or unclean election.
func warningsOf(cluster *state.Cluster, tp model.TopicPartition, leader int32, unclean bool) ElectionWarnings {
	p := ElectionWarnings{NotAdvised: cluster.ReplicaMayLead(tp, leader).Objection()}

	longest, known := cluster.LongestLog(tp, leader)
	if !known || !unclean {
		return p
	}
	p.LongestLog = &longest.Broker
	p.Lost = &longest.Lost
	p.lossText = longest.String()

	// The sentence to which Text is appended already warns of a loss, so the short form is enough.
	if longest.Lost == 0 && longest.Diverged == nil {
		p.lossText = state.NoLongerLog
	}
	return p
}

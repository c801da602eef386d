package whatif

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A Candidate is a replica considered in an election, along with details reported by its broker.
// The pointer fields are nil if unknown.
type Candidate struct {
	model.Candidate
	LogEnd        *int64 `json:"log_end_offset,omitempty"`
	MetadataStale *bool  `json:"metadata_stale,omitempty"`
	Unfit         string `json:"unfit,omitempty"` // why it must not be elected, whatever ZooKeeper shows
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

func candidatesOf(v *model.Verdict) (list []Candidate) {
	for _, c := range v.Candidates {
		list = append(list, Candidate{Candidate: c})
	}
	return list
}

// A Prospect describes the risks of electing a particular leader, based on the brokers' responses.
type Prospect struct {
	NotAdvised string `json:"not_advised,omitempty"` // why
	// LongestLog and Lost are those of state.LongestLog, for an unclean election.
	LongestLog *int32 `json:"furthest,omitempty"`
	Lost       *int64 `json:"records_lost_at_least,omitempty"`

	loss string
}

// Text returns p's warnings as clauses to append to a sentence about the election, or "" if there are none.
func (p *Prospect) Text() (text string) {
	if p.loss != "" {
		text += "; " + p.loss
	}
	if p.NotAdvised != "" {
		text += "; NOT ADVISED: " + p.NotAdvised
	}
	return text
}

// NoteAnswers annotates elections with details from the brokers' responses, such as log end
// offsets. It does nothing if the brokers were not queried. Call NotePending first.
func NoteAnswers(elections []Election, now *state.Cluster, s model.Strategy) {
	if !now.BrokerAnswers().Asked() {
		return
	}
	for i := range elections {
		e, tp := &elections[i], elections[i].Partition
		if slices.ContainsFunc(now.View().Assignment(tp).Replicas, func(id int32) bool { return now.View().OnOfflineDir(id, tp) }) {
			*e = electWithFailedDir(now, s, tp, e.Pending)
		}
		noteCandidates(e.Candidates, now, tp)
		if e.Leader != nil {
			e.Prospect = prospectOf(now, tp, *e.Leader, e.Unclean)
		}
		if p := e.Pending; p != nil {
			noteCandidates(p.Candidates, now, tp)
			possibleLoss := p.NotAdvised
			p.Prospect = prospectOf(now, tp, p.Leader, p.LosesRecords)
			p.NotAdvised = cmp.Or(p.NotAdvised, possibleLoss)
		}
	}
}

// electWithFailedDir recomputes the election for a partition that has a replica in a failed log
// directory, using the real cluster's state. The simulated result is unreliable because its
// controller hasn't heard from any broker and may have elected that replica.
func electWithFailedDir(now *state.Cluster, s model.Strategy, tp model.TopicPartition, pending *PendingElection) Election {
	protocol, _ := now.Config().Protocol() // the copy could not have started without one
	e := electionOf(&previewIn(now, protocol, s, []model.TopicPartition{tp})[0])
	e.Pending = pending
	return e
}

func noteCandidates(list []Candidate, now *state.Cluster, tp model.TopicPartition) {
	for i := range list {
		c := &list[i]
		if end, known := now.LogEnd(c.Broker, tp); known {
			c.LogEnd = &end
		}
		if stale := now.IsStale(c.Broker); stale || now.BrokerAnswers().Knows(c.Broker, state.AboutLeaders) {
			c.MetadataStale = &stale
		}
		c.Unfit = now.ReplicaMayLead(tp, c.Broker).Objection()
	}
}

// PossibleLoss returns a function that checks whether a seemingly clean election may lose records.
// The function returns the reason, or "" if there is no risk. It lets previews, which don't
// simulate brokers, report the same risks as Difference.Losses and Difference.Guessed.
func PossibleLoss(now *state.Cluster) func(tp model.TopicPartition, leader int32) string {
	risks := now.ElectionRisks()
	return func(tp model.TopicPartition, leader int32) string {
		if condition := risks.LossIfElected(tp, leader); condition != state.NoLossCondition {
			return "records will be lost " + condition.Text(tp.Topic)
		}
		if hasLostISR(now, tp) {
			return "ZooKeeper no longer shows which replicas were in sync"
		}
		return ""
	}
}

func hasLostISR(s *state.Cluster, tp model.TopicPartition) bool {
	return s.Leftover(tp) == state.LostState && len(s.View().Assignment(tp).Replicas) > 1
}

func prospectOf(now *state.Cluster, tp model.TopicPartition, leader int32, unclean bool) Prospect {
	p := Prospect{NotAdvised: now.ReplicaMayLead(tp, leader).Objection()}
	if f, known := now.LongestLog(tp, leader); known && unclean {
		p.LongestLog, p.Lost, p.loss = &f.Broker, &f.Lost, f.String()
		if f.Lost == 0 && f.Diverged == nil { // the sentence that Text ends has the loss already
			p.loss = state.NoLongerLog
		}
	}
	return p
}

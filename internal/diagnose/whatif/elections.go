package whatif

import (
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Election is the result of an election for one partition: a leader and its ISR, or an
// error. Candidates are the replicas that the strategy has looked at, in this order.
type Election struct {
	Leader     *int32      `json:"leader"`
	ISR        []int32     `json:"isr"`
	Error      *string     `json:"error"`
	Why        string      `json:"why,omitempty"` // in words, with an error
	Reason     string      `json:"-"`             // the same without the partition's name, which the controller's answer has
	OldLeader  *int32      `json:"old_leader"`
	Unclean    bool        `json:"unclean,omitempty"`
	Candidates []Candidate `json:"candidates"`
	Prospect
	// Pending is the election that the takeover has already held, if the partition has no leader now.
	Pending *PendingElection `json:"pending,omitempty"`
}

// PendingElection is what a controller does by itself, at its next election, with a partition that has
// no leader.
type PendingElection struct {
	Leader       int32       `json:"leader"`
	LosesRecords bool        `json:"loses_records"`
	Candidates   []Candidate `json:"candidates"` // as they are now
	Prospect
}

// NotePending adds to elections on a copy what the takeover before them has changed. now is the
// cluster as it is.
func NotePending(elections map[string]*Election, now *state.Cluster, tps []model.TopicPartition) {
	unclean := func(topic string) (bool, error) { return now.UncleanElectionEnabled(topic), nil }
	offline := slices.DeleteFunc(slices.Clone(tps), func(tp model.TopicPartition) bool {
		p := now.View().Partition(tp)
		return p == nil || p.State == model.OnlinePartition
	})
	for _, r := range engine.Preview(now.View(), model.NoIBP, model.OfflineStrategy, offline, unclean) {
		if e := elections[r.TopicPartition.String()]; r.Error == model.ErrNone && r.Verdict.New != nil {
			e.Pending = &PendingElection{Leader: r.Verdict.New.Leader, LosesRecords: r.Verdict.Unclean, Candidates: candidatesOf(&r.Verdict)}
		}
	}
}

// NoAnswer is the error of a partition if the controller's event has failed. A real
// client would never get an answer.
const NoAnswer = "NO_ANSWER"

// Partitions lists the partitions in the controller's memory, in order. If topic is not
// empty, it lists only those of that topic.
func (c *Copy) Partitions(topic string) []model.TopicPartition {
	var out []model.TopicPartition
	for t := range c.engine.View().Entries() {
		if topic != "" && t.Name != topic {
			continue
		}
		for n := range t.Partitions() {
			out = append(out, model.TP(t.Name, n))
		}
	}
	return out
}

// Elect holds an election for each partition, one by one. Call TakeOver first. For
// preferred and unclean elections it sends a request, as a client does, and the
// controller answers. There are no requests for the other strategies, so their results
// are computed from the controller's memory.
func (c *Copy) Elect(s model.Strategy, tps []model.TopicPartition) (map[string]*Election, error) {
	previews := engine.Preview(c.engine.View(), c.engine.Config().IBP, s, tps, c.uncleanEnabled)
	out := make(map[string]*Election, len(tps))
	for _, p := range previews {
		e := show(&p)
		switch s {
		case model.PreferredStrategy:
			if err := c.answer(e, p.TopicPartition, model.PreferredElection); err != nil {
				return nil, err
			}
		case model.OfflineUncleanStrategy:
			if err := c.answer(e, p.TopicPartition, model.UncleanElection); err != nil {
				return nil, err
			}
		}
		out[p.TopicPartition.String()] = e
	}
	return out, nil
}

// ElectInPaste is Elect for a cluster of which too little is known for a copy: it applies the strategy to
// the partitions as they are.
func ElectInPaste(now *state.Cluster, s model.Strategy, tps []model.TopicPartition) map[string]*Election {
	out := make(map[string]*Election, len(tps))
	for _, p := range engine.Preview(now.View(), model.NoIBP, s, tps, func(topic string) (bool, error) { return now.UncleanElectionEnabled(topic), nil }) {
		if p.Error == model.ErrEligibleLeadersNotAvailable && slices.ContainsFunc(p.Verdict.Candidates, func(c model.Candidate) bool { return c.Unknown }) {
			p.Why = "no replica that may lead is known to be up"
		}
		out[p.TopicPartition.String()] = show(&p)
	}
	return out
}

func show(p *model.PreviewResult) *Election {
	e := &Election{Candidates: candidatesOf(&p.Verdict), Unclean: p.Verdict.Unclean, Why: p.Why}
	if p.OldLeader != model.NoLeader {
		e.OldLeader = &p.OldLeader
	}
	if n := p.Verdict.New; n != nil {
		e.Leader, e.ISR = &n.Leader, n.ISR
	}
	if p.Error != model.ErrNone {
		e.fail(p.Error.String(), p.Why)
	}
	return e
}

func (e *Election) fail(code, why string) {
	if e.Error == nil || *e.Error != code { // else the computed result has the reason
		e.Reason = why
	}
	e.Leader, e.ISR, e.Error, e.Why, e.Unclean = nil, nil, &code, why, false
}

// answer replaces the computed result with the controller's answer.
func (c *Copy) answer(e *Election, tp model.TopicPartition, kind model.ElectionType) error {
	answer, err := c.ask(&model.ElectLeaders{Type: kind, Partitions: []model.TopicPartition{tp}})
	if err != nil {
		return err
	}
	results, ok := answer.(*model.ElectLeadersResponse)
	if !ok || len(results.Results) == 0 {
		e.fail(NoAnswer, "cannot be elected: no leadership information")
		return nil
	}
	r := results.Results[0]
	if r.Error != model.ErrNone {
		e.fail(r.Error.String(), r.Why)
		return nil
	}
	l := c.engine.View().Leadership(tp)
	if l == nil {
		return fmt.Errorf("partition %s was elected and has no leadership", tp)
	}
	e.Leader, e.ISR, e.Error, e.Why = &r.Leader, l.ISR, nil, ""
	return nil
}

// uncleanEnabled tells whether a topic allows unclean elections.
func (c *Copy) uncleanEnabled(topic string) (bool, error) {
	path := model.TopicConfigPath(topic)
	data, _, code := c.store.Get(path)
	return engine.UncleanAllowed(c.engine.Config().BrokerConfig, model.Znode{Path: path, Data: data, Missing: code != server.OK})
}

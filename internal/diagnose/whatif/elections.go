package whatif

import (
	"context"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
)

// An Election is the result of a leader election for one partition. It holds either the new leader
// and ISR or an error. Candidates lists the replicas in the order in which the election strategy
// considered them.
type Election struct {
	Partition model.TopicPartition `json:"-"`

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

// ByName indexes elections by partition name, such as "orders-0".
func ByName(elections []Election) map[string]*Election {
	out := make(map[string]*Election, len(elections))
	for i := range elections {
		out[elections[i].Partition.String()] = &elections[i]
	}
	return out
}

// A PendingElection predicts which leader the controller will choose for a leaderless partition in
// its next automatic election.
type PendingElection struct {
	Leader       int32       `json:"leader"`
	LosesRecords bool        `json:"loses_records"`
	Candidates   []Candidate `json:"candidates"` // as they are now
	Prospect
}

// NotePending sets Election.Pending for each offline partition that will get a leader
// automatically. The results wouldn't otherwise show this, because the simulated takeover has
// already elected those leaders. The caller must pass the real cluster's current state.
func NotePending(elections []Election, now *state.Cluster) {
	var offline []model.TopicPartition
	var of []*Election
	for i := range elections {
		e := &elections[i]
		if p := now.View().Partition(e.Partition); p != nil && p.State != model.OnlinePartition {
			offline, of = append(offline, e.Partition), append(of, e)
		}
	}
	possibleLoss := PossibleLoss(now)
	for i, r := range previewIn(now, model.NoIBP, model.OfflineStrategy, offline) {
		if r.Error == model.ErrNone && r.Verdict.New != nil {
			of[i].Pending = &PendingElection{Leader: r.Verdict.New.Leader, LosesRecords: r.Verdict.Unclean, Candidates: candidatesOf(&r.Verdict)}
			of[i].Pending.NotAdvised = possibleLoss(r.TopicPartition, r.Verdict.New.Leader)
		}
	}
}

// A RiskyAssumption holds an assumption made by an election preview and the partitions that will
// lose records if the assumption is wrong.
type RiskyAssumption struct {
	Assumption state.Assumption
	Lost       []model.TopicPartition
}

// RiskyAssumptions returns the assumptions about unknown configs that, if wrong, would allow an
// unclean election. It finds them by repeating NotePending's check with each config's other
// possible values. It skips online partitions, because no config affects their elections. Call
// NotePending first.
func RiskyAssumptions(elections []Election, snap *state.Snapshot, now *state.Cluster) (list []RiskyAssumption) {
	var offline []model.TopicPartition
	for i := range elections {
		e := &elections[i]
		if p := now.View().Partition(e.Partition); p != nil && !p.IsOnline() && !e.Unclean && e.Pending == nil {
			offline = append(offline, e.Partition)
		}
	}
	if offline == nil {
		return nil
	}
	for _, alt := range state.Alternatives(snap, now) {
		p := RiskyAssumption{Assumption: alt.Assumption}
		for _, r := range previewIn(alt.Cluster, model.NoIBP, model.OfflineStrategy, offline) {
			if r.Error == model.ErrNone && r.Verdict.Unclean {
				p.Lost = append(p.Lost, r.TopicPartition)
			}
		}
		if p.Lost != nil {
			list = append(list, p)
		}
	}
	return list
}

// previewIn computes the elections that strategy s would hold for tps directly from the cluster's
// current state, without running a controller.
func previewIn(now *state.Cluster, protocol model.InterBrokerProtocol, s model.Strategy, tps []model.TopicPartition) []model.PreviewResult {
	return engine.Preview(now.View(), protocol, s, tps, func(topic string) (bool, error) { return now.UncleanElectionEnabled(topic), nil })
}

// NoAnswer is the error of a partition if the controller's event has failed. A real
// client would never get an answer.
const NoAnswer = "NO_ANSWER"

// Partitions returns the partitions that the controller knows about, in sorted order. If topic is
// not empty, it returns only that topic's partitions.
func (c *Copy) Partitions(topic string) []model.TopicPartition {
	var out []model.TopicPartition
	if topic == "" {
		out = slices.Grow(out, c.engine.View().PartitionCount())
	}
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

// electionBatchSize is how many partitions a request names. The controller decides for each on its own.
const electionBatchSize = 2000

// requestFor has the strategies that a client can ask for.
var requestFor = map[model.Strategy]model.ElectionType{model.PreferredStrategy: model.PreferredElection, model.OfflineUncleanStrategy: model.UncleanElection}

// Elect simulates an election for each partition in tps, which must not contain duplicates. Call
// Start first. Preferred and unclean elections are sent to the controller as client requests.
// Clients can't request the other strategies, so their results are computed from the controller's
// in-memory state.
func (c *Copy) Elect(ctx context.Context, s model.Strategy, tps []model.TopicPartition) ([]Election, error) {
	task := progress.Begin(ctx, "electing on a copy", progress.Partitions)
	defer task.End()
	before, out := c.engine.View(), make([]Election, 0, len(tps))
	for some := range slices.Chunk(tps, electionBatchSize) {
		task.Set(len(out), len(tps))
		for _, p := range engine.Preview(before, c.engine.Config().IBP, s, some, c.uncleanEnabled) {
			out = append(out, electionOf(&p))
		}
		if kind, ok := requestFor[s]; ok {
			if err := c.answer(out[len(out)-len(some):], kind); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// ElectInPaste is like Elect for a cluster that is too incomplete to simulate, such as one parsed
// from kafka-topics.sh output. It applies the strategy directly to the partitions' current state.
func ElectInPaste(now *state.Cluster, s model.Strategy, tps []model.TopicPartition) []Election {
	out := make([]Election, 0, len(tps))
	for _, p := range previewIn(now, model.NoIBP, s, tps) {
		if p.Error == model.ErrEligibleLeadersNotAvailable && slices.ContainsFunc(p.Verdict.Candidates, func(c model.Candidate) bool { return c.Unknown }) {
			p.Why = "no eligible replica is known to be up"
		}
		out = append(out, electionOf(&p))
	}
	return out
}

func electionOf(p *model.PreviewResult) Election {
	e := Election{Partition: p.TopicPartition, Candidates: candidatesOf(&p.Verdict), Unclean: p.Verdict.Unclean, Why: p.Why}
	if p.OldLeader != model.NoLeader {
		e.OldLeader = new(p.OldLeader)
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
		e.Error, e.Reason = new(code), why
	}
	e.Leader, e.ISR, e.Why, e.Unclean = nil, nil, why, false
}

// answer asks the controller to hold the given elections and overwrites their predicted results
// with its response. A single partition can make the whole request fail before any leader is
// elected. In that case, each partition is retried separately.
func (c *Copy) answer(elections []Election, kind model.ElectionType) error {
	request, at := &model.ElectLeaders{Type: kind}, make(map[model.TopicPartition]*Election, len(elections))
	for i := range elections {
		e := &elections[i]
		request.Partitions, at[e.Partition] = append(request.Partitions, e.Partition), e
	}
	answer, err := c.sendRequest(request)
	if err != nil {
		return err
	}
	response, ok := answer.(*model.ElectLeadersResponse)
	switch {
	case ok && len(response.Results) > 0:
		v := c.engine.View()
		for i := range response.Results {
			if r := &response.Results[i]; err == nil {
				err = at[r.TopicPartition].settle(r, v)
			}
		}
	case len(elections) == 1:
		elections[0].fail(NoAnswer, "cannot be elected: no leadership information")
	default:
		for i := 0; i < len(elections) && err == nil; i++ {
			err = c.answer(elections[i:i+1], kind)
		}
	}
	return err
}

// settle updates e with the controller's result r. It takes the new ISR from the given view, which
// is the controller's in-memory state after the election.
func (e *Election) settle(r *model.ElectionResult, after *model.View) error {
	if r.Error != model.ErrNone {
		e.fail(r.Error.String(), r.Why)
		return nil
	}
	l := after.Leadership(e.Partition)
	if l == nil {
		return fmt.Errorf("partition %s was elected and has no leadership", e.Partition)
	}
	e.Leader, e.ISR, e.Error, e.Why = new(r.Leader), l.ISR, nil, ""
	return nil
}

// uncleanEnabled reports whether topic allows unclean leader elections.
func (c *Copy) uncleanEnabled(topic string) (bool, error) {
	path := model.TopicConfigPath(topic)
	data, _, code := c.store.Get(path)
	return engine.UncleanAllowed(c.engine.Config().BrokerConfig, model.Znode{Path: path, Data: data, Missing: code != server.OK})
}

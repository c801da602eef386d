package migrate

import (
	"context"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model/finding"
)

// Follow returns a function that reports the current migration status, for use as
// observe.Options.Migration. The function queries the brokers in the background, but only if the
// znodes show a migration or the cluster's settings name KRaft controllers. If brokers is nil, it
// relies on the znodes alone.
func Follow(ctx context.Context, brokers *client.Client) func(*state.Cluster) *finding.Migration {
	t := &tracker{ctx: ctx, brokers: brokers, suspicions: suspicions{}}
	t.reset()
	return t.poll
}

// A tracker holds the state of Follow between calls. It never waits for the nodes. Instead, it
// combines the current znodes with the result of the last query that has completed.
type tracker struct {
	ctx     context.Context
	brokers *client.Client // may be nil

	last       queryResult
	pending    chan queryResult // delivers the result of the running query; nil if none is running
	suspicions suspicions
}

// A queryResult holds the nodes' responses, or the reason why there are none.
type queryResult struct {
	seen    Observation
	unasked string // see Summary
}

// poll returns the migration's status, or nil if there is no sign of one. It starts the next query
// if one is needed.
func (t *tracker) poll(s *state.Cluster) *finding.Migration {
	select {
	case t.last = <-t.pending:
		t.pending = nil
	default:
	}

	voters, _ := s.Config().Settings.Lookup(votersSetting)
	if !HasTraces(s) && voters.Text == "" {
		t.reset()
	} else if t.pending == nil && t.brokers != nil {
		t.pending = make(chan queryResult, 1)
		go queryNodes(t.ctx, t.brokers, queryInputsOf(s), t.pending)
	}

	seen := t.last.seen
	seen.Cluster = s
	if !HasTraces(s) && !seen.Quorum.runs() {
		return nil
	}

	seen.SuspectedEarlier = t.suspicions.suspectedSince(time.Now().Add(-confirmInterval))
	st := StatusOf(seen)
	t.suspicions.update(st.suspectedNow, time.Now())
	return st.summary(t.last.unasked)
}

// reset forgets the nodes' responses, including those of a query that is still running.
func (t *tracker) reset() {
	t.pending = nil
	t.last = queryResult{unasked: "kstate is asking the brokers"}
	if t.brokers == nil {
		t.last.unasked = "pass --bootstrap-server, so that kstate can ask the brokers"
	}
}

// askTimeout is how long one round of queries may take.
const askTimeout = time.Minute

// queryNodes queries the brokers and the KRaft controllers once, and sends the result to done.
func queryNodes(ctx context.Context, brokers *client.Client, inputs queryInputs, done chan<- queryResult) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	var seen Observation
	err := observeNodesWith(ctx, brokers, &seen, inputs)
	if err == nil {
		err = ctx.Err() // the responses may be incomplete
	}
	if err != nil {
		done <- queryResult{unasked: err.Error()}
		return
	}
	done <- queryResult{seen: seen}
}

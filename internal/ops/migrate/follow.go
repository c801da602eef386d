package migrate

import (
	"context"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model/finding"
)

// askTimeout is how long one query of the brokers and the KRaft controllers may take.
const askTimeout = time.Minute

// Follow returns a function that reports the current migration status, for use as
// observe.Options.Migration. The function queries the brokers in the background, but only if the
// znodes show a migration or the cluster's settings name KRaft controllers. If brokers is nil, it
// relies on the znodes alone.
func Follow(ctx context.Context, brokers *client.Client) func(*state.Cluster) *finding.Migration {
	t := &tracker{ctx: ctx, brokers: brokers, suspicions: suspicions{}}
	t.forgetResponses()
	return t.poll
}

// A tracker holds the state of Follow between calls. It never waits for the brokers and controllers.
// Instead, it combines the current znodes with the result of the last query that has completed.
type tracker struct {
	ctx     context.Context
	brokers *client.Client // may be nil

	last    queryResult
	running chan queryResult // delivers the result of the running query; nil if there is none

	// suspicions holds the dangers, such as a stall, that count only once they have persisted for
	// confirmInterval.
	suspicions suspicions
	// copySkipped says that the last status had the danger CopySkipped.
	copySkipped bool
}

// A queryResult holds the responses of the brokers and controllers, or the reason why there are none.
type queryResult struct {
	responses Observation // without the znodes
	whyNone   string      // for the operator
}

// poll returns the migration's status, or nil if there is no sign of a migration. It starts the next
// query if one is needed.
func (t *tracker) poll(cluster *state.Cluster) *finding.Migration {
	t.collectResult()

	znodesShowMigration := HasTraces(cluster)
	voters, _ := cluster.Config().Settings.Lookup(votersSetting)
	if znodesShowMigration || voters.Text != "" {
		t.startQueryIfIdle(cluster)
	} else {
		t.forgetResponses()
	}

	if !znodesShowMigration && !t.last.responses.Quorum.anyIsRunning() {
		return nil
	}
	return t.updateStatus(cluster).summary(t.last.whyNone)
}

// collectResult takes the result of the running query, if there is one and it has completed.
func (t *tracker) collectResult() {
	select {
	case t.last = <-t.running: // never ready if the channel is nil
		t.running = nil
	default:
	}
}

// startQueryIfIdle starts a query in the background, unless one is running or there is no client.
func (t *tracker) startQueryIfIdle(cluster *state.Cluster) {
	if t.running != nil || t.brokers == nil {
		return
	}
	t.running = make(chan queryResult, 1) // buffered, so that an abandoned query can finish
	go queryNodes(t.ctx, t.brokers, queryInputsOf(cluster), t.running)
}

// forgetResponses discards the last result, and abandons a query that is still running.
func (t *tracker) forgetResponses() {
	t.running = nil
	if t.brokers == nil {
		t.last = queryResult{whyNone: "pass --bootstrap-server, so that kstate can ask the brokers"}
	} else {
		t.last = queryResult{whyNone: "kstate is asking the brokers"}
	}
}

// updateStatus derives the status from the znodes and the last responses. It remembers the dangers
// that the status suspects, so that a later call can confirm them.
func (t *tracker) updateStatus(cluster *state.Cluster) *Status {
	seen := t.last.responses
	seen.Cluster = cluster
	seen.suspectedEarlier = t.suspicions.suspectedBy(time.Now().Add(-confirmInterval))
	seen.copySkippedEarlier = t.copySkipped

	st := StatusOf(seen)
	t.copySkipped = slices.Contains(st.Dangers, CopySkipped)
	t.suspicions.update(st.suspectedNow, time.Now())
	return st
}

// queryNodes queries the brokers and the KRaft controllers once, and sends the result to done.
func queryNodes(ctx context.Context, brokers *client.Client, inputs queryInputs, done chan<- queryResult) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	var responses Observation
	err := observeNodesWith(ctx, brokers, &responses, inputs)
	if err == nil {
		err = ctx.Err() // after a timeout, the responses may be incomplete
	}
	if err != nil {
		done <- queryResult{whyNone: err.Error()}
		return
	}
	done <- queryResult{responses: responses}
}

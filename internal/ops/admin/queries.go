package admin

import (
	"context"
	"errors"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
)

// Before each plan, kstate queries the brokers for what ZooKeeper doesn't show, such as their logs and settings.
// A round of queries normally covers all topics and serves one plan.

// queryOptions saves work on the queries for an operation's plans. The zero value asks for a full round each time.
type queryOptions struct {
	extent source.Extent     // the topics to query the brokers about; see PrepareForTopic
	shared *SharedQueryRound // an earlier round to reuse; see PrepareWithSharedQueries; may be nil
}

// A queryResult is what one round of queries has shown.
type queryResult struct {
	queriedCluster   *state.Cluster  // the cluster with the brokers' responses; nil if there are none
	queriedSnapshot  *state.Snapshot // the snapshot from which queried was decoded
	maybeHalfDeleted []string        // the topics that may be half deleted; set even if no broker responds
	queryFailure     probe.Failure   // why some responses are missing
	failedSnapshot   *state.Snapshot // what the brokers were queried about; set only if none has told anything
}

// heardFromNoBroker reports whether the brokers were queried, and none has told kstate anything. That includes a
// lone broker that is silent, which counts as hung rather than as a failed query.
func (r queryResult) heardFromNoBroker() bool { return r.failedSnapshot != nil }

// omitsTopics reports whether the responses cover only some of the topics.
func (r queryResult) omitsTopics() bool {
	return r.queriedCluster != nil && len(r.queriedSnapshot.Unread) > 0
}

// loadBrokerResponses gives the Planner the responses for op's next plan. Only the first plan may use shared
// ones: the recheck before the write needs current ones.
func (op *Operation) loadBrokerResponses() error {
	a := op.admin
	if !op.hasFirstPlan() && op.queries.shared.isUsable() {
		a.useQueryResult(op.queries.shared.result)
		return nil
	}

	if err := a.queryBrokersAbout(op.queries.extent); err != nil {
		return err
	}
	op.queries.shared.saveIfShareable(a.Planner.queryResult)
	return nil
}

// queryBrokersAbout runs a round of queries, and bases the Planner's next plan on its result.
func (a *Administrator) queryBrokersAbout(extent source.Extent) error {
	result, err := a.runQueryRound(extent)
	a.useQueryResult(result) // even after an error, so that the Planner doesn't keep outdated responses
	return err
}

// runQueryRound returns the brokers' current responses, or those in the saved snapshot. The result is empty if
// kstate can't or must not query them.
func (a *Administrator) runQueryRound(extent source.Extent) (queryResult, error) {
	switch {
	case a.SavedSnapshot != nil:
		return decodeQueryResult(a.Ctx, a.SavedSnapshot), nil
	case a.canQueryBrokers():
		return a.queryLiveBrokers(extent)
	}
	return queryResult{}, nil
}

// canQueryBrokers reports whether kstate is able to query the brokers, and the operator hasn't turned that off.
func (a *Administrator) canQueryBrokers() bool {
	return a.Probe != nil && (a.ProbeOff == nil || !a.ProbeOff())
}

// queryLiveBrokers reads the znodes in extent, and then queries the brokers about them. It fails if ZooKeeper
// can't be read, if kstate is interrupted, or with probe.ErrNeedsAllTopics. Failed queries only show in the
// result, and the plan warns of them.
func (a *Administrator) queryLiveBrokers(extent source.Extent) (queryResult, error) {
	if err := syncZooKeeper(a.Ctx, a.Conn); err != nil {
		return queryResult{}, err
	}
	znodes, err := source.ReadSnapshot(a.Ctx, a.Conn, extent.ForQueries())
	if err != nil {
		return queryResult{}, err
	}
	znodes = znodes.With(a.Planner.Settings.Broker)

	cluster := state.Decode(a.Ctx, znodes)
	responses, queryErr := a.Probe.Ask(a.Ctx, znodes, cluster, a.Conn.Do)
	if errors.Is(queryErr, probe.ErrNeedsAllTopics) {
		return queryResult{}, queryErr
	}
	if queryErr == nil && responses.Asked() {
		return decodeQueryResult(a.Ctx, znodes.WithAnswersFor(cluster, responses)), nil
	}

	// Without responses, the plan relies on the znodes alone.
	result := queryResult{maybeHalfDeleted: state.DoubtfulOutages(znodes, cluster)}
	if queryErr != nil {
		result.queryFailure = probe.FailureOf(responses, queryErr)
		result.failedSnapshot = znodes
	}
	return result, a.Ctx.Err()
}

// decodeQueryResult returns what the brokers' responses in snap show.
func decodeQueryResult(ctx context.Context, snap *state.Snapshot) queryResult {
	if !snap.Brokers.Asked() {
		return queryResult{}
	}

	cluster := state.Decode(ctx, snap)
	result := queryResult{
		queryFailure:     probe.FailureOf(snap.Brokers, nil),
		maybeHalfDeleted: state.DoubtfulOutages(snap, cluster),
	}
	if !snap.Brokers.Informative() {
		result.failedSnapshot = snap
	}
	if snap.Brokers.Fruitless() { // the queries have shown nothing at all
		return result
	}

	result.queriedCluster = cluster
	result.queriedSnapshot = snap
	return result
}

// useQueryResult bases the Planner's next plan on result: its responses, the settings that they report, and
// the means to query the same brokers further.
func (a *Administrator) useQueryResult(result queryResult) {
	p := a.Planner
	p.queryResult = result
	p.findReaders = nil
	if result.queriedCluster == nil {
		return
	}

	p.Settings.Broker = result.queriedSnapshot.Config.Settings

	// Finding a topic's consumer groups takes further queries, so it needs live brokers that respond.
	isLive := a.SavedSnapshot == nil
	allQueriesFailed := result.queryFailure.Total
	if isLive && !allQueriesFailed {
		p.findReaders = func(topic string) probe.Readers { return a.Probe.Readers(a.Ctx, result.queriedCluster, topic) }
	}
}

package admin

import (
	"errors"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
)

// Before each plan, kstate queries the brokers for what ZooKeeper doesn't show, such as their logs and settings.
// A round of queries normally covers all topics and serves one plan. PrepareForTopic limits a round to one
// topic, and PrepareSharing lets several plans use the same round.

// A queryResult is what one round of queries has shown.
type queryResult struct {
	queried          *state.Cluster  // the cluster with the brokers' responses; nil if there are none
	queriedSnapshot  *state.Snapshot // the snapshot from which queried was decoded
	maybeHalfDeleted []string        // the topics that may be half deleted; set even if no broker responds
	queryFailure     probe.Failure   // why some responses are missing
}

// omitsTopics reports whether the responses cover only some of the topics.
func (r queryResult) omitsTopics() bool { return r.queried != nil && len(r.queriedSnapshot.Unread) > 0 }

// mayHaveLastCopies reports whether an unfinished deletion may have left some replica with the last copy
// of a partition's records.
func (r queryResult) mayHaveLastCopies() bool {
	if r.queried == nil {
		return false
	}
	return len(lastCopiesIn(decodedSnapshot{snap: r.queriedSnapshot, cluster: r.queried})) > 0
}

// A SharedRound lets the plans of one command share a round of queries. It is not safe for concurrent use.
type SharedRound struct {
	// MaxAge is how long after a round its responses may be used for another plan.
	MaxAge time.Duration

	result  queryResult
	endedAt time.Time // zero if there is nothing to share
}

// isUsable reports whether s has responses for another plan. A nil SharedRound has none.
func (s *SharedRound) isUsable() bool {
	return s != nil && !s.endedAt.IsZero() && time.Since(s.endedAt) < s.MaxAge
}

// saveIfShareable keeps result for later plans, if it is safe to share. It does nothing if s is nil.
func (s *SharedRound) saveIfShareable(result queryResult) {
	if s == nil {
		return
	}

	// Each deletion changes which last copies are at risk, and that decides whether a script may go on,
	// so the next plan needs its own responses.
	if result.mayHaveLastCopies() {
		s.endedAt = time.Time{}
		return
	}
	s.result = result
	s.endedAt = time.Now()
}

// loadBrokerResponses gives the Planner the responses for c's next plan. Only the first plan may use shared
// ones: the recheck before the write needs current ones.
func (c *Operation) loadBrokerResponses() error {
	a := c.admin
	if !c.hasFirstPlan() && c.sharedRound.isUsable() {
		a.useResponses(c.sharedRound.result)
		return nil
	}

	if err := a.queryBrokersAbout(c.queryExtent); err != nil {
		return err
	}
	c.sharedRound.saveIfShareable(a.Planner.queryResult)
	return nil
}

// queryBrokersAbout gives the Planner the brokers' current responses, or those in the saved snapshot. A
// failure to query them is not an error, because the plan warns of it.
func (a *Administrator) queryBrokersAbout(extent source.Extent) error {
	var result queryResult
	var err error
	switch {
	case a.SavedSnapshot != nil:
		result = a.responsesIn(a.SavedSnapshot)
	case a.canQueryBrokers():
		result, err = a.queryLiveBrokers(extent)
	}
	a.useResponses(result)
	return err
}

// canQueryBrokers reports whether kstate is able to query the brokers, and the operator hasn't turned that off.
func (a *Administrator) canQueryBrokers() bool {
	return a.Probe != nil && (a.ProbeOff == nil || !a.ProbeOff())
}

// queryLiveBrokers reads the znodes in extent, and then queries the brokers about them. It returns
// probe.ErrNeedsAllTopics if the topics in extent aren't enough.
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
	responses, err := a.Probe.Ask(a.Ctx, znodes, cluster, a.Conn.Do)
	if errors.Is(err, probe.ErrNeedsAllTopics) {
		return queryResult{}, err
	}
	if err == nil && responses.Asked() {
		return a.responsesIn(znodes.WithAnswersFor(cluster, responses)), nil
	}

	// Without responses, the plan relies on the znodes alone. Only an interruption is an error.
	result := queryResult{maybeHalfDeleted: state.DoubtfulOutages(znodes, cluster)}
	if err != nil {
		result.queryFailure = probe.FailureOf(responses, err)
	}
	return result, a.Ctx.Err()
}

// responsesIn returns what the brokers' responses in snap show.
func (a *Administrator) responsesIn(snap *state.Snapshot) queryResult {
	if !snap.Brokers.Asked() {
		return queryResult{}
	}

	cluster := state.Decode(a.Ctx, snap)
	result := queryResult{
		queryFailure:     probe.FailureOf(snap.Brokers, nil),
		maybeHalfDeleted: state.DoubtfulOutages(snap, cluster),
	}
	if snap.Brokers.Fruitless() { // the queries have shown nothing at all
		return result
	}

	result.queried = cluster
	result.queriedSnapshot = snap
	return result
}

// useResponses bases the Planner's next plan on result.
func (a *Administrator) useResponses(result queryResult) {
	p := a.Planner
	p.queryResult = result
	p.findReaders = nil
	if result.queried == nil {
		return
	}

	p.Settings.Broker = result.queriedSnapshot.Config.Settings

	// Finding a topic's consumer groups takes further queries, so it needs live brokers that respond.
	isLive := a.SavedSnapshot == nil
	allQueriesFailed := result.queryFailure.Total
	if isLive && !allQueriesFailed {
		p.findReaders = func(topic string) probe.Readers { return a.Probe.Readers(a.Ctx, result.queried, topic) }
	}
}

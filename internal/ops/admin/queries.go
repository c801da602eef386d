package admin

import (
	"errors"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
)

// This file gets the brokers' responses for a plan. Normally, each plan and each recheck takes a full round
// of queries. Two kinds of plan need less: see PrepareForTopic and PrepareSharing.

// A queryResult is what one round of queries has shown.
type queryResult struct {
	queried         *state.Cluster  // the cluster with the brokers' responses; nil if there are none
	queriedSnapshot *state.Snapshot // what queried was decoded from
	doubtfulOutages []string        // see state.DoubtfulOutages; set even if no broker responds
	queryFailure    probe.Failure   // why some responses are missing
}

// isNarrow reports whether the responses are about only some of the topics.
func (r queryResult) isNarrow() bool { return r.queried != nil && len(r.queriedSnapshot.Unread) > 0 }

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

// offer replaces the responses in s, if s isn't nil.
func (s *SharedRound) offer(result queryResult) {
	if s == nil {
		return
	}

	// Each deletion changes which last copies are at risk, and that decides whether a script may go on.
	if result.queried != nil && len(lastCopiesIn(decodedSnapshot{result.queriedSnapshot, result.queried})) > 0 {
		s.endedAt = time.Time{}
		return
	}
	s.result = result
	s.endedAt = time.Now()
}

// queryBrokers gives the Planner the responses for c's next plan.
func (c *Operation) queryBrokers() error {
	a := c.admin
	if isRecheck := c.plan != nil; !isRecheck && c.sharedRound.isUsable() {
		a.useResponses(c.sharedRound.result)
		return nil
	}

	if err := a.queryBrokersAbout(c.queryExtent); err != nil {
		return err
	}
	c.sharedRound.offer(a.Planner.queryResult)
	return nil
}

// queryBrokers gives the Planner the brokers' current responses about all topics.
func (a *Administrator) queryBrokers() error { return a.queryBrokersAbout(source.ControllerZnodes) }

// queryBrokersAbout gives the Planner the brokers' current responses, or those in the saved snapshot. A
// failure to query them is not an error, because the plan warns of it.
func (a *Administrator) queryBrokersAbout(extent source.Extent) (err error) {
	var result queryResult
	switch {
	case a.Saved != nil:
		result = a.responsesIn(a.Saved)
	case a.canQueryBrokers():
		result, err = a.queryLiveBrokers(extent)
	}
	a.useResponses(result)
	return err
}

func (a *Administrator) canQueryBrokers() bool {
	return a.Probe != nil && (a.ProbeOff == nil || !a.ProbeOff())
}

// queryLiveBrokers takes a round of queries. It returns probe.ErrNeedsAllTopics if extent is too narrow.
func (a *Administrator) queryLiveBrokers(extent source.Extent) (queryResult, error) {
	if err := catchUp(a.Ctx, a.Conn); err != nil {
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

	result := queryResult{doubtfulOutages: state.DoubtfulOutages(znodes, cluster)}
	if err != nil {
		result.queryFailure = probe.FailureOf(responses, err)
	}
	return result, a.Ctx.Err()
}

// responsesIn returns what the brokers' responses in snap show.
func (a *Administrator) responsesIn(snap *state.Snapshot) (result queryResult) {
	if !snap.Brokers.Asked() {
		return result
	}

	cluster := state.Decode(a.Ctx, snap)
	result.queryFailure = probe.FailureOf(snap.Brokers, nil)
	result.doubtfulOutages = state.DoubtfulOutages(snap, cluster)
	if !snap.Brokers.Fruitless() {
		result.queried = cluster
		result.queriedSnapshot = snap
	}
	return result
}

// useResponses makes the Planner go by result.
func (a *Administrator) useResponses(result queryResult) {
	p := a.Planner
	p.queryResult = result
	p.findReaders = nil
	if result.queried == nil {
		return
	}

	p.Settings.Broker = result.queriedSnapshot.Config.Settings
	if a.Saved == nil && !result.queryFailure.Total {
		p.findReaders = func(topic string) probe.Readers { return a.Probe.Readers(a.Ctx, result.queried, topic) }
	}
}

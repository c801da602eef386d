package panes

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/facts"
)

// AllClear returns the message to show when there are no findings, and its style. The message
// distinguishes a healthy cluster from one that hasn't been fully checked.
func AllClear(f *frame.Frame) (style, string) {
	switch {
	case f.Attention == nil:
		return faint, "Checking the cluster …"
	case f.Attention.Unknown != "":
		return warn, "Unknown: " + f.Attention.Unknown + "."
	case facts.IsStale(f):
		return warn, "No problems had been found when the connection was lost."
	}

	st, text := noProblemsMessage(f)
	if assumed := f.Attention.Assumed; assumed != "" {
		text += " Assuming " + assumed + "."
	}
	return st, text
}

// noProblemsMessage says that no problems were found, and whether that rests on ZooKeeper alone or
// also on the brokers' responses.
func noProblemsMessage(f *frame.Frame) (style, string) {
	const zooKeeperOK = "ZooKeeper shows no problems"
	attention := f.Attention

	// f.Asking is nil if the brokers can't be queried, as in a replay.
	if polling := f.Asking; polling != nil {
		switch {
		case polling.Failed:
			return warn, zooKeeperOK + ", but " + polling.Problem + ". To try again, press a twice."
		case polling.Problem != "":
			return warn, zooKeeperOK + ", but " + polling.Problem + "."
		case polling.Skipped != "":
			return good, "✓ " + zooKeeperOK + "; " + polling.Skipped + "."
		case !polling.On:
			return good, "✓ " + zooKeeperOK + "; brokers were not queried (press a to query)."
		case awaitsBrokerReports(attention):
			return faint, zooKeeperOK + "; querying brokers …"
		}
	}

	hasReports := attention.Brokers != nil
	switch {
	case !hasReports && f.Past != nil && !f.Mode.Replays():
		// The brokers may have been queried at that time, but the history doesn't keep their responses.
		return good, "✓ " + zooKeeperOK + "."
	case !hasReports:
		return good, "✓ " + zooKeeperOK + "; brokers were not queried."
	case len(attention.Gaps) > 0:
		return warn, "No problems found. Unknown: " + strings.Join(attention.Gaps, "; ") + "."
	}
	return good, "✓ No problems found."
}

// awaitsBrokerReports reports whether the result of querying some broker has yet to arrive.
func awaitsBrokerReports(attention *finding.Attention) bool {
	if attention.Brokers == nil {
		return true
	}
	lacksReport := func(b model.Broker) bool {
		_, ok := attention.Brokers[b.ID]
		return !ok
	}
	return attention.View != nil && slices.ContainsFunc(attention.View.Brokers(), lacksReport)
}

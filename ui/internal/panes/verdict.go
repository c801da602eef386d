package panes

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/facts"
)

// AllClear returns the message to show when there are no findings, and its style. The message
// distinguishes a healthy cluster from one that hasn't been fully checked.
func AllClear(f *model.Frame) (style, string) {
	switch {
	case f.Attention == nil:
		return faint, "Checking the cluster …"
	case f.Attention.Unknown != "":
		return warn, "Unknown: " + f.Attention.Unknown + "."
	case facts.IsStale(f):
		return warn, "No problems had been found when the connection was lost."
	}
	st, text := verdict(f)
	if assumed := f.Attention.Assumed; assumed != "" {
		text += " Assuming " + assumed + "."
	}
	return st, text
}

// verdict says what was looked at, if nothing was found.
func verdict(f *model.Frame) (style, string) {
	const zooKeeper = "ZooKeeper shows no problems"
	a, asking := f.Attention, f.Asking
	unheard := func(b model.Broker) bool { _, heard := a.Brokers[b.ID]; return !heard }
	switch {
	case asking != nil && asking.Problem != "":
		return warn, zooKeeper + ", but " + asking.Problem + "."
	case asking != nil && !asking.On:
		return good, "✓ " + zooKeeper + "; brokers were not queried (press a to query)."
	case asking != nil && (a.Brokers == nil || a.View != nil && slices.ContainsFunc(a.View.Brokers(), unheard)):
		return faint, zooKeeper + "; querying brokers …"
	case a.Brokers == nil && f.Past != nil && !f.Mode.Replays(): // their answers are not kept
		return good, "✓ " + zooKeeper + "."
	case a.Brokers == nil:
		return good, "✓ " + zooKeeper + "; brokers were not queried."
	case len(a.Gaps) > 0:
		return warn, "No problems found. Unknown: " + strings.Join(a.Gaps, "; ") + "."
	}
	return good, "✓ No problems found."
}

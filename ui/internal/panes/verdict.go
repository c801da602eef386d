package panes

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/facts"
)

// AllClear says why there are no findings.
func AllClear(f *model.Frame) (style, string) {
	switch {
	case f.Attention == nil:
		return faint, "Looking at the cluster …"
	case f.Attention.Unknown != "":
		return warn, "Not known: " + f.Attention.Unknown + "."
	case facts.IsStale(f):
		return warn, "Nothing was wrong when the connection was lost."
	}
	st, text := verdict(f)
	if assumed := f.Attention.Assumed; assumed != "" {
		text += " Assuming that " + assumed + "."
	}
	return st, text
}

// verdict says what was looked at, if nothing was found.
func verdict(f *model.Frame) (style, string) {
	const zooKeeper = "ZooKeeper shows nothing wrong"
	a, asking := f.Attention, f.Asking
	unheard := func(b model.Broker) bool { _, heard := a.Brokers[b.ID]; return !heard }
	switch {
	case asking != nil && asking.Problem != "":
		return warn, zooKeeper + ", but " + asking.Problem + "."
	case asking != nil && !asking.On:
		return good, "✓ " + zooKeeper + "; the brokers were not asked: press a to ask them."
	case asking != nil && (a.Brokers == nil || a.View != nil && slices.ContainsFunc(a.View.Brokers(), unheard)):
		return faint, zooKeeper + "; asking the brokers …"
	case a.Brokers == nil && f.Past != nil && !f.Mode.Replays(): // their answers are not kept
		return good, "✓ " + zooKeeper + "."
	case a.Brokers == nil:
		return good, "✓ " + zooKeeper + "; the brokers were not asked."
	case len(a.Gaps) > 0:
		return warn, "Nothing was found. Not known: " + strings.Join(a.Gaps, "; ") + "."
	}
	return good, "✓ Nothing is wrong."
}

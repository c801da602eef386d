package ui

import (
	"slices"
	"strings"

	"kstate/model"
)

// allClear says why there are no findings.
func allClear(f *model.Frame) (style, string) {
	switch {
	case f.Attention == nil:
		return faint, "Looking at the cluster …"
	case f.Attention.Unknown != "":
		return warn, "Not known: " + f.Attention.Unknown + "."
	case isStale(f):
		return warn, "Nothing was wrong when the connection was lost."
	}
	return verdict(f)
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
		return good, "✓ " + zooKeeper + "; the brokers were not asked (a asks them)."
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

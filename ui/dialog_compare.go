package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

var compareKey = binding{Binding: bind("compare", "="), does: "compare copy and original: how the two futures differ", footer: holding, run: open(newComparison),
	disabled: func(d *dashboard) string {
		if d.frame != nil && d.frame.Original == nil {
			return "this is no copy; L makes one"
		}
		return noFrame(d)
	}}

// differencesShown is the most rows of a comparison.
const differencesShown = 1000

// newComparison lists how a copy differs from what has become of its original.
func newComparison(d *dashboard) dialog {
	const nameWidth, sideWidth = 21, 27
	a, b := d.frame.Original, d.frame
	p := &pages{name: "Two futures", indent: nameWidth, width: nameWidth + 2*sideWidth}
	for _, f := range []*model.Frame{a, b} {
		if !f.Mode.Beside() && !f.Controller.Self {
			p.lines = []line{{{warn, "Not known: one of the two controllers has not read its cluster."}}}
			return p
		}
	}
	n := 0
	row := func(name, was, is string) {
		if was == is {
			return
		}
		if n++; n <= differencesShown {
			p.lines = append(p.lines, line{{strong, pad(shortMiddle(name, nameWidth), nameWidth)}, {plain, pad(was, sideWidth)}, {warn, is}})
		}
	}
	p.lines = []line{{{heading, pad("", nameWidth) + pad("the original, "+d.clock(a.Now), sideWidth) + "this copy"}}}
	row("unclean elections", itoa(uncleanSince(a, b.ForkedAt)), itoa(uncleanSince(b, 0)))
	compareViews(clusterOf(a), clusterOf(b), row)
	if !a.Mode.Beside() { // znodes don't show the states of a deletion
		for _, s := range model.PartitionStates {
			row(s.String(), itoa(clusterOf(a).PartitionCounts[s]), itoa(clusterOf(b).PartitionCounts[s]))
		}
		for _, s := range model.ReplicaStates {
			row(strings.TrimPrefix(s.String(), "Replica"), itoa(clusterOf(a).ReplicaCounts[s]), itoa(clusterOf(b).ReplicaCounts[s]))
		}
	}
	if n == 0 {
		p.lines = append(p.lines, line{{good, "Brokers, topics, leaders and ISRs are the same."}})
	} else if n > differencesShown {
		p.lines = append(p.lines, line{{faint, "and " + itoa(n-differencesShown) + " more"}})
	}
	return p
}

// uncleanSince counts the elections that have lost records from a record on. The end does not show them.
func uncleanSince(f *model.Frame, record int) (n int) {
	all := f.History.Episodes
	for i := max(0, all.Search(record)-1); i < all.Len() && !ahead(f, all.At(i).First); i++ {
		for _, x := range all.At(i).Effects {
			if e, ok := x.Step.(*model.Elect); ok && e.Verdict.Unclean && all.At(i).Done() > record {
				n += x.Count
			}
		}
	}
	return n
}

// compareViews describes brokers, topics and partitions as both have them.
func compareViews(a, b *model.View, row func(name, inA, inB string)) {
	up := map[bool]string{true: "up", false: "down"}
	for _, id := range slices.Concat(a.LiveOrShuttingDown(), b.LiveOrShuttingDown()) {
		row("broker "+itoa(id), up[a.IsLiveOrShuttingDown(id)], up[b.IsLiveOrShuttingDown(id)])
	}
	topic := func(v *model.View, name string) string {
		switch {
		case !v.KnowsTopic(name):
			return "does not exist"
		case v.IsQueued(name):
			return "is being deleted"
		}
		return model.Plural(v.Topic(name).PartitionCount(), "partition")
	}
	leadership := func(p *model.Partition) string {
		return fmt.Sprintf("leader %s, ISR %s", model.LeaderName(p.Leader()), model.IDsOrNone(slices.Sorted(slices.Values(p.ISR()))))
	}
	for t := range b.Topics() {
		if !a.KnowsTopic(t.Name) {
			row(t.Name, topic(a, t.Name), topic(b, t.Name))
		}
	}
	for t := range a.Topics() {
		if row(t.Name, topic(a, t.Name), topic(b, t.Name)); a.IsQueued(t.Name) || b.IsQueued(t.Name) {
			continue
		}
		other := b.Topic(t.Name)
		for n, p := range t.Partitions() {
			q := other.Partition(n)
			if q != nil && q.Assignment != nil && (p.Leader() != q.Leader() || !slices.Equal(p.ISR(), q.ISR()) || !slices.Equal(p.Assignment.Replicas, q.Assignment.Replicas)) {
				name := model.TP(t.Name, n).String()
				row(name, leadership(p), leadership(q))
				row(name, "replicas "+model.JoinIDs(p.Assignment.Replicas), "replicas "+model.JoinIDs(q.Assignment.Replicas))
			}
		}
	}
}

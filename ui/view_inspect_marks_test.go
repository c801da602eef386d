package ui

import (
	"maps"
	"slices"

	"kstate/internal/statetree"
)

// This file has the oracle of TestInspectMarksWhatEachStepChanged. It compares the Inspect view's tree with
// the difference between two reference snapshots (see view_inspect_snapshot_test.go).

// checkInspectMarks checks that the tree of o's frame has exactly the rows of the two snapshots, and that
// it marks and counts their changes correctly.
func checkInspectMarks(o *operator, before, after inspectSnapshot) {
	o.t.Helper()
	c := &inspectMarkChecker{
		operator: o,
		tree:     statetree.New(o.frame, o.frame.Inspection),
		before:   before,
		after:    after,
		pending:  after.changesSince(before),
	}

	c.checkTallies()
	c.checkChildren(statetree.Root)
	if len(c.pending) > 0 {
		o.t.Fatalf("the tree lacks the rows %v", c.pending)
	}
}

// An inspectMarkChecker holds the state of one checkInspectMarks call.
type inspectMarkChecker struct {
	*operator
	tree          *statetree.Tree
	before, after inspectSnapshot
	pending       map[statetree.ID]statetree.Change // the wanted change of each row that is not checked yet
}

// checkChildren checks all rows below parent, and reports whether any of them has changed.
func (c *inspectMarkChecker) checkChildren(parent statetree.ID) (anyChanged bool) {
	for id := range c.tree.Children(parent) {
		var changed bool
		if parent == statetree.Controller && slices.Contains(inspectOmittedFields, id.Name()) {
			changed = c.tree.Change(id) != statetree.Unchanged // there is no reference, so trust the tree
		} else {
			changed = c.checkRow(id)
		}
		anyChanged = anyChanged || changed
	}
	return anyChanged
}

// checkRow checks a row and those below it, and reports whether any of them has changed.
func (c *inspectMarkChecker) checkRow(id statetree.ID) (anyChanged bool) {
	want, isExpected := c.pending[id]
	if !isExpected {
		c.t.Fatalf("the tree has the unexpected row %s:\n%s", id, c.text())
	}
	delete(c.pending, id)

	wantChangesBelow := false
	switch {
	case id.IsGroup():
		// A missing group counts as an empty one, so a group is never added or removed.
		if want != statetree.Unchanged {
			want = statetree.Modified
		}
		c.checkGroupMembers(id)
	case id.IsMember(), id.Name() == "event queue":
		// Their children are queued events or repeats of other rows, and are not in the snapshots.
	default:
		wantChangesBelow = c.checkChildren(id)
	}

	if got := c.tree.Change(id); got != want {
		c.t.Fatalf("%s went from %q to %q: got change %d, want %d:\n%s", id, c.before[id], c.after[id], got, want, c.text())
	}
	if got := c.tree.HasChangesBelow(id); got != wantChangesBelow {
		c.t.Fatalf("HasChangesBelow(%s) = %t, want %t:\n%s", id, got, wantChangesBelow, c.text())
	}
	return want != statetree.Unchanged || wantChangesBelow
}

func (c *inspectMarkChecker) checkGroupMembers(group statetree.ID) {
	var got []string
	for id := range c.tree.Children(group) {
		got = append(got, id.Subject().Name())
	}
	slices.Sort(got)

	want := slices.Sorted(maps.Keys(c.after.groupByMember(group)))
	if !slices.Equal(got, want) {
		c.t.Fatalf("%s: got members %v, want %v", group, got, want)
	}
	if n := c.tree.Len(group); n != len(want) {
		c.t.Fatalf("Len(%s) = %d, want %d", group, n, len(want))
	}
}

// checkTallies checks the summary above the tree, which has rows such as
//
//	9 replicas  OnlineReplica → OfflineReplica
func (c *inspectMarkChecker) checkTallies() {
	const rowsOnScreen = 3 // at least
	got := map[string]int{}
	for i, tally := range c.tree.Tallies() {
		switch {
		case tally.First.IsZnode():
			got["znodes"] += tally.Count
		case tally.OfState:
			got[tally.Former+" → "+tally.Text] += tally.Count
		case tally.Label == "leader", tally.Label == "added to", tally.Label == "removed from":
			got[tally.Label] += tally.Count
		}

		if i < rowsOnScreen {
			checkContains(c.t, "the summary", c.text(), "│ "+tally.Rows()+"  ", tally.Text)
		}
	}

	if want := c.wantTallies(); !maps.Equal(got, want) {
		c.t.Fatalf("got the tallies %v, want %v:\n%s", got, want, c.text())
	}
}

// wantTallies counts the changes between the snapshots, with the same keys as checkTallies.
func (c *inspectMarkChecker) wantTallies() map[string]int {
	want := map[string]int{}

	// A move from one group to another is a new leader or a state transition.
	for _, fieldName := range inspectGroupedFields {
		id := statetree.ID("Controller/" + fieldName)
		oldGroups := c.before.groupByMember(id)
		for member, group := range c.after.groupByMember(id) {
			oldGroup, existed := oldGroups[member]
			if !existed || oldGroup == group {
				continue
			}
			if fieldName == "partitionLeadershipInfo" {
				want["leader"]++
			} else {
				want[oldGroup+" → "+group]++
			}
		}
	}

	for id, change := range c.after.changesSince(c.before) {
		if change == statetree.Unchanged || id.IsGroup() {
			continue
		}
		switch {
		case id.IsZnode():
			want["znodes"]++
		case change == statetree.Added:
			want["added to"]++
		case change == statetree.Removed:
			want["removed from"]++
		}
	}
	return want
}

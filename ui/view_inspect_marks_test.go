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
		operator:  o,
		tree:      statetree.New(o.frame, o.frame.Inspection),
		before:    before,
		after:     after,
		unchecked: after.changesSince(before),
	}

	checkInspectTallies(o, c.tree, talliesBetween(before, after))
	c.checkChildren(statetree.Root)
	if len(c.unchecked) > 0 {
		o.t.Fatalf("the tree lacks the rows %v", c.unchecked)
	}
}

// An inspectMarkChecker holds the state of one checkInspectMarks call.
type inspectMarkChecker struct {
	*operator
	tree          *statetree.Tree
	before, after inspectSnapshot
	unchecked     map[statetree.ID]statetree.Change // the wanted change of each row that is not checked yet
}

// checkChildren checks all rows below parent, and reports whether any of them has changed.
func (c *inspectMarkChecker) checkChildren(parent statetree.ID) (anyChanged bool) {
	for id := range c.tree.Children(parent) {
		if c.checkRow(id) {
			anyChanged = true
		}
	}
	return anyChanged
}

func isOmittedFromSnapshots(id statetree.ID) bool {
	return slices.ContainsFunc(inspectOmittedFields, func(name string) bool { return id == controllerRow(name) })
}

// hasChildrenInSnapshots is false for rows whose children are queued events or repeats of other rows.
func hasChildrenInSnapshots(id statetree.ID) bool {
	return !id.IsGroup() && !id.IsMember() && id.Name() != "event queue"
}

// checkRow checks a row and those below it, and reports whether any of them has changed.
func (c *inspectMarkChecker) checkRow(id statetree.ID) (anyChanged bool) {
	if isOmittedFromSnapshots(id) {
		return c.tree.Change(id) != statetree.Unchanged // there is no reference, so trust the tree
	}

	want, isExpected := c.unchecked[id]
	if !isExpected {
		c.t.Fatalf("the tree has the unexpected row %s:\n%s", id, c.text())
	}
	delete(c.unchecked, id)

	if id.IsGroup() {
		c.checkGroupMembers(id)
		if want != statetree.Unchanged {
			want = statetree.Modified // a missing group counts as empty, so it is not added or removed
		}
	}
	wantChangesBelow := false
	if hasChildrenInSnapshots(id) {
		wantChangesBelow = c.checkChildren(id)
	}

	if got := c.tree.Change(id); got != want {
		c.t.Fatalf("%s went from %q to %q: got change %d, want %d:\n%s",
			id, c.before.rows[id], c.after.rows[id], got, want, c.text())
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

	want := slices.Sorted(maps.Keys(c.after.members[group]))
	if !slices.Equal(got, want) {
		c.t.Fatalf("%s: got members %v, want %v", group, got, want)
	}
	if n := c.tree.Len(group); n != len(want) {
		c.t.Fatalf("Len(%s) = %d, want %d", group, n, len(want))
	}
}

package ui

import (
	"maps"
	"slices"

	"kstate/internal/statetree"
)

// This file has the oracle of TestInspectMarksWhatEachStepChanged. The Inspect view marks each row of its tree as
// added, removed, modified or unchanged, and notes whether anything below it has changed. The oracle compares
// that with the difference between two reference snapshots (see view_inspect_snapshot_test.go).
//
//	Controller
//	  allTopics
//	    orders
//	  topicsToBeDeleted
//	    orders            a member: it stands for a topic or broker in a set
//	  partitionStates
//	    OnlinePartition   a group: its children are the partitions or replicas that share a state or a leader
//	  event queue
//	/brokers              the znodes

// checkInspectMarks checks that the tree of o's frame has exactly the rows of the two snapshots, that it marks
// their changes correctly, and that the summary above it counts them correctly.
func checkInspectMarks(o *operator, before, after inspectSnapshot) {
	o.t.Helper()
	c := &inspectMarkChecker{
		operator: o,
		tree:     statetree.New(o.frame, o.frame.Inspection),
		before:   before,
		after:    after,
		changes:  after.changesSince(before),
	}
	checkInspectSummary(o, c.tree, changeTotalsBetween(before, after))

	rows := c.comparableRowsBelow(statetree.Root)
	c.checkRowsMatchSnapshots(rows)
	for _, id := range rows {
		c.checkMarks(id)
		if id.IsGroup() {
			c.checkGroupMembers(id)
		}
	}
}

// An inspectMarkChecker holds the inputs of one checkInspectMarks call.
type inspectMarkChecker struct {
	*operator
	tree          *statetree.Tree
	before, after inspectSnapshot
	changes       map[statetree.ID]statetree.Change // of each row in either snapshot
}

// isOmittedFromSnapshots reports whether a row is one of the controller's fields that have no reference.
func isOmittedFromSnapshots(id statetree.ID) bool {
	return slices.ContainsFunc(inspectOmittedFields, func(name string) bool { return id == controllerRow(name) })
}

// comparableChildren returns the children of a row, unless snapshots don't go that deep. They have neither the
// queued events, nor the children of groups and members, which only repeat other rows.
func (c *inspectMarkChecker) comparableChildren(id statetree.ID) []statetree.ID {
	if id.IsGroup() || id.IsMember() || id.Name() == "event queue" {
		return nil
	}
	return slices.Collect(c.tree.Children(id))
}

// comparableRowsBelow returns the tree's rows at any depth below parent that snapshots should have too.
func (c *inspectMarkChecker) comparableRowsBelow(parent statetree.ID) []statetree.ID {
	var rows []statetree.ID
	for _, id := range c.comparableChildren(parent) {
		if !isOmittedFromSnapshots(id) {
			rows = append(rows, id)
			rows = append(rows, c.comparableRowsBelow(id)...)
		}
	}
	return rows
}

// checkRowsMatchSnapshots checks that rows has each row of the two snapshots once, and no other.
func (c *inspectMarkChecker) checkRowsMatchSnapshots(rows []statetree.ID) {
	missing := maps.Clone(c.changes)
	for _, id := range rows {
		if _, isExpected := missing[id]; !isExpected {
			c.t.Fatalf("the tree has the unexpected row %s:\n%s", id, c.text())
		}
		delete(missing, id)
	}
	if len(missing) > 0 {
		c.t.Fatalf("the tree lacks the rows %v", missing)
	}
}

func (c *inspectMarkChecker) checkMarks(id statetree.ID) {
	if got, want := c.tree.Change(id), c.wantChange(id); got != want {
		c.t.Fatalf("%s went from %q to %q: got change %d, want %d:\n%s",
			id, c.before.rows[id], c.after.rows[id], got, want, c.text())
	}
	if got, want := c.tree.HasChangesBelow(id), c.wantChangesBelow(id); got != want {
		c.t.Fatalf("HasChangesBelow(%s) = %t, want %t:\n%s", id, got, want, c.text())
	}
}

// wantChange returns the mark that a row should have.
func (c *inspectMarkChecker) wantChange(id statetree.ID) statetree.Change {
	change := c.changes[id]
	if id.IsGroup() && change != statetree.Unchanged {
		return statetree.Modified // a missing group counts as empty, so it is never added or removed
	}
	return change
}

// wantChangesBelow reports whether any row below parent should be marked.
func (c *inspectMarkChecker) wantChangesBelow(parent statetree.ID) bool {
	return slices.ContainsFunc(c.comparableChildren(parent), func(id statetree.ID) bool {
		if isOmittedFromSnapshots(id) {
			return c.tree.Change(id) != statetree.Unchanged // there is no reference, so trust the tree
		}
		return c.wantChange(id) != statetree.Unchanged || c.wantChangesBelow(id)
	})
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

package ui

import (
	"reflect"

	"kstate/internal/statetree"
)

// This oracle of TestInspectMarksWhatEachStepChanged checks the summary above the Inspect view's tree,
// which counts a step's changes in rows such as
//
//	9 replicas  OnlineReplica → OfflineReplica

// inspectTallies counts the changes of one step by kind.
type inspectTallies struct {
	znodes      int
	newLeaders  int
	addedRows   int
	removedRows int
	transitions map[talliedTransition]int
}

type talliedTransition struct{ from, to string }

func checkInspectTallies(o *operator, tree *statetree.Tree, want inspectTallies) {
	const rowsOnScreen = 3 // at least
	for i, tally := range tree.Tallies() {
		if i < rowsOnScreen {
			checkContains(o.t, "the summary", o.text(), "│ "+tally.Rows()+"  ", tally.Text)
		}
		if tally.Count == 0 {
			o.t.Fatalf("got the empty tally %+v:\n%s", tally, o.text())
		}
	}

	if got := talliesOfTree(tree); !reflect.DeepEqual(got, want) {
		o.t.Fatalf("got the tallies %+v, want %+v:\n%s", got, want, o.text())
	}
}

// talliesOfTree adds up the rows of the summary.
func talliesOfTree(tree *statetree.Tree) inspectTallies {
	sum := inspectTallies{transitions: map[talliedTransition]int{}}
	for _, tally := range tree.Tallies() {
		switch {
		case tally.First.IsZnode():
			sum.znodes += tally.Count
		case tally.OfState:
			sum.transitions[talliedTransition{from: tally.Former, to: tally.Text}] += tally.Count
		case tally.Label == "leader":
			sum.newLeaders += tally.Count
		case tally.Label == "added to":
			sum.addedRows += tally.Count
		case tally.Label == "removed from":
			sum.removedRows += tally.Count
		}
	}
	return sum
}

// talliesBetween counts the differences between two snapshots.
func talliesBetween(before, after inspectSnapshot) inspectTallies {
	sum := inspectTallies{transitions: map[talliedTransition]int{}}
	sum.newLeaders = len(movesBetweenGroups(before, after, "partitionLeadershipInfo"))
	for _, fieldName := range []string{"partitionStates", "replicaStates"} {
		for _, move := range movesBetweenGroups(before, after, fieldName) {
			sum.transitions[move]++
		}
	}

	for id, change := range after.changesSince(before) {
		if change == statetree.Unchanged || id.IsGroup() {
			continue
		}
		switch {
		case id.IsZnode():
			sum.znodes++
		case change == statetree.Added:
			sum.addedRows++
		case change == statetree.Removed:
			sum.removedRows++
		}
	}
	return sum
}

// movesBetweenGroups returns the old and the new group of each member of a field that has changed groups.
func movesBetweenGroups(before, after inspectSnapshot, fieldName string) []talliedTransition {
	id := controllerRow(fieldName)
	var moves []talliedTransition
	for member, group := range after.members[id] {
		if oldGroup, existed := before.members[id][member]; existed && oldGroup != group {
			moves = append(moves, talliedTransition{from: oldGroup, to: group})
		}
	}
	return moves
}

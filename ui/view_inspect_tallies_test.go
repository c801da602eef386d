package ui

import (
	"reflect"

	"kstate/internal/statetree"
)

// This oracle of TestInspectMarksWhatEachStepChanged checks the summary above the Inspect view's tree. Each line
// of the summary is a statetree.Tally, which counts the rows that the last step changed in one way:
//
//	Rows()        Label   Former           Text
//	9 replicas            OnlineReplica →  OfflineReplica     a state transition: OfState is set
//	3 partitions  leader  1, 2 or 3     →  none
//	3 znodes                               set below /brokers
//
// The oracle adds up these lines, and compares the totals with the difference between two reference snapshots.

// changeTotals counts the changes of one step by kind.
type changeTotals struct {
	znodes      int
	newLeaders  int
	addedRows   int
	removedRows int
	transitions map[valueChange]int
}

// A valueChange is the old and the new state or leader of a partition or replica.
type valueChange struct{ from, to string }

// checkInspectSummary checks that the summary is on the screen, has no empty line, and adds up to want.
func checkInspectSummary(o *operator, tree *statetree.Tree, want changeTotals) {
	const linesThatAlwaysFit = 3 // the screen may have no room for more
	for i, tally := range tree.Tallies() {
		if i < linesThatAlwaysFit {
			checkContains(o.t, "the summary", o.text(), "│ "+tally.Rows()+"  ", tally.Text)
		}
		if tally.Count == 0 {
			o.t.Fatalf("got the empty tally %+v:\n%s", tally, o.text())
		}
	}

	if got := changeTotalsInSummary(tree); !reflect.DeepEqual(got, want) {
		o.t.Fatalf("got the totals %+v, want %+v:\n%s", got, want, o.text())
	}
}

// changeTotalsInSummary adds up the lines of the summary.
func changeTotalsInSummary(tree *statetree.Tree) changeTotals {
	sum := changeTotals{transitions: map[valueChange]int{}}
	for _, tally := range tree.Tallies() {
		countsZnodes := tally.First.IsZnode() // First is the first of the rows that it counts
		switch {
		case countsZnodes:
			sum.znodes += tally.Count
		case tally.OfState:
			sum.transitions[valueChange{from: tally.Former, to: tally.Text}] += tally.Count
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

// changeTotalsBetween counts the differences between two snapshots.
func changeTotalsBetween(before, after inspectSnapshot) changeTotals {
	sum := changeTotals{transitions: map[valueChange]int{}}
	sum.newLeaders = len(changedValues(before, after, "partitionLeadershipInfo"))
	for _, field := range []string{"partitionStates", "replicaStates"} {
		for _, transition := range changedValues(before, after, field) {
			sum.transitions[transition]++
		}
	}

	for id, change := range after.changesSince(before) {
		// A group's row lists the partitions or replicas with one state or leader. Those are counted above.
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

// changedValues compares one of the controller's maps from partitions or replicas to their state or leader. It
// returns a valueChange for each key that is in both snapshots, with different values.
func changedValues(before, after inspectSnapshot, field string) []valueChange {
	oldValues := before.members[controllerRow(field)]
	newValues := after.members[controllerRow(field)]

	var changes []valueChange
	for key, newValue := range newValues {
		if oldValue, existed := oldValues[key]; existed && oldValue != newValue {
			changes = append(changes, valueChange{from: oldValue, to: newValue})
		}
	}
	return changes
}

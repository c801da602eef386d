package ui

import (
	"reflect"

	"kstate/internal/statetree"
)

// This oracle of TestInspectMarksWhatEachStepChanged checks the summary above the Inspect view's tree. Each line
// of the summary is a statetree.Tally, which counts the rows that the last step changed in one way:
//
//	Rows()        Label         Former           Text
//	9 replicas                  OnlineReplica →  OfflineReplica
//	3 partitions  leader        1, 2 or 3     →  none
//	orders        added to                       topicsToBeDeleted
//	broker 3      removed from                   liveBrokers
//	3 znodes                                     set below /brokers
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
		countsTransitions := tally.OfState    // Former and Text are states
		switch {
		case countsZnodes:
			sum.znodes += tally.Count
		case countsTransitions:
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
	sum.newLeaders = len(changedValues(before.leaderByPartition(), after.leaderByPartition()))
	for _, transition := range changedValues(before.stateByPartition(), after.stateByPartition()) {
		sum.transitions[transition]++
	}
	for _, transition := range changedValues(before.stateByReplica(), after.stateByReplica()) {
		sum.transitions[transition]++
	}

	for id, change := range after.changesSince(before) {
		// A group is a row such as Controller/partitionStates/OnlinePartition. Its members are counted above.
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

func (s inspectSnapshot) leaderByPartition() map[string]string {
	return s.members[controllerRow("partitionLeadershipInfo")]
}

func (s inspectSnapshot) stateByPartition() map[string]string {
	return s.members[controllerRow("partitionStates")]
}

func (s inspectSnapshot) stateByReplica() map[string]string {
	return s.members[controllerRow("replicaStates")]
}

// changedValues returns a valueChange for each key that is in both maps, with different values.
func changedValues(oldValues, newValues map[string]string) []valueChange {
	var changes []valueChange
	for key, newValue := range newValues {
		if oldValue, existed := oldValues[key]; existed && oldValue != newValue {
			changes = append(changes, valueChange{from: oldValue, to: newValue})
		}
	}
	return changes
}

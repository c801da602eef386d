package ui

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/story"
)

// This file formats changes to znodes as diffs, for the dialogs that show a history record or a controller step.

// maxZnodeChangesShown is how many changes changeLines shows. It only counts the rest.
const maxZnodeChangesShown = 40

// changeLines returns a heading and a diff for each change, with blank lines between the changes.
func changeLines(changes []history.ZnodeChange, payloads *dump.Payloads) (lines []line) {
	for i := range changes {
		if i == maxZnodeChangesShown {
			return append(lines, line{{faint, fmt.Sprintf("and %d more writes", len(changes)-i)}})
		}
		if i > 0 {
			lines = append(lines, nil)
		}

		change := &changes[i]
		lines = append(lines, line{
			{strong, change.Op.Kind.String() + " " + change.Op.Path},
			{faint, "  " + describeZnodeBefore(change)},
		})
		lines = append(lines, znodeDiffLines(change, payloads)...)
	}
	return lines
}

// describeZnodeBefore describes the znode as it was before the change.
func describeZnodeBefore(change *history.ZnodeChange) string {
	switch before := &change.Before; {
	case before.Err != "":
		return "previous content unknown: " + before.Err
	case before.Missing:
		return "did not exist"
	default:
		return "was version " + text.Itoa(before.Stat.Version)
	}
}

// znodeDiffLines returns the data that a change removes from a znode and the data that it adds.
func znodeDiffLines(change *history.ZnodeChange, payloads *dump.Payloads) []line {
	op, before := &change.Op, &change.Before
	hasOldData := before.Err == "" && !before.Missing

	if op.Kind == model.OpDelete {
		if !hasOldData {
			return nil
		}
		return payloads.Signed(op.Path, before.Data, span{removed, "-"})
	}

	if hasOldData {
		if diff := payloads.Changed(op.Path, before.Data, op.Data); diff != nil {
			return diff
		}
	}
	// There is no diff to show, so show all of the new data as added.
	return payloads.Signed(op.Path, op.Data, span{added, "+"})
}

// recordChanges returns the znode changes in the history's record number n. For a ZooKeeper call, these are the updates
// and deletions of the znodes whose old content is known.
func recordChanges(records history.View, n int) (changes []history.ZnodeChange) {
	record := records.Record(n)
	if record.Changed != nil {
		return record.Changed.Changes
	}

	call, isCall := record.Step.(*model.Call)
	knowsOldZnodes := record.Before != nil && record.Before.Znodes != nil
	if !isCall || !knowsOldZnodes {
		return nil
	}
	if record.Result != nil && record.Result.Failure() != "" {
		return nil
	}

	for _, op := range call.Ops {
		if op.Kind != model.OpSet && op.Kind != model.OpDelete {
			continue
		}
		if change := story.ChangeOf(record, op); change.Before.Err == "" {
			changes = append(changes, change)
		}
	}
	return changes
}

// beforeAndAfterLines returns the section of a record's details that shows the znodes it changed, or nil if there are
// none.
func beforeAndAfterLines(records history.View, n int, payloads *dump.Payloads) []line {
	changes := recordChanges(records, n)
	if len(changes) == 0 {
		return nil
	}

	title := line{{heading, "Before and after"}}
	var blank line
	return slices.Concat([]line{title}, changeLines(changes, payloads), []line{blank})
}

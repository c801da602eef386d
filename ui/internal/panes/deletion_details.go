package panes

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file formats what the deletion queue shows besides its rows: the detail lines below a
// deletion's row, and the text in the queue's title bar.

// deletionDetailIndent aligns a detail line with the topic's name in the row above.
const deletionDetailIndent = "   "

// DeletionLines returns the detail lines for a deletion, most useful first.
func DeletionLines(f *frame.Frame, d *story.Deletion) []line {
	lines := []line{deletionStagesLine(f, d)}
	if fix := deletionFixLine(f, d.Topic); fix != nil && d.BlockedBy != nil {
		lines = append(lines, append(line{{plain, deletionDetailIndent}}, fix...))
	}
	return lines
}

// deletionStagesLine returns the row of a deletion's stages, or a sentence if the deletion is
// outside their usual sequence.
func deletionStagesLine(f *frame.Frame, d *story.Deletion) line {
	stage := d.Stage
	indent := span{plain, deletionDetailIndent}
	switch stage {
	case story.StageUnknown:
		return line{indent, {faint, "Progress unknown: kstate missed some steps, and ZooKeeper doesn't show them"}}
	case story.Inherited:
		return line{indent, {warn, "Logs may already be gone. A new controller can't tell, so it starts over."}}
	case story.LeftBehind:
		return line{indent, {warn, "The topic's znodes are gone, but the brokers may still have its logs."}}
	}

	current := int(stage)
	if stage == story.Requested {
		current = -1 // the first stage hasn't begun
	}
	var stages []line
	for i, label := range deletionStageLabels[:story.Deleted] {
		stages = append(stages, stageLine(label, i, current))
	}

	// A controller that has a step to take may still be deleting the replicas on other brokers.
	isStalled := stage == story.DeletesReplicas && d.BlockedBy != nil && f.PendingStep == nil
	if deleted, total := d.Progress(); isStalled && d.Census.Known && !d.Uncounted {
		left := words.MarkInferred(text.Plural(total-deleted, "replica"), d.Inferred)
		stages[current] = activeStage(left + " waiting")
	}
	return joinStages(stages...)
}

// DeletionSetsLine names the controller's deletion sets that contain d's topic, such as topicsToBeDeleted.
func DeletionSetsLine(d *story.Deletion) line {
	names := text.FirstOf(d.Sets, len(d.Sets), ", ")
	return line{{plain, deletionDetailIndent}, {faint, words.MarkInferred("in "+names, d.Inferred)}}
}

// WithIneligibleCount appends the number of topics that are ineligible for deletion to the deletion
// queue's title text. If no topics are ineligible, it returns the text unchanged.
func WithIneligibleCount(title string, f *frame.Frame, deletions []story.Deletion) string {
	ineligible := 0
	for i := range deletions {
		if slices.Contains(deletions[i].Sets, model.IneligibleForDeletion) {
			ineligible++
		}
	}
	if ineligible == 0 {
		return title
	}

	howMany := "all"
	if ineligible < len(deletions) {
		howMany = text.Itoa(ineligible)
	} else if ineligible == 2 {
		howMany = "both"
	}
	inferred := f.Mode.Observes() // kstate can't see the sets of a controller that it only observes
	return title + ", " + words.MarkInferred(howMany+" in topicsIneligibleForDeletion", inferred)
}

// DeletionSetsTitle returns the title text for a deletion queue whose only entry is d. The text names each
// of the controller's deletion sets that contains d's topic, such as topicsToBeDeleted. To fit w
// columns, DeletionSetsTitle omits sets from the front, since those are the least informative. If there are
// no sets or none fits, it returns the fallback text.
func DeletionSetsTitle(fallback string, d *story.Deletion, w int) string {
	prefix := "in "
	for first := range d.Sets {
		names := text.FirstOf(d.Sets[first:], len(d.Sets), ", ")
		title := words.MarkInferred(prefix+names, d.Inferred)
		if canvas.Width(title) <= w {
			return title
		}
		prefix = canvas.Ellipsis + ", "
	}
	return fallback
}

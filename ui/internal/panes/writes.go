package panes

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// DrawWrites draws the pane that lists a debugger step's znode writes, showing which fields change.
// The operator can press enter to see the full data in the details dialog.
//
//	set /brokers/topics/orders/partitions/0/state
//	  isr [1,2] → [2]  leader 1 → 2
func DrawWrites(a area, f *frame.Frame, step *narration.ShownStep) {
	// tense.Choose picks the first wording for a step that was taken, and the second for the next step.
	tense := step.Source.Tense
	title := tense.Choose("Wrote", "Writes")
	if step.Writes == nil {
		a.Title(title, false, "").Put(canvas.Margin, 0, faint, noWritesText(step))
		return
	}

	if onlyDeletesMissingZnodes(step.Writes) {
		title = tense.Choose("Tried to write", title)
	}
	info := step.WriteCountText()
	if slices.ContainsFunc(step.Writes, func(write story.Write) bool { return write.Inferred }) {
		info = tense.Choose(words.MarkInferred(info, true), info+", expected")
	}
	a = a.Title(title, false, info)

	// Comparing the znodes' JSON is too slow for every frame, so the step caches the rows.
	size := [2]int{a.W, a.H}
	if step.WriteRows == nil || step.WritePaneSize != size {
		step.WritePaneSize = size
		step.WriteRows = fitWrites(f.Cluster(), &step.StepIO, a.W, a.H)
	}
	a.PutLines(step.WriteRows)
}

// noWritesText returns the pane's text for a step without writes to list, or "" if there is no step.
func noWritesText(step *narration.ShownStep) string {
	switch {
	case step.WhyIncomplete != "":
		return "unknown"
	case step.ISRReportWrites:
		return "only for " + text.Plural(step.ISRReports, "ISR report")
	case step.Total > 0:
		return "nothing"
	}
	return ""
}

// onlyDeletesMissingZnodes reports whether each write deletes a znode that doesn't exist. Kafka
// deletes some znodes without checking for them, so such a write doesn't count as rejected.
func onlyDeletesMissingZnodes(writes []story.Write) bool {
	for _, write := range writes {
		if write.Failure != model.CodeNoNode || write.IsRejected() {
			return false
		}
	}
	return true
}

// fitWrites formats the writes in the most detailed form that fits in h rows.
func fitWrites(v *model.View, stepIO *story.StepIO, w, h int) []line {
	for _, foldTopics := range []bool{false, true} {
		if rows, complete := WriteLines(v, stepIO, foldTopics, w, h); complete {
			return rows
		}
	}

	// Even the folded list is too long. Use the last row to say where the rest is.
	rows, _ := WriteLines(v, stepIO, true, w, h-1)
	return append(rows, line{{faint, " " + canvas.Ellipsis + " enter shows more"}})
}

// WriteLines formats as many of a step's writes as fit in h rows and reports whether the list is
// complete. If foldTopics is true, it omits the znodes under a deleted topic.
func WriteLines(v *model.View, stepIO *story.StepIO, foldTopics bool, w, h int) (rows []line, complete bool) {
	folds := foldTopics && slices.ContainsFunc(stepIO.Writes, deletesTopicZnode)
	topicOf := func(write story.Write) string { return znode.ParsePath(write.Op.Path).Topic }
	names := words.AmongRows(v, stepIO.Writes, topicOf)

	for _, write := range stepIO.Writes {
		if folds && write.Op.Kind == model.OpDelete && story.IsBelowTopic(write.Op.Path) {
			continue
		}

		block := describeWrite(&write, names, w)
		if folds && deletesTopicZnode(write) {
			block = append(block, line{{faint, "   with its partitions and states"}})
		}

		if len(rows)+len(block) > h {
			// Show a part of a write only if the list would otherwise be empty.
			if rows == nil {
				rows = canvas.CutLines(block, h)
			}
			return rows, false
		}
		rows = append(rows, block...)
	}

	// A large step keeps only its first writes. In a folded list, the others are taken to be among
	// the omitted znodes.
	return rows, stepIO.Unlisted == 0 || folds
}

func deletesTopicZnode(write story.Write) bool {
	return write.Op.Kind == model.OpDelete && znode.ParsePath(write.Op.Path).Kind == znode.TopicKind
}

var opStyles = map[model.OpKind]style{
	model.OpCreate: added,
	model.OpSet:    warn,
	model.OpDelete: removed,
}

// describeWrite returns a row with the operation and its path, followed by rows with the error or
// the changed fields.
func describeWrite(write *story.Write, names words.Names, w int) []line {
	op := &write.Op
	verb := " " + op.Kind.String() + " "
	rows := []line{{{opStyles[op.Kind], verb}, {plain, names.Path(op.Path, w-len(verb))}}}

	switch {
	case write.IsRejected():
		return append(rows, line{{bad, "   " + write.FailureText()}})
	case write.Failure != model.CodeOK:
		return append(rows, line{{faint, "   " + write.FailureText()}})
	case op.Kind == model.OpDelete || len(op.Data) == 0:
		return rows
	case len(op.Data)+len(write.Before.Data) > dump.HighlightLimit:
		return append(rows, line{{faint, "   " + text.Itoa(len(op.Data)) + " bytes"}})
	}

	if write.Before.Err != "" {
		rows = append(rows, line{{faint, "   from unknown content to"}})
	}

	// Configs can contain passwords, so compare the data with its secrets masked.
	path := dump.KafkaPath(op.Path)
	before := command.MaskedData(path, write.Before.Data)
	after := command.MaskedData(path, op.Data)
	return append(rows, packIntoRows(fieldChanges(before, after), w)...)
}

package ui

import (
	"reflect"
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
)

// continueKey confirms a continueQuestion. It is not printable, so no word typed into the wrong view
// contains it.
const continueKey = "ctrl+y"

// A continueQuestion is the dialog that asks for confirmation before letting the controller run
// freely. It appears only while the operator is stepping through a topic deletion on a real cluster.
type continueQuestion struct {
	seen  *model.Frame // the snapshot of the cluster that the lines describe
	lines []line
	guard confirmGuard
}

// askToContinue opens a continueQuestion, if the controller is paused.
func (d *dashboard) askToContinue() {
	if d.frame.Run != model.Paused {
		d.notify(model.Warn, "the last step has not finished")
		return
	}
	d.applyOutcome(outcome{open: &continueQuestion{seen: d.frame}})
}

// follow keeps the question true for the current frame. It closes the question if the controller is
// no longer paused at the same step of the same deletions.
func (q *continueQuestion) follow(d *dashboard) {
	f := d.frame
	isSameStep := f.Run == model.Paused && f.Position == q.seen.Position && !story.MustDrop(f)
	if !isSameStep || !slices.Equal(f.SteppedTopics(), q.seen.SteppedTopics()) {
		d.closeOutdatedQuestion(outcome{close: 1})
		return
	}

	// A change of the controller's speed or breakpoints can change the text. Start again with a new
	// guard then, because the operator has yet to read it.
	if lines := continueLines(f); !reflect.DeepEqual(lines, q.lines) {
		*q = continueQuestion{seen: f, lines: lines}
	}
}

// continueLines returns the text of the question. It says what continuing erases, where the
// controller pauses next, and how to keep the topics.
func continueLines(f *model.Frame) []line {
	const maxNamedTopics = 3
	topics := model.FirstOf(f.SteppedTopics(), maxNamedTopics, ", ")
	irreversible := span{alarm, narration.NoWayBackBadge}

	var loss line
	var nextPause string
	switch {
	case !f.StopsToErase(): // the deletion would run to its end
		loss = line{
			irreversible,
			{bad, " ctrl+y will delete " + topics + ": all records and committed offsets will be lost."},
		}
		nextPause = "The controller won't pause again. " +
			"If the deletion is blocked, it will finish later without asking you again."

	case f.ErasesLogs: // the next step is part of deleting the logs
		loss = line{irreversible, {bad, " ctrl+y will delete the logs for " + topics + ": all records will be lost."}}
		nextPause = "The deletion will then finish without asking you again, unless a breakpoint stops it."

	case f.Erases: // the next step is part of deleting the offsets
		erases := "ctrl+y will erase the consumers' committed offsets for " + topics + ". "
		loss = line{{bad, erases + narration.TransactionRisk}}
		nextPause = "The controller will pause again before deleting the logs, or at a breakpoint."

	default:
		loss = line{{strong, "ctrl+y will continue the deletion of " + topics + " but won't erase anything yet."}}
		nextPause = "The controller will pause again before erasing offsets or logs, or at a breakpoint."
	}

	lines := []line{loss, {{plain, nextPause}}}
	if holdsAnotherRequest(f) {
		lines = append(lines, line{{warn, "It will also carry out " + f.Request.What + "."}})
	}
	return append(lines, line{{keyName, "Q"}, {plain, " abandons the deletion and keeps the topic's records."}})
}

func (q *continueQuestion) title() string { return "Confirm" }

func (q *continueQuestion) size(d *dashboard) (w, h int) {
	textWidth := min(planRowWidth, d.w-frameWidth)
	return planRowWidth, len(q.wrappedLines(textWidth))
}

func (q *continueQuestion) wrappedLines(width int) []line {
	var rows []line
	for _, l := range q.lines {
		rows = append(rows, canvas.Wrap(l, width, 0)...)
	}
	return rows
}

func (q *continueQuestion) draw(a area, _ *dashboard) {
	q.guard.markDrawn()
	a.PutLines(q.wrappedLines(a.W))
}

func (q *continueQuestion) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch k.String() {
	case continueKey:
		if q.guard.acceptsAfter(minReadingTime) {
			return outcome{close: 1, command: model.Continue{Seen: q.seen}}
		}
		d.notify(model.Warn, "key ignored: too soon; read the prompt, then press ctrl+y again")
	case "y":
		d.notify(model.Warn, "key ignored: press ctrl+y to confirm")
	case "Q":
		return outcome{close: 1, then: (*dashboard).abandon}
	case "esc", "n", "q":
		return outcome{close: 1}
	}
	return outcome{}
}

func (q *continueQuestion) keys(*dashboard) []key.Help {
	verb := "continue"
	runsToEnd := !q.seen.StopsToErase() || q.seen.ErasesLogs
	if runsToEnd {
		verb = "delete topic"
	}
	return []key.Help{{Key: continueKey, Desc: verb}, {Key: "Q", Desc: "abandon"}, cancelKey}
}

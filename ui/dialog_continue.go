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

// continueKey answers a continueQuestion. It is not printable, so no word typed into the wrong view contains it.
const continueKey = "ctrl+y"

// A continueQuestion is the dialog that asks for confirmation before letting the controller run
// freely. It appears only while the operator is stepping through a topic deletion.
type continueQuestion struct {
	seen  *model.Frame // the frame that the lines describe
	lines []line
	guard confirmGuard
}

func (d *dashboard) askToContinue() {
	if d.frame.Run != model.Paused {
		d.notify(model.Warn, "the last step has not finished")
		return
	}
	d.applyOutcome(outcome{open: &continueQuestion{seen: d.frame}})
}

func (q *continueQuestion) follow(d *dashboard) {
	f := d.frame
	isSameStop := f.Run == model.Paused && f.Position == q.seen.Position && !story.MustDrop(f)
	if !isSameStop || !slices.Equal(f.SteppedTopics(), q.seen.SteppedTopics()) {
		d.closeOvertaken(outcome{close: 1})
		return
	}
	// A change of the pace or of the breakpoints makes it another question, which has yet to be read.
	if lines := continueLines(f); !reflect.DeepEqual(lines, q.lines) {
		*q = continueQuestion{seen: f, lines: lines}
	}
}

// continueLines say what continuing erases, where the controller stops next, and how to keep the topics.
func continueLines(f *model.Frame) []line {
	const topicsNamed = 3
	topics := model.FirstOf(f.SteppedTopics(), topicsNamed, ", ")
	noWayBack := span{alarm, narration.NoReturn}
	var loss line
	var stop string
	switch {
	case !f.StopsToErase():
		loss = line{noWayBack, {bad, " ctrl+y will delete " + topics + ": all records and committed offsets will be lost."}}
		stop = "The controller won't pause again. If the deletion is blocked, it will finish later without asking you again."
	case f.ErasesLogs:
		loss = line{noWayBack, {bad, " ctrl+y will delete the logs for " + topics + ": all records will be lost."}}
		stop = "The deletion will then finish without asking you again, unless a breakpoint stops it."
	case f.Erases:
		loss = line{{bad, "ctrl+y will erase the consumers' committed offsets for " + topics + ". " + narration.TransactionRisk}}
		stop = "The controller will pause again before deleting the logs, or at a breakpoint."
	default:
		loss = line{{strong, "ctrl+y will continue the deletion of " + topics + " but won't erase anything yet."}}
		stop = "The controller will pause again before erasing offsets or logs, or at a breakpoint."
	}
	lines := []line{loss, {{plain, stop}}}
	if holdsAnotherRequest(f) {
		lines = append(lines, line{{warn, "It will also carry out " + f.Request.What + "."}})
	}
	return append(lines, line{{keyName, "Q"}, {plain, " abandons the deletion and keeps the topic's records."}})
}

func (q *continueQuestion) title() string { return "Confirm" }

func (q *continueQuestion) size(d *dashboard) (w, h int) {
	return planRowWidth, len(q.broken(min(planRowWidth, d.w-frameWidth)))
}

func (q *continueQuestion) broken(w int) (rows []line) {
	for _, l := range q.lines {
		rows = append(rows, canvas.Wrap(l, w, 0)...)
	}
	return rows
}

func (q *continueQuestion) draw(a area, _ *dashboard) {
	q.guard.markDrawn()
	a.PutLines(q.broken(a.W))
}

func (q *continueQuestion) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch k.String() {
	case continueKey:
		if q.guard.acceptsAfter(deliberateGap) {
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
	yes := "continue"
	if !q.seen.StopsToErase() || q.seen.ErasesLogs {
		yes = "delete topic"
	}
	return []key.Help{{Key: continueKey, Desc: yes}, {Key: "Q", Desc: "abandon"}, cancelKey}
}

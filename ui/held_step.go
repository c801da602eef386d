package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file has what the screen says and offers when the operator does not want the step at which the controller is
// paused, or when it has become outdated.

var abandonKey = binding{Binding: bind("abandon", "Q"), footer: always, disabled: cannotAbandon,
	does: "abandon the election, deletion or reassignment being stepped; kstate remains the controller",
	run:  (*dashboard).abandon}

// abandon leaves somebody else's request alone if the operator has a stepped deletion, which every drop withdraws.
func (d *dashboard) abandon() {
	f := d.frame
	withRequest := f.Stepped == nil || (holdsAnotherRequest(f) && f.Request.Own)
	d.askToDrop(model.DropStep{Abandon: withRequest, Prevent: withRequest})
}

// holdsAnotherRequest reports whether a request other than the stepped deletions can be abandoned.
func holdsAnotherRequest(f *model.Frame) bool {
	return f.Request != nil && f.Request != f.Stepped && f.Request.TooLate == ""
}

func cannotAbandon(d *dashboard) string {
	switch f := d.frame; {
	case f.Past != nil:
		return inPast(d)
	case f.Mode.Beside() || f.Mode.Replays():
		return "only kstate's own controller can abandon a step"
	case f.Run != model.Paused:
		return "the controller is not paused"
	case f.Stepped != nil:
	case f.Request == nil && d.election() != nil && d.election().Elected() > d.election().Unwritten:
		return "too late to abandon the election: the new leaders are already in ZooKeeper"
	case f.Request == nil:
		return "no election, deletion or reassignment is being stepped"
	case f.Request.TooLate != "":
		return "too late to abandon " + f.Request.What + ": " + f.Request.TooLate
	}
	return ""
}

// planOfDrop is what the term after a dropped step would do, or nil if that is still being tested.
func planOfDrop(f *model.Frame, c model.DropStep) *model.Plan {
	if f.Drop == nil || f.Drop.Command != c {
		return nil
	}
	return f.Drop.Plan
}

// dropOutdated takes the place of a key that would let the controller run. It asks unless the screen has shown all
// that the new term does, and that neither loses data nor abandons a deletion.
func (d *dashboard) dropOutdated() {
	c := model.DropStep{Position: d.frame.Position}
	if p := planOfDrop(d.frame, c); p != nil && p.Risk == model.NoDataLoss && d.frame.Stepped == nil {
		d.sendCommand(c)
		return
	}
	d.askToDrop(c)
}

func (d *dashboard) askToDrop(c model.DropStep) { d.applyOutcome(outcome{open: newDropConsent(d, c)}) }

// heldStepRows is the most heldStepLines.
const heldStepRows = 5

// heldStepLines say that the held step is outdated, and what it would now cost. Or they say why a step was dropped,
// until a key is pressed, or that nothing is left to step.
func (d *dashboard) heldStepLines(w int) []line {
	var rows []line
	switch f := d.frame; {
	case f.Stepped != nil && !f.Connection.Connected:
		rows = canvas.Wrap(line{{bad, " " + unreachableWarning(f.Stepped)}}, w, keyGap)
	case f.Outdated != nil:
		o := f.Outdated
		rows = canvas.Wrap(line{{alarm, " OUTDATED "}, {bad, " " + o.Change + ": the step would now " + o.Cost + "."}}, w, keyGap)
		if story.MustDrop(f) {
			rows = append(rows, canvas.Wrap(newTermLine(f), w, keyGap)...)
		}
	case f.Dropped != nil && f.Dropped != d.seenDrop:
		rows = d.dropLines(w)
	case f.ContinuedBecause == model.RequestEnded && d.pauseReminder.isDue(f):
		text := line{{strong, " The controller is running again,"}, {plain, " because " + model.RequestEnded + "."}}
		rows = canvas.Wrap(text, w, keyGap)
	case d.isPausedAfterRequest():
		text := " Your request has ended."
		if f.Outcome.State == "done" {
			text = " Your request is complete."
		}
		rows = canvas.Wrap(line{{strong, text + " Press"}, {keyName, " space"}, {warn, " to resume the controller."}}, w, keyGap)
	}
	if len(rows) > heldStepRows {
		rows = append(rows[:heldStepRows-1], line{{faint, "  " + canvas.Ellipsis + " enlarge the terminal to see the rest"}})
	}
	return rows
}

// dropLines returns the outcome of the last drop, wrapped to w columns.
func (d *dashboard) dropLines(w int) []line {
	drop := d.frame.Dropped
	st := map[model.Level]style{model.Info: good, model.Warn: warn, model.Error: bad}[drop.Level]
	return canvas.Wrap(line{{faint, " " + d.clock(drop.At) + " "}, {st, words.Sentence(drop.Text)}}, w, keyGap)
}

// stepShowsNotice reports whether the current notice is the outcome of a drop, and the Step view already shows all of
// it among the heldStepLines.
func (d *dashboard) stepShowsNotice() bool {
	f := d.frame
	if f.Dropped == nil || f.Dropped == d.seenDrop || f.Dropped.Text != d.notices.current().text {
		return false
	}

	showsHeldStepLines := d.showsSteps() && !d.zoomed && f.Progress == nil
	warningComesFirst := f.Outdated != nil || !f.Connection.Connected
	return showsHeldStepLines && !warningComesFirst && len(d.dropLines(d.w)) <= heldStepRows
}

// isPausedAfterRequest reports whether a real cluster's controller is still paused for a request that has ended.
func (d *dashboard) isPausedAfterRequest() bool {
	f := d.frame
	isPaused := d.pausedForStep && f.Mode == model.ControlMode && f.Run == model.Paused && f.Past == nil
	hasWork := f.At != nil || f.Stepped != nil
	return isPaused && !hasWork && f.Outcome != nil && f.Outcome.Done
}

// unreachableWarning says what becomes of the stepped deletions if kstate cannot reach ZooKeeper.
func unreachableWarning(stepped *model.HeldRequest) string {
	var markers []string
	for _, topic := range stepped.Withdrawal.Deletions {
		markers = append(markers, model.DeleteTopicPath(topic))
	}
	return "Without ZooKeeper, kstate cannot abandon " + stepped.What + ", and the next controller will complete it. To " +
		"keep the records, delete " + strings.Join(markers, ", ") + " from another machine before kstate's session expires."
}

// dropReadingMillis is how long keys leave the outcome of a drop on the screen if the operator has not asked for it. They
// may have been meant for the pause.
const dropReadingMillis = 5000

// noteDropSeen is called for each key. A dialog may have covered the outcome.
func (d *dashboard) noteDropSeen() {
	f := d.frame.Present()
	isSurprise := f.Dropped != nil && f.ContinuedAt > 0 && f.Now-f.Dropped.At < dropReadingMillis
	if d.dialogs.len() == 0 && !isSurprise {
		d.seenDrop = f.Dropped
	}
}

// effectsNamed is how many effects of a new term are named. More are counted.
const effectsNamed = 2

// newTermLine names the effects of the term that follows the drop of an outdated step.
func newTermLine(f *model.Frame) line {
	l := line{{keyName, " space"}, {plain, " drops it and starts a new controller epoch. "}}
	p := planOfDrop(f, model.DropStep{Position: f.Position})
	switch {
	case f.Stepped != nil:
		return append(l, span{plain, "This will abandon " + f.Stepped.What + ". kstate will ask first."})
	case p == nil:
		return append(l, span{faint, "Testing that on a copy …"})
	case p.Risk != model.NoDataLoss:
		return append(l, span{bad, p.RiskText()}, span{plain, " kstate will ask first."})
	}
	effects := p.Outcome
	sumsUp := func(text string) bool { return strings.HasPrefix(text, model.ExpectOnline) } // the lines after it
	if len(p.Expect) > 0 && len(p.Expect) <= effectsNamed {
		effects = "Then " + strings.Join(slices.DeleteFunc(slices.Clone(p.Expect), sumsUp), "; ") + "."
	}
	l = append(l, span{plain, strings.ReplaceAll(effects, " -> ", " → ")})
	for _, text := range p.Warnings {
		l = append(l, span{warn, " " + words.Sentence(text)})
	}
	return l
}

// countdownNameWidth leaves room for the title of a dialog, beside which the countdown stands.
const countdownNameWidth = 26

// countdownText says when a pause ends by itself, and what happens then.
func countdownText(f *model.Frame) string {
	seconds := itoa(max(0, f.ContinuesAt-f.Now+999)/1000) + " s"
	switch r := f.Request; {
	case f.Stepped != nil && !f.Connection.Connected:
		return "will try to abandon your deletion in " + seconds
	case f.Stepped != nil && r != nil && r != f.Stepped: // the screen shows another request, perhaps a deletion too
		return "in " + seconds + ", abandoning only " + f.Stepped.What
	case f.Stepped != nil:
		return "abandoning your deletion in " + seconds
	case f.DropsStep:
		return "dropping the step in " + seconds
	case r != nil && r.LosesRecords:
		return "resuming in " + seconds + "; records can be lost"
	case r != nil && len(r.Withdrawal.Deletions) > 0:
		topics := canvas.Clean(model.FirstOf(r.Withdrawal.Deletions, 1, ", "))
		return "resuming in " + seconds + "; will delete " + canvas.ShortMiddle(topics, countdownNameWidth)
	}
	return "resuming in " + seconds
}

// quitConsequence says what becomes of the controller's work if kstate resigns; empty if it has none.
func quitConsequence(f *model.Frame) string {
	dropped := "The pending step will be discarded, with nothing written or sent."
	if f.Gone != nil {
		dropped += " kstate will take " + words.BrokersText(f.Gone) + " out of the ISRs, as after any failure."
	}
	if own := f.Stepped; own != nil {
		dropped = strings.TrimSpace("First it will abandon "+own.What+". "+own.Returns+" "+own.Lost) + " " + dropped
	}
	switch r := f.Request; {
	case f.Stepped != nil && !f.Connection.Connected:
		return unreachableWarning(f.Stepped)
	case f.Stepped != nil && !holdsAnotherRequest(f):
		return dropped
	case f.At == nil && f.Stepped == nil:
		return ""
	case f.Run != model.Paused && f.Pace == 0:
		return "Quitting cancels nothing. The next controller will carry out any request left in ZooKeeper, such as a deletion."
	case r == nil || r.TooLate != "":
		return dropped + " The next controller will carry out any request left in ZooKeeper, such as a deletion."
	case r.InMemory && r.Repeats == "":
		return dropped + " The request for " + r.What + " will be discarded."
	}
	return dropped + " But the next controller may continue " + f.Request.What + ". To abandon it, press esc, then Q."
}

package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file has the keys and messages for getting rid of the held step, which is the next action of
// kstate's paused controller. The operator may not want that step any more, or it may be outdated,
// meaning that the cluster has changed and the step would now do harm.
//
// To drop the step is to discard it by starting a new controller epoch. To abandon is also to cancel
// the request that the step belongs to (Frame.Request): an election, a deletion or a reassignment.
//
// A stepped deletion (Frame.Stepped) is a topic deletion that the operator has requested during a
// pause and is stepping through. Every drop abandons it, whichever request is being worked on.

var abandonKey = binding{
	Binding:     bind("abandon", "Q"),
	description: "abandon the election, deletion or reassignment being stepped; kstate remains the controller",
	footer:      footerAlways,
	disabled:    cannotAbandon,
	run:         (*dashboard).abandon,
}

// abandon asks the operator to confirm abandoning the current request. If there is a stepped deletion,
// the drop alone cancels that, and a request that somebody else made is left in place.
func (d *dashboard) abandon() {
	f := d.frame
	cancelsRequest := f.Stepped == nil || (holdsAnotherRequest(f) && f.Request.Own)
	d.askToDrop(model.DropStep{Abandon: cancelsRequest, Prevent: cancelsRequest})
}

// holdsAnotherRequest reports whether a request other than the stepped deletions can be abandoned.
func holdsAnotherRequest(f *model.Frame) bool {
	return f.Request != nil && f.Request != f.Stepped && f.Request.TooLate == ""
}

// cannotAbandon returns the reason why abandonKey is disabled, or "" if it works.
func cannotAbandon(d *dashboard) string {
	f := d.frame
	switch {
	case f.Past != nil:
		return needsPresent(d)
	case f.Mode.Beside() || f.Mode.Replays():
		return "only kstate's own controller can abandon a step"
	case f.Run != model.Paused:
		return "the controller is not paused"
	case f.Stepped != nil:
		return "" // the drop itself abandons a stepped deletion
	case f.Request == nil:
		if e := d.election(); e != nil && e.Elected() > e.Unwritten {
			return "too late to abandon the election: the new leaders are already in ZooKeeper"
		}
		return "no election, deletion or reassignment is being stepped"
	case f.Request.TooLate != "":
		return "too late to abandon " + f.Request.What + ": " + f.Request.TooLate
	}
	return ""
}

// planOfDrop returns what the new controller epoch would do after the given drop. It returns nil while
// that is still being simulated.
func planOfDrop(f *model.Frame, drop model.DropStep) *model.Plan {
	if f.Drop == nil || f.Drop.Command != drop {
		return nil
	}
	return f.Drop.Plan
}

// dropOutdated drops an outdated step, in response to a key that would otherwise execute it. It asks
// first, unless the screen has already shown the drop's effects and they neither lose data nor
// abandon a deletion.
func (d *dashboard) dropOutdated() {
	drop := model.DropStep{Position: d.frame.Position}
	plan := planOfDrop(d.frame, drop)

	isKnownHarmless := plan != nil && plan.Risk == model.NoDataLoss && d.frame.Stepped == nil
	if isKnownHarmless {
		d.sendCommand(drop)
	} else {
		d.askToDrop(drop)
	}
}

// askToDrop opens the dialog that confirms a drop.
func (d *dashboard) askToDrop(drop model.DropStep) {
	d.applyOutcome(outcome{open: newDropDialog(d, drop)})
}

const maxHeldStepLines = 5

// heldStepLines returns the most urgent message about the held step, wrapped to width columns, or nil
// if there is none.
func (d *dashboard) heldStepLines(width int) []line {
	f := d.frame

	var lines []line
	switch {
	case f.Stepped != nil && !f.Connection.Connected:
		lines = canvas.Wrap(line{{bad, " " + cannotAbandonOfflineText(f.Stepped)}}, width, keyGap)

	case f.Outdated != nil:
		harm := " " + f.Outdated.Change + ": the step would now " + f.Outdated.Cost + "."
		lines = canvas.Wrap(line{{alarm, " OUTDATED "}, {bad, harm}}, width, keyGap)
		if story.MustDrop(f) {
			lines = append(lines, canvas.Wrap(dropEffectsLine(f), width, keyGap)...)
		}

	case d.hasUnreadDrop():
		lines = d.dropOutcomeLines(width)

	case f.ContinuedBecause == model.RequestEnded && d.pauseReminder.isDue(f):
		message := line{{strong, " The controller is running again,"}, {plain, " because " + model.RequestEnded + "."}}
		lines = canvas.Wrap(message, width, keyGap)

	case d.isPausedAfterRequest():
		result := " Your request has ended."
		if f.Outcome.State == "done" {
			result = " Your request is complete."
		}
		message := line{{strong, result + " Press"}, {keyName, " space"}, {warn, " to resume the controller."}}
		lines = canvas.Wrap(message, width, keyGap)
	}

	if len(lines) > maxHeldStepLines {
		more := line{{faint, "  " + canvas.Ellipsis + " enlarge the terminal to see the rest"}}
		lines = append(lines[:maxHeldStepLines-1], more)
	}
	return lines
}

// hasUnreadDrop reports whether a step has been dropped, and no key has dismissed the outcome yet.
func (d *dashboard) hasUnreadDrop() bool {
	return d.frame.Dropped != nil && d.frame.Dropped != d.seenDrop
}

// dropOutcomeLines returns the outcome of the last drop, wrapped to width columns.
func (d *dashboard) dropOutcomeLines(width int) []line {
	drop := d.frame.Dropped
	levelStyles := map[model.Level]style{model.Info: good, model.Warn: warn, model.Error: bad}
	message := line{{faint, " " + d.formatTime(drop.At) + " "}, {levelStyles[drop.Level], words.Sentence(drop.Text)}}
	return canvas.Wrap(message, width, keyGap)
}

// stepViewShowsNotice reports whether the current notice is the outcome of a drop, and the Step view
// already shows all of it in its heldStepLines.
func (d *dashboard) stepViewShowsNotice() bool {
	f := d.frame
	if !d.hasUnreadDrop() || f.Dropped.Text != d.notices.current().text {
		return false
	}

	showsHeldStepLines := d.showsSteps() && !d.zoomed && f.Progress == nil
	warningComesFirst := f.Outdated != nil || !f.Connection.Connected
	return showsHeldStepLines && !warningComesFirst && len(d.dropOutcomeLines(d.w)) <= maxHeldStepLines
}

// isPausedAfterRequest reports whether a real cluster's controller is still paused for a request that has ended.
func (d *dashboard) isPausedAfterRequest() bool {
	f := d.frame
	isPaused := d.pausedForStep && f.Mode == model.ControlMode && f.Run == model.Paused && f.Past == nil
	hasWork := f.At != nil || f.Stepped != nil
	return isPaused && !hasWork && f.Outcome != nil && f.Outcome.Done
}

// cannotAbandonOfflineText warns that the stepped deletions can't be cancelled while ZooKeeper is
// unreachable, and says how to cancel them by hand.
func cannotAbandonOfflineText(stepped *model.HeldRequest) string {
	var znodes []string
	for _, topic := range stepped.Withdrawal.Deletions {
		znodes = append(znodes, model.DeleteTopicPath(topic))
	}
	return "Without ZooKeeper, kstate cannot abandon " + stepped.What +
		", and the next controller will complete it. To keep the records, delete " + strings.Join(znodes, ", ") +
		" from another machine before kstate's session expires."
}

// dropReadingMillis is how long keys can't dismiss the outcome of a drop that the operator didn't ask
// for. A key that comes sooner may have been meant for the pause that has just ended.
const dropReadingMillis = 5000

// markDropSeen is called for each keypress. It dismisses the outcome of the last drop if the operator
// has had a chance to read it.
func (d *dashboard) markDropSeen() {
	f := d.frame.Present()
	mayBeCovered := d.dialogs.len() > 0
	resumedByItself := f.ContinuedAt > 0
	isTooSoon := f.Dropped != nil && resumedByItself && f.Now-f.Dropped.At < dropReadingMillis
	if !mayBeCovered && !isTooSoon {
		d.seenDrop = f.Dropped
	}
}

// maxListedDropEffects is the most effects that dropEffectsLine lists. It summarizes any more.
const maxListedDropEffects = 2

// dropEffectsLine tells the operator that space drops the outdated step, and what will follow.
func dropEffectsLine(f *model.Frame) line {
	message := line{{keyName, " space"}, {plain, " drops it and starts a new controller epoch. "}}
	plan := planOfDrop(f, model.DropStep{Position: f.Position})
	switch {
	case f.Stepped != nil:
		return append(message, span{plain, "This will abandon " + f.Stepped.What + ". kstate will ask first."})
	case plan == nil:
		return append(message, span{faint, "Testing that on a copy …"})
	case plan.Risk != model.NoDataLoss:
		return append(message, span{bad, plan.RiskText()}, span{plain, " kstate will ask first."})
	}

	effects := plan.Outcome
	if len(plan.Expect) > 0 && len(plan.Expect) <= maxListedDropEffects {
		// Leave out the entry that only sums up the entries after it.
		isSummary := func(entry string) bool { return strings.HasPrefix(entry, model.ExpectOnline) }
		details := slices.DeleteFunc(slices.Clone(plan.Expect), isSummary)
		effects = "Then " + strings.Join(details, "; ") + "."
	}
	message = append(message, span{plain, strings.ReplaceAll(effects, " -> ", " → ")})

	for _, warning := range plan.Warnings {
		message = append(message, span{warn, " " + words.Sentence(warning)})
	}
	return message
}

// countdownTopicWidth limits a topic's name in the countdown, which must fit beside a dialog's title.
const countdownTopicWidth = 26

// countdownText says when a pause will time out, and what will happen then.
func countdownText(f *model.Frame) string {
	millisLeft := max(0, f.ContinuesAt-f.Now)
	timeLeft := itoa((millisLeft+millisPerSecond-1)/millisPerSecond) + " s" // rounded up

	request := f.Request
	switch {
	case f.Stepped != nil && !f.Connection.Connected:
		return "will try to abandon your deletion in " + timeLeft
	case f.Stepped != nil && request != nil && request != f.Stepped:
		// The screen shows another request, which may be a deletion too, so say which one is meant.
		return "in " + timeLeft + ", abandoning only " + f.Stepped.What
	case f.Stepped != nil:
		return "abandoning your deletion in " + timeLeft
	case f.DropsStep:
		return "dropping the step in " + timeLeft
	case request != nil && request.LosesRecords:
		return "resuming in " + timeLeft + "; records can be lost"
	case request != nil && len(request.Withdrawal.Deletions) > 0:
		topics := canvas.Clean(model.FirstOf(request.Withdrawal.Deletions, 1, ", "))
		return "resuming in " + timeLeft + "; will delete " + canvas.ShortMiddle(topics, countdownTopicWidth)
	}
	return "resuming in " + timeLeft
}

// quitConsequence says what will become of the controller's work if kstate quits. It returns "" if
// the controller has no work.
func quitConsequence(f *model.Frame) string {
	// Quitting discards the held step and abandons the stepped deletions.
	discarded := "The pending step will be discarded, with nothing written or sent."
	if f.Gone != nil {
		discarded += " kstate will take " + words.BrokersText(f.Gone) + " out of the ISRs, as after any failure."
	}
	if deletion := f.Stepped; deletion != nil {
		abandoned := "First it will abandon " + deletion.What + ". " + deletion.Returns + " " + deletion.Lost
		discarded = strings.TrimSpace(abandoned) + " " + discarded
	}

	// Any other request may outlive kstate's controller.
	request := f.Request
	runsAtFullSpeed := f.Run != model.Paused && f.Pace == 0
	switch {
	case f.Stepped != nil && !f.Connection.Connected:
		return cannotAbandonOfflineText(f.Stepped)
	case f.Stepped != nil && !holdsAnotherRequest(f):
		return discarded
	case f.At == nil && f.Stepped == nil:
		return ""
	case runsAtFullSpeed:
		return "Quitting cancels nothing. The next controller will carry out any request left in ZooKeeper, such as a deletion."
	case request == nil || request.TooLate != "":
		return discarded + " The next controller will carry out any request left in ZooKeeper, such as a deletion."
	case request.InMemory && request.Repeats == "":
		return discarded + " The request for " + request.What + " will be discarded."
	}
	return discarded + " But the next controller may continue " + request.What + ". To abandon it, press esc, then Q."
}

package ui

import (
	"strings"

	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file has the messages about the held step, which is the next action of kstate's paused controller.
// The step is outdated if the cluster has changed and it would now do harm. Space then drops it.
// Pause.Stepped is a topic deletion that the operator is stepping through, and that a drop would abandon.

const maxHeldStepLines = 5

// heldStepLines returns the most urgent message about the held step, wrapped to width columns, or nil
// if there is none.
func (d *dashboard) heldStepLines(width int) []line {
	lines := d.heldStepMessage(width)
	if len(lines) <= maxHeldStepLines {
		return lines
	}
	more := line{{faint, "  " + canvas.Ellipsis + " enlarge the terminal to see the rest"}}
	return append(lines[:maxHeldStepLines-1], more)
}

// heldStepMessage is heldStepLines without the limit on the number of lines.
func (d *dashboard) heldStepMessage(width int) []line {
	f := d.frame
	switch {
	case f.Pause.Outdated != nil:
		return outdatedStepLines(f, width)

	case d.hasUnreadDrop():
		return d.dropOutcomeLines(width)

	case f.Pause.ContinuedBecause == command.RequestEnded && f.Present().Now-f.Pause.ContinuedAt < noticeMillis:
		message := line{
			{strong, " The controller is running again,"},
			{plain, " because " + command.RequestEnded + "."},
		}
		return canvas.Wrap(message, width, keyGap)

	case d.isPausedAfterRequest():
		result := " Your request has ended."
		if f.Outcome.State == "done" {
			result = " Your request is complete."
		}
		message := line{{strong, result + " Press"}, {keyName, " space"}, {warn, " to resume the controller."}}
		return canvas.Wrap(message, width, keyGap)
	}
	return nil
}

// outdatedStepLines says what harm the outdated step would do and, if it must be dropped, what follows from that.
func outdatedStepLines(f *frame.Frame, width int) []line {
	harm := " " + f.Pause.Outdated.Change + ": the step would now " + f.Pause.Outdated.Cost + "."
	lines := canvas.Wrap(line{{alarm, " OUTDATED "}, {bad, harm}}, width, keyGap)
	if story.MustDrop(f) {
		lines = append(lines, canvas.Wrap(dropEffectsLine(f), width, keyGap)...)
	}
	return lines
}

// isPausedAfterRequest reports whether a real cluster's controller is still paused for a request that has ended.
func (d *dashboard) isPausedAfterRequest() bool {
	f := d.frame
	isPaused := d.pausedForStep && f.Mode == frame.ControlMode && f.Run == frame.Paused && f.Past == nil
	hasWork := f.PendingStep != nil || f.Pause.Stepped != nil
	return isPaused && !hasWork && f.Outcome != nil && f.Outcome.Done
}

// maxListedDropEffects is the most effects that dropEffectsLine lists. It summarizes any more.
const maxListedDropEffects = 2

// dropEffectsLine tells the operator that space drops the outdated step, and what will follow.
func dropEffectsLine(f *frame.Frame) line {
	message := line{{keyName, " space"}, {plain, " drops it and starts a new controller epoch. "}}
	plan := planOfDrop(f, command.DropStep{Position: f.Position})
	switch {
	case f.Pause.Stepped != nil:
		return append(message, span{plain, "This will abandon " + f.Pause.Stepped.What + ". kstate will ask first."})
	case plan == nil:
		return append(message, span{faint, "Testing that on a copy …"})
	case plan.Risk != command.NoDataLoss:
		return append(message, span{bad, plan.RiskText()}, span{plain, " kstate will ask first."})
	}

	effects := plan.Outcome
	if len(plan.Expect) > 0 && len(plan.Expect) <= maxListedDropEffects {
		// Leave out the entry that only sums up the entries after it.
		var details []string
		for _, expectation := range plan.Expect {
			if expectation.Kind != command.OnlineExpectation {
				details = append(details, expectation.String())
			}
		}
		effects = "Then " + strings.Join(details, "; ") + "."
	}
	message = append(message, span{plain, strings.ReplaceAll(effects, " -> ", " → ")})

	for _, warning := range plan.Warnings {
		message = append(message, span{warn, " " + words.Sentence(warning.Text)})
	}
	return message
}

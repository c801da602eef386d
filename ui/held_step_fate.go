package ui

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// This file says what will become of the paused controller's work if the pause times out, or if kstate quits.
//
// That work is the held step (Frame.PendingStep) and the request that it belongs to (Pause.Request), such as an
// election. There may also be a stepped deletion (Pause.Stepped): a topic deletion that the operator has
// requested during the pause. kstate abandons that instead of letting it finish unattended.

// countdownTopicWidth limits a topic's name in the countdown, which must fit beside a dialog's title.
const countdownTopicWidth = 26

// countdownText says when a pause will time out, and what will happen then.
func countdownText(f *frame.Frame) string {
	millisLeft := max(0, f.Pause.ContinuesAt-f.Now)
	timeLeft := text.Itoa((millisLeft+millisPerSecond-1)/millisPerSecond) + " s" // rounded up

	request := f.Pause.Request
	stepsDeletion := f.Pause.Stepped != nil
	showsOtherRequest := stepsDeletion && request != nil && request != f.Pause.Stepped
	names := words.Among(f.Cluster(), func() (topics []string) {
		if showsOtherRequest {
			topics = slices.Concat(request.Withdrawal.Deletions, f.Pause.Stepped.Withdrawal.Deletions)
		}
		return topics
	})

	switch {
	case showsOtherRequest && len(request.Withdrawal.Deletions) > 0:
		return "in " + timeLeft + ", deleting " + nameFirstTopic(names, request) +
			" and abandoning " + nameFirstTopic(names, f.Pause.Stepped)
	case showsOtherRequest:
		// The screen shows another request, which may be a deletion too, so say which one is meant.
		return "in " + timeLeft + ", abandoning only " + f.Pause.Stepped.What
	case stepsDeletion:
		return "abandoning your deletion in " + timeLeft
	case f.Pause.DropsStep:
		return "dropping the step in " + timeLeft
	case request != nil && request.LosesRecords:
		return "resuming in " + timeLeft + "; records can be lost"
	case request != nil && len(request.Withdrawal.Deletions) > 0:
		return "resuming in " + timeLeft + "; will delete " + nameFirstTopic(names, request)
	}
	return "resuming in " + timeLeft
}

// nameFirstTopic names the first topic of a deletion and counts the others, briefly enough for the countdown.
func nameFirstTopic(names words.Names, deletion *frame.HeldRequest) string {
	topics := deletion.Withdrawal.Deletions
	others := strings.TrimPrefix(text.FirstOf(topics, 1, ", "), topics[0])
	return names.Topic(canvas.Clean(topics[0]), countdownTopicWidth-len(others)) + others
}

// quitConsequence says what will become of the controller's work if kstate quits. It returns "" if
// the controller has no work.
func quitConsequence(f *frame.Frame) string {
	stepsDeletion := f.Pause.Stepped != nil
	runsAtFullSpeed := f.Run != frame.Paused && f.Pace == 0

	switch {
	case stepsDeletion && (f.Pause.Request == nil || f.Pause.Request == f.Pause.Stepped):
		return droppedWorkText(f)
	case !stepsDeletion && f.PendingStep == nil:
		return ""
	case runsAtFullSpeed:
		return "Quitting cancels nothing. " + leftoverRequestsText
	}
	return droppedWorkText(f) + " " + requestFateText(f.Pause.Request)
}

// droppedWorkText says what quitting gives up: the stepped deletions, if any, and the held step.
func droppedWorkText(f *frame.Frame) string {
	dropped := "The pending step will be discarded, with nothing written or sent."
	if f.Pause.Gone != nil {
		dropped += " kstate will take " + words.BrokersText(f.Pause.Gone) + " out of the ISRs, as after any failure."
	}

	deletion := f.Pause.Stepped
	if deletion == nil {
		return dropped
	}
	abandoned := "First it will abandon " + deletion.What + ". " + deletion.Returns + " " + deletion.Lost
	return strings.TrimSpace(abandoned) + " " + dropped
}

// requestFateText says whether a request, which may be nil, outlives kstate's controller.
func requestFateText(request *frame.HeldRequest) string {
	switch {
	case request == nil:
		return leftoverRequestsText
	case request.TooLate != "":
		return "It is too late to abandon " + request.What + ". " + leftoverRequestsText
	case request.InMemory && request.Repeats == "":
		return "The request for " + request.What + " will be discarded."
	}
	return "But the next controller may continue " + request.What + ". To abandon it, press esc, then Q."
}

const leftoverRequestsText = "The next controller will carry out any request left in ZooKeeper, such as a deletion."

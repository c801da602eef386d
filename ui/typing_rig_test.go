package ui

import (
	"time"

	"kstate/internal/testkit/sample"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
	"kstate/ui/internal/keytest"
)

// A typist presses keys at a person's pace. The cluster is the worst one for a slip: it answers each request for a
// preview or a plan before the next key, and y confirms every plan but a deletion's.
//
// A typist must run in a synctest bubble.
type typist struct {
	*screen
	answered int // how many commands the cluster has seen
}

// typingPace is the time between two characters, for a practised typist.
const typingPace = 120 * time.Millisecond

func newTypist(f *frame.Frame) *typist {
	ty := &typist{screen: newScreen(f, 80, 24)}
	ty.answerRequests()
	return ty
}

// pressAt presses each key after the given pause, and returns ty.
func (ty *typist) pressAt(pause time.Duration, keys ...string) *typist {
	for _, key := range keys {
		time.Sleep(pause)

		// Drawing takes most of a test's time, and only an answer depends on it.
		if ty.dialogs.len() > 0 && (key == keyYes || key == keyStepThrough) {
			ty.draw()
		}
		ty.dashboard.press(keytest.Press(key))
		ty.answerRequests()
	}
	return ty
}

// answerRequests shows the previews and plans that have been requested. One may lead to a request for the next.
func (ty *typist) answerRequests() {
	for ty.answered < len(ty.commands) {
		ty.answered = len(ty.commands)

		request := ty.lastCommand()
		answer := dialogtest.WithPreview(ty.frame, request, ty.lastSent.Request)
		if command.IsPlanned(request) {
			answer = dialogtest.WithPlan(answer, ty.planFor(request), request, ty.lastSent.Request)
		}
		ty.setFrame(answer)
	}
}

func (ty *typist) planFor(c command.Command) *command.Plan {
	number := uint64(len(ty.commands))
	if _, deletes := c.(command.DeleteTopic); deletes {
		return sample.DeletionPlan(number)
	}
	return &command.Plan{Number: number, Risk: command.NoDataLoss}
}

// firstChange returns the first command that may write to the cluster, or pause, slow or run its controller. It
// returns nil if there is none.
func (ty *typist) firstChange() command.Command {
	for _, c := range ty.commands {
		if !changesNothing(c) {
			return c
		}
	}
	return nil
}

func changesNothing(c command.Command) bool {
	switch c.(type) {
	case command.Decline, command.PreviewDrop, command.KeepPaused, command.AskBrokers:
		return true
	}

	onlyRequestsPlan := command.IsPlanned(c)
	return onlyRequestsPlan || isHarmlessForObserver(c)
}

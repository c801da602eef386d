package timeline

import (
	"errors"

	"kstate/internal/debug/analysis"
	"kstate/model"
	"kstate/model/command"
)

// handleCommand carries out the operator's command c or refuses it, unless the caller should forward c
// to the live session. The timeline handles navigation, breakpoints and analysis itself. Commands
// that could change the cluster are forwarded only while the dashboard shows the present.
func (t *timeline) handleCommand(c command.Command, request command.RequestID) (forSession bool, refusal error) {
	switch c := c.(type) {
	// Navigation.
	case command.Travel:
		t.playTimer.stop()
		t.travel(c)
	case command.LookAt:
		t.playTimer.stop()
		t.lookAt(c)
	case command.Continue:
		if t.showsPresent() {
			// The screen may lag behind. A key that was meant to play back the past must not resume
			// the controller.
			if operatorSawPast := c.Seen != nil && c.Seen.Past; operatorSawPast {
				return false, errors.New("the playback has already ended")
			}
			return true, nil
		}
		t.advancePlayback()

	// Settings.
	case command.SetBreakpoint:
		refusal = t.setBreakpoint(c)
	case command.AskBrokers:
		refusal = t.switchBrokerQueries(c.On)

	// Analysis.
	case command.Inspect:
		t.subjects.Inspect = c
		t.reanalyse()
	case command.Explain:
		t.subjects.Explain = c.Subject
		t.reanalyse()
	case command.PreviewElection:
		refusal = t.preview(func(w *analysis.Worker) { w.Preview(c, request) })
	case command.PreviewLeaders:
		refusal = t.preview(func(w *analysis.Worker) { w.PreviewLeaders(c, request) })
	case command.PreviewStep:
		t.presentWorker.PreviewStep(c)
	case command.PreviewDrop:
		t.presentWorker.PreviewDrop(c)

	// Commands for the live session.
	case command.KeepPaused:
		return true, nil
	default:
		if t.showsPresent() {
			return true, nil
		}
		refusal = t.handleInPast(c)
	}
	return false, refusal
}

// handleInPast handles a command for the live session while the dashboard shows the past. The
// commands that pause, step and slow down a controller apply to the playback. Others are rejected.
func (t *timeline) handleInPast(c command.Command) error {
	switch c := c.(type) {
	case command.Pause:
		t.playTimer.stop()
	case command.StepBy:
		// The screen still showed the present when the operator pressed the key.
		t.playTimer.stop()
		t.travel(command.Travel{Grain: c.Grain})
	case command.ChangePace:
		t.pace = t.pace.Changed(c)
		t.notify(model.Info, "replay speed: "+t.pace.String())
	default:
		return t.refuse(model.Warn,
			"nothing was done because you are viewing the history; press L to continue from here on a copy")
	}
	return nil
}

// switchBrokerQueries turns the polling of brokers on or off.
func (t *timeline) switchBrokerQueries(on bool) error {
	if t.Brokers == nil {
		return t.refuse(model.Warn, "brokers can't be queried here")
	}

	if on {
		t.notify(model.Info, "now querying brokers")
	} else {
		t.notify(model.Info, "stopped querying brokers")
	}
	t.Brokers.Switch(on)
	return nil
}

// preview calls start with the analysis worker for the displayed point in time. If no znodes were
// recorded for that time, it refuses instead.
func (t *timeline) preview(start func(*analysis.Worker)) error {
	switch {
	case t.showsPresent():
		start(t.presentWorker)
	case t.past.Past.NoZnodes:
		return t.refuse(model.Warn, "there is no preview: "+analysis.ErrNoZnodes.Error())
	default:
		t.playTimer.stop()
		start(t.pastWorker)
	}
	return nil
}

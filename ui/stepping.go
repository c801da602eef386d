package ui

import (
	"cmp"
	"slices"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/narration"
)

// This file has the keys that step kstate's own Kafka controller, as a debugger steps a program. A step forward in
// the present lets the paused controller do more work. A step back, or any step in the past, only moves the screen
// through the recorded history.
//
// The controller's state comes from the current frame (snapshot): At is its next step, or nil if it is idle, and
// Past is set while the screen shows the history. The lab is kstate's simulated cluster.
//
// The controller runs in another goroutine, so the result of a key arrives only with a later frame. d.steps keeps
// track of keys that are pressed meanwhile.

// stepSizes are the sizes of the steps that ← and → can take, largest first: a whole controller event; a phase, which
// is EffectGrain (partitions or replicas that change state together, with their writes and requests); one state
// transition; one call to ZooKeeper or a broker.
var stepSizes = []model.Grain{model.EventGrain, model.EffectGrain, model.TransitionGrain, model.IOGrain}

// sizeName returns the name of a step size on the screen.
func sizeName(g model.Grain) string {
	if g == model.IOGrain {
		return "call"
	}
	return g.String()
}

// forwardKeys take the next step.
var forwardKeys = []string{"right", "l"}

// debuggerKey does so in the Step view, as in gdb; in a list, it sorts.
const debuggerKey = "s"

// isForwardKey reports whether k takes the next step in the Step view, and that view is open.
func (d *dashboard) isForwardKey(k tea.KeyPressMsg) bool {
	return d.showsSteps() && (slices.Contains(forwardKeys, k.String()) || k.String() == debuggerKey)
}

// stepKeys returns the bindings of ← and →, for the views that have no other use for these keys. A disabled
// key is refused with a reason. An idle one works, but is not worth a place in the footer.
func stepKeys(alsoForward ...string) []binding {
	return []binding{
		{Binding: bind("step", slices.Concat(forwardKeys, alsoForward)...), does: "take the next step", shownAs: "← →", steps: true, group: runGroup, footer: stepping, disabled: cannotStepForward,
			idle: func(d *dashboard) bool { return !d.showsSteps() && !d.pace.IsStill(d.frame) }, run: func(d *dashboard) { d.stepForward(d.stepSize) }},
		{Binding: bind("step back", "left", "h"), does: "step back through the history without " +
			"affecting the cluster", shownAs: "←", steps: true, group: runGroup, footer: stepping,
			idle: func(d *dashboard) bool { return !d.showsSteps() || cannotStepForward(d) == "" },
			run:  func(d *dashboard) { d.stepBack(d.stepSize) }},
	}
}

// namedSteps are the palette's steps of a fixed size. They have no keys, so that no slip of a finger takes a step.
var namedSteps = []struct {
	grain model.Grain
	means string
}{
	{model.EventGrain, "event"},
	{model.BatchGrain, "batch of broker requests being collected or sent"},
	{model.EffectGrain, "phase: a group of transitions to one state, with its writes and requests"},
	{model.TransitionGrain, "transition"},
	{model.IOGrain, "call: a read, write or request"},
	{model.NoteGrain, "note: a log line, a mark or an election"},
}

var sizeKey = binding{Binding: bind("size", "u"), does: "change step size: event, phase, transition or call", run: (*dashboard).cycleStepSize}

func (d *dashboard) cycleStepSize() {
	d.adoptStepSize(stepSizes[(slices.Index(stepSizes, d.stepSize)+1)%len(stepSizes)])
	if !d.narratesSteps() || d.stepSize == model.EffectGrain {
		d.notify(model.Info, "step size: "+sizeName(d.stepSize))
	}
}

// showsSteps reports whether the Step view is open. It has two parts: the graphs of the state machines, and the
// deletion queue.
func (d *dashboard) showsSteps() bool { return d.view == &d.graphs || d.view == &d.deletion }

// narratesSteps reports whether the view has the rows Last and Next.
func (d *dashboard) narratesSteps() bool { return d.showsSteps() || d.showsInspect() }

// cannotStepForward returns why → is disabled, or "" if it works. If the deletion on the screen has come to an end,
// that is given as the reason.
func cannotStepForward(d *dashboard) string {
	why := cannotStep(d)
	if why == "" {
		return why
	}
	if d.steps.hasBackSteps() || d.steps.isFastForwarding() { // a step will be possible, although this frame does not show it yet
		return ""
	}
	if d.frame.Mode.Beside() { // Kafka's own controller runs the cluster, and cannot be stepped
		why = "no newer events; " + d.wayBack()
	}
	return cmp.Or(d.deletionOutcome().Text(), why)
}

// travel moves the screen one step through the recorded history. If the Step view shows a single topic, the steps of
// other topics are passed over.
func (d *dashboard) travel(g model.Grain, back bool) {
	c := model.Travel{Grain: g, Back: back}
	if d.showsSteps() {
		c.Topic, c.Earliest = d.following.Topic(), d.following.Requested()
	}
	d.sendCommand(c)
}

// stepBack handles a key that steps back by g.
func (d *dashboard) stepBack(g model.Grain) {
	d.adoptStepSize(g)
	d.steps.cancelForward()
	// The Step view goes back no further than the request that began what it shows, such as a topic's deletion.
	followed := d.following.Story()
	hasRequest := followed.From > 0
	phasesDone := followed.Done(d.frame)
	atRequest := d.showsSteps() && hasRequest && phasesDone == 0
	if d.frame.Past == nil && !atRequest {
		d.steps.addBackStep() // a → that comes before the next frame must undo this, not advance the controller
	}
	d.travel(g, true)
}

// stepForward handles a key that steps forward by g. If the step cannot be taken yet, the key goes to enqueue,
// which keeps it in the lab and drops it on a real cluster.
func (d *dashboard) stepForward(g model.Grain) {
	f, q := d.frame, &d.steps
	d.adoptStepSize(g)
	switch {
	case q.isFastForwarding() && f.Mode == model.LabMode: // the key is for the step that is about to be shown
		q.enqueue(f, g)
	case f.Past != nil || q.hasBackSteps(): // the screen shows the past, or is about to
		q.removeBackStep()
		d.travel(g, false)
	case d.needsStepView(g):
		d.notify(model.Warn, d.wayToStepView())
	case !d.acceptsStepKey():
	case f.At == nil && !d.expectsStep(): // the key is queued in case a step comes after all
		d.notifyIdle()
		q.enqueue(f, g)
	case f.Mode != model.LabMode: // the position makes sure that only the step on the screen is taken
		d.sendCommand(model.StepBy{Grain: g, Position: f.Position})
	case q.hasInFlight() || f.Run == model.Waiting && d.pace.Held: // paused, but the previous step has not finished
		q.enqueue(f, g)
	case f.Run != model.Paused: // in slow motion, the position would be out of date when the command arrives
		d.sendCommand(model.Pause{})
		q.enqueue(f, g)
	default:
		d.sendCommand(q.begin(f, g))
	}
}

// isMovingLeaders reports whether a change of leaders is under way.
func isMovingLeaders(f *model.Frame) bool { return f.Batches != nil && !f.Batches.Over }

// expectsStep reports whether a controller that has no next step is about to get one.
func (d *dashboard) expectsStep() bool {
	waitsForZooKeeper := d.frame.Run == model.Waiting
	return d.steps.hasInFlight() || waitsForZooKeeper
}

// adoptStepSize makes g the step size if it is one of stepSizes. The palette steps by a fixed size, and the screen
// should describe steps of the size that was used last.
func (d *dashboard) adoptStepSize(g model.Grain) {
	if slices.Contains(stepSizes, g) && g != d.stepSize {
		d.stepSize = g
		d.shown = narration.ShownSteps{}
		d.refusedForecast = nil
		d.requestForecast()
	}
}

// requestForecast asks for a forecast of the chosen step size, if the frame has one of another size. That one is
// taken out of the frame, so that nothing describes it.
func (d *dashboard) requestForecast() {
	x := d.frame.Forecast
	if x == nil || x.Step.Grain == d.stepSize {
		return
	}
	d.frame = new(*d.frame)
	d.frame.Forecast = nil
	if x != d.refusedForecast {
		d.refusedForecast = x
		d.sendCommand(model.PreviewStep{Grain: d.stepSize})
	}
}

// runQueuedStep is called for each new frame. It takes the next queued step if the controller is ready for it.
func (d *dashboard) runQueuedStep() {
	d.steps.confirmBackSteps(d.frame)
	if d.frame.At != nil && d.notices.current().text == idleNotice {
		d.notices.dismiss()
	}
	switch decision, g := d.steps.next(d.frame); decision {
	case fastForward: // stepThrough has not reached the first effect yet
		if d.notices.current().level == model.Info { // the message that the request is queued is out of date
			d.notices.dismiss()
		}
		d.sendCommand(d.steps.begin(d.frame, g))
	case takeQueuedStep:
		d.notices.dismiss()
		d.stepForward(g)
	case reportIdle:
		d.notifyIdle()
	}
}

const idleNotice = "nothing to step: the controller is idle"

// notifyIdle tells the operator that there is no step to take, unless the screen says so already.
func (d *dashboard) notifyIdle() {
	if text := cmp.Or(d.deletionOutcome().Text(), idleNotice); text != d.notices.current().text {
		d.notify(model.Info, text)
	}
}

// drawSizes draws the step sizes from column x on, with the current one marked, and returns the column after them.
// It draws nothing while the size is the default.
func (d *dashboard) drawSizes(a area, x int) int {
	if d.stepSize == model.EffectGrain {
		return x
	}
	x = a.Put(a.Put(x, 0, keyName, "u"), 0, faint, " step size:")
	for _, g := range stepSizes {
		from := x + 1
		if g == d.stepSize {
			x = a.Put(from, 0, strong, "["+sizeName(g)+"]")
		} else {
			x = a.Put(from, 0, faint, sizeName(g))
		}
		onClick(a.Sub(from, 0, x-from, 1), func(d *dashboard) { d.adoptStepSize(g) })
	}
	return x + keyGap
}

package ui

import (
	"cmp"
	"slices"

	"kstate/model"
)

// stepSizes are the steps that ← and → can take, largest first.
var stepSizes = []model.Grain{model.EventGrain, model.EffectGrain, model.TransitionGrain, model.IOGrain}

func sizeName(g model.Grain) string {
	if g == model.IOGrain {
		return "call"
	}
	return g.String()
}

// stepper is the state of the keys that step.
type stepper struct {
	size model.Grain

	// In the lab, keys that come quicker than the frames wait their turn. Elsewhere a key must never take a
	// step that the operator has not seen.
	sentAt    uint64 // the position of a step whose end has not been seen yet, or 0
	waiting   []model.Grain
	idleSince int64 // since when they have had nothing to wait for, ms since 1970; otherwise 0

	backs int // steps back that no frame has shown yet

	// approaches tells that the controller is taken to its next effect without a key. Until then it only reads and decides.
	approaches bool
}

// takesPhases tells that a step is at least as large as a phase.
func (s *stepper) takesPhases() bool {
	return s.size == model.EffectGrain || s.size == model.EventGrain
}

// stepThrough pauses the controller, and opens Step on the decision of the election that is given next.
func (d *dashboard) stepThrough() {
	d.sendCommand(model.Pause{})
	d.following.Follow(d.frame, "", true)
	d.show(&d.graphs)
	d.graphs.selected = graphItem{}
	d.stepper = stepper{size: d.stepper.size, approaches: true}
	if d.inDemo(electionDemo) {
		d.demo.electing = true
	}
}

// keyWaitMillis is for how long a key waits for a controller that is idle: a watch may be about to fire.
const keyWaitMillis = 1000

// stepKeys are for the views that have no other use for ← and →.
func stepKeys() []binding {
	return []binding{
		{Binding: bind("step", "right", "l"), does: "take the next step", shownAs: "← →", steps: true, group: runGroup, footer: stepping, disabled: cannotGoOn,
			idle: func(d *dashboard) bool { return !d.showsSteps() && !d.pace.stands(d.frame) }, run: func(d *dashboard) { d.stepForward(d.stepper.size) }},
		{Binding: bind("step back", "left", "h"), does: "step back through the history; the cluster is not affected", shownAs: "←", steps: true, group: runGroup, footer: stepping,
			idle: func(d *dashboard) bool { return !d.showsSteps() || cannotGoOn(d) == "" },
			run:  func(d *dashboard) { d.stepBack(d.stepper.size) }},
	}
}

var sizeKey = binding{Binding: bind("size", "u"), does: "change the size of a step: an event, a phase, a transition, or a call", run: (*dashboard).nextSize}

func (d *dashboard) nextSize() {
	s := &d.stepper
	s.size = stepSizes[(slices.Index(stepSizes, s.size)+1)%len(stepSizes)]
	if !d.showsSteps() {
		d.notify(model.Info, "step size: "+sizeName(s.size))
	}
}

// showsSteps tells that the Step view is open.
func (d *dashboard) showsSteps() bool { return d.view == &d.graphs || d.view == &d.deletion }

// cannotGoOn says why there is no step forwards. At the end of a deletion, that is the reason.
func cannotGoOn(d *dashboard) string {
	why := cannotStep(d)
	if why == "" {
		return why
	}
	if d.stepper.backs > 0 || d.demoDeletes() { // the frame is behind the keys
		return ""
	}
	if d.frame.Mode.Beside() {
		why = "this is the present; ← goes back through what the controller did"
	}
	return cmp.Or(d.ending().text(), why)
}

// travel moves through the past. In the Step view it keeps to the topic that is followed.
func (d *dashboard) travel(g model.Grain, back bool) {
	c := model.Travel{Grain: g, Back: back}
	if d.showsSteps() {
		c.Topic, c.Earliest = d.following.Topic(), d.following.Requested()
	}
	d.sendCommand(c)
}

func (d *dashboard) stepBack(g model.Grain) {
	s := &d.stepper
	s.use(g)
	s.sentAt, s.waiting, s.approaches = 0, nil, false
	followed := d.following.Story()
	if atRequest := d.showsSteps() && followed.From > 0 && followed.Done(d.frame) == 0; d.frame.Past == nil && !atRequest {
		s.backs++
	}
	d.travel(g, true)
}

func (d *dashboard) stepForward(g model.Grain) {
	f, s := d.frame, &d.stepper
	s.use(g)
	switch {
	case d.demoPrepares():
		s.wait(f, g)
	case s.approaches && f.Mode == model.LabMode && f.At != nil: // the key is for the step that is about to be shown
		s.wait(f, g)
	case f.Past != nil || s.backs > 0:
		s.backs = max(0, s.backs-1)
		d.travel(g, false)
	case f.At == nil && s.sentAt == 0 && f.Run != model.Waiting && (f.Run == model.Paused || !d.demoDeletes()):
		d.notifyIdle()
		s.wait(f, g)
	case f.Mode != model.LabMode:
		d.sendCommand(model.StepBy{Grain: g, Position: f.Position})
	case s.sentAt != 0 || f.Run == model.Waiting && d.pace.held:
		s.wait(f, g)
	case f.Run != model.Paused: // slow motion may have moved on by the time the key arrives
		d.sendCommand(model.Pause{})
		s.wait(f, g)
	default:
		s.sentAt = f.Position
		d.sendCommand(model.StepBy{Grain: g, Position: f.Position})
	}
}

// use makes the sentences speak of the kind of step that was taken last.
func (s *stepper) use(g model.Grain) {
	if slices.Contains(stepSizes, g) {
		s.size = g
	}
}

func (s *stepper) wait(f *model.Frame, g model.Grain) {
	if f.Mode == model.LabMode {
		s.waiting, s.idleSince = append(s.waiting, g), 0
	}
}

// forget drops the keys that wait, because the operator has done something else.
func (s *stepper) forget() { *s = stepper{size: s.size} }

// runQueuedStep takes the step of a key that has waited.
func (d *dashboard) runQueuedStep() {
	f, s := d.frame, &d.stepper
	if f.Past != nil {
		s.backs = 0
	}
	if f.Run != model.Paused || f.Past != nil || f.Position == s.sentAt || d.demoPrepares() {
		return
	}
	s.sentAt = 0
	s.approaches = s.approaches && !nextRecord(f).IsEffect()
	switch {
	case s.approaches && f.At != nil:
		s.sentAt = f.Position
		if d.notices.current().level == model.Info { // that the election is queued
			d.notices.dismiss()
		}
		d.sendCommand(model.StepBy{Grain: model.EffectGrain, Position: f.Position})
	case len(s.waiting) == 0:
	case f.At != nil:
		g := s.waiting[0]
		s.waiting = s.waiting[1:]
		d.notices.dismiss()
		s.idleSince = 0
		d.stepForward(g)
	case awaitsAnswer(f):
		s.idleSince = 0
	case s.idleSince == 0:
		s.idleSince = f.Now
	case f.Now-s.idleSince >= keyWaitMillis:
		s.forget()
		d.notifyIdle()
	}
}

// awaitsAnswer tells that a broker that still answers has a request.
func awaitsAnswer(f *model.Frame) bool {
	return slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 && c.Silent(f.Now) == 0 })
}

func (d *dashboard) notifyIdle() {
	if text := cmp.Or(d.ending().text(), "nothing to step: the controller is idle"); text != d.notices.current().text {
		d.notify(model.Info, text)
	}
}

// drawSizes shows the size of a step among the others, and returns the column after that.
func (d *dashboard) drawSizes(a area, x int) int {
	x = a.put(a.put(x, 0, keyName, "u"), 0, faint, " step size:")
	for _, g := range stepSizes {
		from := x + 1
		if g == d.stepper.size {
			x = a.put(from, 0, strong, "["+sizeName(g)+"]")
		} else {
			x = a.put(from, 0, faint, sizeName(g))
		}
		a.sub(from, 0, x-from, 1).onClick(func(d *dashboard) { d.stepper.size = g })
	}
	return x
}

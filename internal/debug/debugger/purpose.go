package debugger

import (
	"slices"

	"kstate/model"
)

// This file ends a pause that has served its purpose. An operator who steps through a request has not asked to hold
// the controller afterwards, and other clients would wait for the timer.

// A pausePurpose holds the requests for which the operator has paused a real cluster's controller. The zero value
// means that the controller is running, or was paused for some other reason.
type pausePurpose struct {
	isSet      bool
	awaitsPlan bool     // the operator has chosen to step through a plan, whose confirmation has yet to arrive
	plans      []uint64 // the numbers of the plans that were confirmed during the pause
}

// setPausePurpose must be called before a Pause command takes effect. Only a pause that stops a controller at full speed
// gets a purpose.
func (s *Session) setPausePurpose(c model.Pause) {
	if !c.ForPlan {
		return
	}

	wasRunning := s.stepper.is(running) && s.pace == 0 && !s.role.hasPostponedPause()
	s.purpose.isSet = s.purpose.isSet || (wasRunning && s.opt.IsUnderWay != nil)
	s.purpose.awaitsPlan = s.purpose.isSet
}

// addPlanToPurpose adds a confirmed plan to the purpose of the pause, if it has one.
func (s *Session) addPlanToPurpose(c model.Consent) {
	if s.purpose.isSet {
		s.purpose.plans = append(s.purpose.plans, c.Number)
		s.purpose.awaitsPlan = false
	}
}

// resumeIfDone lets the controller run if all of the requests for which it was paused have ended, and the operator
// has nothing else to watch.
func (s *Session) resumeIfDone() {
	if !s.purpose.isSet || s.purpose.awaitsPlan || slices.ContainsFunc(s.purpose.plans, s.opt.IsUnderWay) {
		return
	}

	isIdle := s.hasEngine() && s.opt.Engine.At() == nil && !s.inFlight.hasEventStep() && !s.hasQueuedWork()
	if isIdle && !s.hold.HasStepped() && !s.isOperatorWatching() {
		s.autoResume(model.RequestEnded)
	}
}

// isOperatorWatching reports whether slow motion or a breakpoint is on, which shows that the operator still wants to watch.
func (s *Session) isOperatorWatching() bool {
	stops := func(b model.Breakpoint) bool { return b.Stops() }
	return s.pace > 0 || slices.ContainsFunc(s.opt.Breakpoints.List(), stops)
}

// isLateStep reports whether a step command was meant for a pause that has ended with its requests. Obeying it would
// begin a new pause.
func (s *Session) isLateStep() bool {
	return s.autoResumed.cause == model.RequestEnded && s.stepper.is(running) && s.pace == 0
}

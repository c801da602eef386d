package debugger

import (
	"slices"

	"kstate/model/command"
)

// This file ends a pause that has served its purpose. A change to a real cluster is described by a plan,
// and the operator can choose to step through it:
//
//  1. A Pause command with ForPlan set stops the controller (setPausePurpose).
//  2. A Consent command says that the plan is confirmed and under way (addPlanToPurpose).
//  3. Once the plan has been carried out, the controller resumes by itself (resumeIfDone).
//
// The operator has not asked to hold the controller any longer than that, and other clients would
// otherwise have to wait for the pause to time out.

// A pausePurpose holds the plans for which the operator has paused a real cluster's controller. The zero
// value means that the controller is running, or was paused for some other reason.
type pausePurpose struct {
	isSet         bool
	awaitsConsent bool     // the operator has chosen to step through a plan, whose Consent has yet to arrive
	plans         []uint64 // the numbers of the plans that were confirmed during the pause
}

// setPausePurpose records that c pauses the controller for a plan, if it does. It must be called before
// c takes effect, because only a pause that stops a controller at full speed gets a purpose.
func (s *Session) setPausePurpose(c command.Pause) {
	if !c.ForPlan {
		return
	}

	wasRunning := s.isAtFullSpeed() && !s.role.hasPostponedPause()
	canFollowPlans := s.opt.IsUnderWay != nil
	if wasRunning && canFollowPlans {
		s.purpose.isSet = true
	}
	s.purpose.awaitsConsent = s.purpose.isSet
}

// addPlanToPurpose adds a confirmed plan to the purpose of the pause, if it has one.
func (s *Session) addPlanToPurpose(c command.Consent) {
	if s.purpose.isSet {
		s.purpose.plans = append(s.purpose.plans, c.Number)
		s.purpose.awaitsConsent = false
	}
}

// resumeIfDone lets the controller run if all the plans for which it was paused have ended, and the
// operator has nothing else to watch.
func (s *Session) resumeIfDone() {
	if !s.purpose.isSet || s.purpose.awaitsConsent || slices.ContainsFunc(s.purpose.plans, s.opt.IsUnderWay) {
		return
	}

	hasWorkLeft := !s.isEngineIdle() || s.hasQueuedWork() || s.hold.HasStepped()
	if !hasWorkLeft && !s.isOperatorWatching() {
		s.autoResume(command.RequestEnded)
	}
}

// isOperatorWatching reports whether slow motion or a breakpoint is on, which shows that the operator
// still wants to watch the controller.
func (s *Session) isOperatorWatching() bool {
	return s.inSlowMotion() || slices.ContainsFunc(s.opt.Breakpoints.List(), command.Breakpoint.Stops)
}

// isLateStep reports whether a step command was meant for a pause that resumeIfDone has already ended.
// Obeying it would begin a new pause.
func (s *Session) isLateStep() bool {
	return s.autoResumed.cause == command.RequestEnded && s.isAtFullSpeed()
}

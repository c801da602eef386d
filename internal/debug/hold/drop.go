package hold

import (
	"errors"

	"kstate/model"
)

// This file decides whether the controller's pending step is taken or dropped when a hold (a pause or
// slow motion) ends. To drop a step is to end the controller epoch without taking it. The table in
// doc.go lists the decisions. A drop goes through these states:
//
//	none          Release, Judge or RequestDrop may schedule a drop.
//	scheduled     The caller waits for any step in flight and then calls BeginDrop.
//	in progress   The engine aborts its event, undoes any withdrawn work and starts a new epoch.
//	              Take returns the Outcome when that has ended.

// dropState tracks a drop through the states above.
type dropState struct {
	scheduled  *Drop // may be nil; only its exit and command are set
	inProgress *Drop // may be nil

	// pausesAfterwards is set from the start of a drop that the operator asked for until the next
	// Release. The controller pauses again after such a drop.
	pausesAfterwards bool
}

// An Exit identifies what ended a pause or slow motion.
type Exit uint8

// The ways in which a hold ends.
const (
	ByKeypress Exit = iota
	Unattended      // by the timer, or by a broker's death
	ByResigning
	ByLosingRole
)

// A release records the last call to Release.
type release struct {
	exit             Exit
	lastDelayedEvent uint64 // the sequence number of the last event that a hold kept waiting
	needsFullReview  bool   // no review has found a step safe since the release
}

// Release ends a pause or slow motion. Depending on the given Exit, it may arrange for the pending
// step to be discarded instead of taken. The caller should then let the controller run, but must
// still check each step with Judge.
func (h *Hold) Release(by Exit) {
	mayBeBehind := h.opt.IsHeld() || h.isWatching()

	h.lastRelease.exit = by
	h.lastRelease.needsFullReview = true
	for _, q := range h.Events() {
		h.lastRelease.lastDelayedEvent = max(h.lastRelease.lastDelayedEvent, q.Seq)
	}
	h.drops.pausesAfterwards = false

	// A topic's config can change without any input, so nothing that was computed earlier can be trusted.
	h.revision++
	h.polls.expire()

	if h.dropsOnRelease(by, mayBeBehind) {
		h.drops.scheduled = &Drop{exit: by}
	}
}

// dropsOnRelease reports whether the given exit drops the pending step even if that isn't outdated.
// mayBeBehind is set if the controller was held, or is still catching up after an earlier hold.
func (h *Hold) dropsOnRelease(by Exit, mayBeBehind bool) bool {
	// Only a keypress may advance a deletion that the operator requested during a pause.
	if by != ByKeypress && h.HasStepped() {
		return true
	}

	isIdle := h.engine.At() == nil
	if !h.opt.HasRealBrokers || isIdle || !mayBeBehind || h.IsDropping() {
		return false
	}

	endsEpoch := by == ByResigning || by == ByLosingRole
	return endsEpoch || (by == Unattended && h.awaitsLossyElection())
}

// awaitsLossyElection reports whether an election that can lose records has been requested or is
// about to be. An election no longer counts once its result is in ZooKeeper.
func (h *Hold) awaitsLossyElection() bool {
	if h.opt.ElectsUncleanly != nil && h.opt.ElectsUncleanly() {
		return true
	}
	return h.summary().lossyPartitions != nil
}

// DropsUnattended reports whether the pending step will be dropped if the pause ends automatically.
func (h *Hold) DropsUnattended() bool {
	return h.HasStepped() || h.Outdated() != nil || h.awaitsLossyElection()
}

// A Verdict tells the caller of Judge whether the next step may be taken.
type Verdict uint8

// The verdicts of Judge.
const (
	Proceed Verdict = iota // the step may be taken
	Wait                   // a poll or a scheduled drop must come first
	Stop                   // the step is outdated, and the operator is there to see that
)

// Judge decides whether the next step may be taken now. If the cluster may have changed during a pause, the
// step must first wait for a fresh ZooKeeper poll. The step is not taken if the poll shows it to be outdated.
// These checks continue until the controller has caught up with the change.
func (h *Hold) Judge() Verdict {
	switch {
	case h.IsDropDue():
		return Wait
	case !h.opt.HasRealBrokers || !h.isWatching() || h.IsDropping():
		return Proceed
	case !h.polls.isFresh():
		return Wait
	}

	// After a release, review all the pending work. Once that has been found safe, it is enough to
	// review each step as it comes.
	scope := nextStep
	if h.lastRelease.needsFullReview {
		scope = allWork
	}
	if h.reviewPendingWork(scope) == nil {
		h.lastRelease.needsFullReview = false
		return Proceed
	}

	// The step is outdated. Drop it if nobody is there to decide.
	if h.lastRelease.exit == Unattended && !h.opt.IsHeld() {
		h.drops.scheduled = &Drop{exit: Unattended}
		return Wait
	}
	return Stop
}

// RequestDrop handles the operator's command to discard the pending step. It only schedules the drop, which
// BeginDrop carries out. If c.Abandon is set, RequestDrop returns an error if there is no request to
// withdraw or it is too late to withdraw it. Otherwise it returns an error if there is no reason to
// discard the step.
func (h *Hold) RequestDrop(c model.DropStep) error {
	r := h.Request()
	switch {
	case !c.Abandon && !h.HasStepped() && h.Outdated() == nil:
		return errors.New("the step is not outdated")
	case c.Abandon && r == nil:
		return errors.New("the controller is not working on an election, a deletion or a reassignment")
	case c.Abandon && r.TooLate != "":
		return errors.New("too late to abandon " + r.What + ": " + r.TooLate)
	}

	h.drops.scheduled = &Drop{exit: ByKeypress, command: c}
	return nil
}

// IsDropDue reports whether a drop is scheduled. If so, the caller must call BeginDrop as soon as
// no step is in flight.
func (h *Hold) IsDropDue() bool { return h.drops.scheduled != nil }

// IsDropping reports whether a drop is in progress, meaning that a step has been dropped but the
// next controller epoch has not yet started.
func (h *Hold) IsDropping() bool { return h.drops.inProgress != nil }

// BeginDrop starts the scheduled drop and returns it. The Drop's Input, which the caller must pass
// to the engine, lists everything that the new controller epoch has to undo.
func (h *Hold) BeginDrop() *Drop {
	d := h.prepareDrop(*h.drops.scheduled)
	h.drops = dropState{inProgress: d, pausesAfterwards: d.Input.Pauses}

	// The drop withdraws the stepped deletions, and the new epoch reads the brokers itself.
	h.revision++
	clear(h.operator.steppedTopics)
	h.polls.unwatchBrokers()
	return d
}

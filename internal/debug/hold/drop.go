package hold

import (
	"errors"

	"kstate/model/command"
)

// This file decides whether the controller's pending step is taken or dropped when a hold (a pause or
// slow motion) ends. The table in doc.go lists the decisions. A drop goes through these states:
//
//	none          Release, Judge or RequestDrop may schedule a drop.
//	scheduled     The caller waits for any step in flight and then calls BeginDrop.
//	in progress   The engine aborts its event, undoes any withdrawn work and starts a new epoch.
//	              Take returns the Outcome when that has ended.

// dropState tracks a drop through the states above. The next drop can be scheduled while one is in
// progress. See IsDropDue and IsDropping.
type dropState struct {
	scheduled  *dropCause // nil unless a drop is scheduled
	inProgress *Drop      // nil unless a drop is in progress

	// pausesAfterwards is set from the start of a drop that the operator asked for until the next
	// Release. The controller pauses again after such a drop.
	pausesAfterwards bool
}

// A dropCause records what scheduled a drop.
type dropCause struct {
	exit    Exit
	command command.DropStep // set only if exit is ByKeypress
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

	// scope is how much work Judge reviews. It is allWork from a release until a review has found all
	// the pending work safe. Otherwise it is nextStep.
	scope reviewScope
}

// Release ends a pause or slow motion. Depending on the given Exit, it may arrange for the pending
// step to be dropped instead of taken. The caller should then let the controller run, but must
// still check each step with Judge.
func (h *Hold) Release(by Exit) {
	// A topic's config can change without any input, so nothing that was computed earlier can be trusted.
	h.revision++
	h.polls.expire()

	// This comes before lastRelease is updated, because it depends on the previous release.
	if h.dropsOnRelease(by) {
		h.drops.scheduled = &dropCause{exit: by}
	}
	h.drops.pausesAfterwards = false

	h.lastRelease.exit = by
	h.lastRelease.scope = allWork
	for _, q := range h.Events() {
		h.lastRelease.lastDelayedEvent = max(h.lastRelease.lastDelayedEvent, q.Seq)
	}
}

// dropsOnRelease reports whether the given exit drops the pending step even if that isn't outdated.
func (h *Hold) dropsOnRelease(by Exit) bool {
	// Only a keypress may advance a deletion that the operator requested during a pause.
	if by != ByKeypress && h.HasStepped() {
		return true
	}
	if !h.opt.HasRealBrokers || h.IsDropping() {
		return false
	}

	// A step is at risk only if the controller is held, or is still catching up after an earlier hold.
	hasStep := h.engine.At() != nil
	mayBeBehind := h.opt.IsHeld() || h.isWatching()
	if !hasStep || !mayBeBehind {
		return false
	}

	switch by {
	case ByResigning, ByLosingRole:
		return true
	case Unattended:
		return h.awaitsLossyElection()
	}
	return false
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
//
// If the step is outdated and no operator is there to decide, Judge schedules a drop and returns Wait.
func (h *Hold) Judge() Verdict {
	switch {
	case h.IsDropDue():
		return Wait
	case !h.reviewsSteps():
		return Proceed
	case !h.polls.isFresh():
		return Wait
	}

	outdated := h.reviewPendingWork(h.lastRelease.scope)
	if outdated == nil {
		// From here on, it is enough to review each step as it comes.
		h.lastRelease.scope = nextStep
		return Proceed
	}

	operatorIsThere := h.lastRelease.exit != Unattended || h.opt.IsHeld()
	if operatorIsThere {
		return Stop
	}
	h.drops.scheduled = &dropCause{exit: Unattended}
	return Wait
}

// reviewsSteps reports whether a step must be reviewed before it is taken. That is so while a real
// cluster may have changed without the controller's noticing, except for the steps of a drop.
func (h *Hold) reviewsSteps() bool {
	return h.opt.HasRealBrokers && h.isWatching() && !h.IsDropping()
}

// RequestDrop handles the operator's command to drop the pending step. It only schedules the drop, which
// BeginDrop carries out. If c.Abandon is set, RequestDrop returns an error if there is no request
// to abandon or it is too late to abandon it. Otherwise it returns an error if there is no reason
// to drop the step.
func (h *Hold) RequestDrop(c command.DropStep) error {
	if c.Abandon {
		r := h.Request()
		if r == nil {
			return errors.New("the controller is not working on an election, a deletion or a reassignment")
		}
		if r.TooLate != "" {
			return errors.New("too late to abandon " + r.What + ": " + r.TooLate)
		}
	} else if !h.HasStepped() && h.Outdated() == nil {
		return errors.New("the step is not outdated")
	}

	h.drops.scheduled = &dropCause{exit: ByKeypress, command: c}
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
	h.forgetStepped()
	h.polls.unwatchBrokers()
	return d
}

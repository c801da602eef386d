package hold

import (
	"errors"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model"
)

// This file has the decisions of the table in the package's comment.

// An Exit identifies what ended a pause or slow motion.
type Exit uint8

// The ways in which a hold ends.
const (
	ByKeypress Exit = iota
	Unattended      // by the timer, or by a broker's death
	ByResigning
	ByLosingRole
)

// A Drop describes a decision to discard the pending step by ending the controller epoch without taking it.
type Drop struct {
	Input   model.StepDropped  // for the engine
	Request *model.HeldRequest // may be nil
	// Unprotected names the brokers that have gone, with their partitions, for the case that the drop cannot take them
	// out of the ISRs. It is empty if there are none.
	Unprotected string

	exit            Exit
	command         model.DropStep // if the exit is ByKeypress
	held            *description   // may be nil
	abandoned       []*description // the held request if the operator abandons it, and the stepped deletions
	leftoverMarkers []string       // the topics of Input.Withdraw whose markers are not known to be gone
}

// IsAbandonment reports whether the drop also withdraws a request, such as a topic deletion.
func (d *Drop) IsAbandonment() bool { return d.abandoned != nil }

// AbandonsOnlyDeletions reports whether every request that d withdraws is a topic deletion. It also
// returns true if d withdraws no requests.
func (d *Drop) AbandonsOnlyDeletions() bool {
	return !d.command.Abandon || d.held.request.is(deletionRequest)
}

// IsByKeypress reports whether the operator requested the drop and is therefore present to see its outcome.
func (d *Drop) IsByKeypress() bool { return d.exit == ByKeypress }

// Release ends a pause or slow motion. Depending on the given Exit, it may arrange for the pending
// step to be discarded instead of taken. The caller should then let the controller run, but must
// still check each step with Judge.
func (h *Hold) Release(by Exit) {
	isBehind := h.opt.IsHeld() || h.isWatching()
	h.revision++ // a topic's setting changes without an input
	h.lastRelease.exit = by
	for _, q := range h.Events() {
		h.lastRelease.lastDelayedEvent = max(h.lastRelease.lastDelayedEvent, q.Seq)
	}
	h.lastRelease.needsFullReview = true
	h.drops.pausesAfterwards = false
	h.polls.expire()
	if by != ByKeypress && h.HasStepped() {
		h.drops.scheduled = &Drop{exit: by}
		return
	}
	if !h.opt.Protects || h.engine.At() == nil || !isBehind || h.IsDropping() {
		return
	}
	endsTerm := by == ByResigning || by == ByLosingRole
	if endsTerm || (by == Unattended && h.awaitsLossyElection()) {
		h.drops.scheduled = &Drop{exit: by}
	}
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
	Proceed Verdict = iota // it may be taken
	Wait                   // for a poll, or for a drop that is due
	Stop                   // it is outdated, and the operator is there to see that
)

// Judge decides whether the next step may be taken now. If the cluster may have changed during a pause, the
// step must first wait for a fresh ZooKeeper poll. The step is not taken if the poll shows it to be outdated.
// These checks continue until the controller has caught up with the change.
func (h *Hold) Judge() Verdict {
	switch {
	case h.drops.scheduled != nil:
		return Wait
	case !h.opt.Protects || !h.isWatching() || h.IsDropping():
		return Proceed
	case !h.polls.isFresh():
		return Wait
	}
	sc := nextStep
	if h.lastRelease.needsFullReview {
		sc = allWork
	}
	switch {
	case h.reviewPendingWork(sc) == nil:
		h.lastRelease.needsFullReview = false
		return Proceed
	case h.lastRelease.exit == Unattended && !h.opt.IsHeld():
		h.drops.scheduled = &Drop{exit: Unattended}
		return Wait
	}
	return Stop
}

// Ask handles the operator's command to discard the pending step. It only schedules the drop, which
// BeginDrop carries out. If c.Abandon is set, Ask returns an error if there is no request to
// withdraw or it is too late to withdraw it. Otherwise it returns an error if there is no reason to
// discard the step.
func (h *Hold) Ask(c model.DropStep) error {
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
	h.revision++
	clear(h.operator.steppedTopics)
	h.drops.scheduled = nil
	h.drops.inProgress = d
	h.drops.pausesAfterwards = d.Input.Pauses
	h.polls.watchesBrokers = false
	h.polls.brokerEpochs = nil
	h.polls.expire()
	return d
}

// prepareDrop returns a fully populated copy of d, which must have only its exit and command fields set.
func (h *Hold) prepareDrop(d Drop) *Drop {
	found := h.summary()
	d.held = found.held
	d.Request = found.held.shown()
	d.Unprotected = h.describeUnprotected()
	if d.command.Abandon && found.held != found.stepped {
		d.abandoned = append(d.abandoned, found.held)
	}
	if found.stepped != nil {
		d.abandoned = append(d.abandoned, found.stepped)
	}

	in := &d.Input
	var names []string
	for _, x := range d.abandoned {
		names = append(names, x.What)
		if d.exit != ByLosingRole { // the next controller carries it out
			in.Refuse = append(in.Refuse, x.partitions...)
		}
	}
	in.Abandons = strings.Join(names, " along with ")
	in.Why = h.reasonFor(&d)
	in.Pauses = d.IsByKeypress()
	in.Withdraw = d.Request.Withdrawn(d.command).WithStepped(found.stepped.shown())
	in.Withdraw.Gone = h.Gone()
	h.withdrawRemovedDeletions(in)
	var lossy []model.TopicPartition
	if d.exit == Unattended {
		lossy = found.lossyPartitions
	}
	in.Refuse = append(in.Refuse, lossy...)
	if in.Refuse != nil {
		in.Spare = h.findSpared(d.abandoned, lossy)
	}
	d.leftoverMarkers = slices.Clone(in.Withdraw.Deletions)
	return &d
}

// findSpared returns the IDs of the pending client requests for elections and reassignments that
// should survive when a step is discarded. It excludes requests that repeat one of the withdrawn
// requests. It also excludes those that involve any of the given partitions, where an election
// could lose records.
func (h *Hold) findSpared(abandoned []*description, lossy []model.TopicPartition) (ids []uint64) {
	waiting := h.engine.Unanswered()
	for _, q := range h.Events() {
		id := requestID(q.Event)
		if waiting[id] == nil || originOfID(id) == fromOperator {
			continue
		}
		r := h.requestOf(q)
		isRepeated := func(x *description) bool { return r.is(x.request.kind) && r.involves(x.partitions) }
		if !r.involves(lossy) && !slices.ContainsFunc(abandoned, isRepeated) {
			ids = append(ids, id)
		}
	}
	return ids
}

// withdrawRemovedDeletions finds the topic deletions whose /admin/delete_topics znodes were removed by
// another process, and marks them for withdrawal in the given input. The clients that requested
// those deletions will then get an error instead of being left waiting.
func (h *Hold) withdrawRemovedDeletions(in *model.StepDropped) {
	revoked := h.brokenPreconditions()
	for _, topic := range h.work.deletingTopics {
		if slices.Contains(revoked, model.DeleteTopicPath(topic)) && !slices.Contains(in.Withdraw.Deletions, topic) {
			in.Withdraw.Deletions = append(slices.Clip(in.Withdraw.Deletions), topic)
			in.Refuse = slices.Concat(in.Refuse, engine.PartitionsOf(h.engine.View(), model.Subject{Kind: model.TopicSubject, Topic: topic}))
		}
	}
}

func (h *Hold) reasonFor(d *Drop) string {
	switch {
	case d.IsAbandonment() && d.IsByKeypress():
		return "you asked to abandon " + d.Input.Abandons
	case d.IsAbandonment() && d.exit == Unattended:
		return "the pause ended automatically"
	case d.exit == ByResigning:
		return "kstate is resigning"
	case d.exit == ByLosingRole:
		return "kstate has lost the controller role"
	}
	if outdated := h.Outdated(); outdated != nil {
		return Explain(outdated)
	}
	return "an election that can lose records needs your confirmation"
}

// This file decides whether the controller's pending step is taken or dropped when a hold (a pause or
// slow motion) ends. To drop a step is to end the controller epoch without taking it. The table in
// doc.go lists the decisions. A drop goes through these states:
//
//	none          Release, Judge or Ask may schedule a drop.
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

// A release records the last call to Release.
type release struct {
	exit             Exit
	lastDelayedEvent uint64 // the sequence number of the last event that a hold kept waiting
	needsFullReview  bool   // no review has found a step safe since the release
}

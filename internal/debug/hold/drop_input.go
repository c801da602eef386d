package hold

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file works out what the engine must do when it drops a step: which work to undo, and which of
// the waiting clients to reject. A drop may also abandon a request. It abandons the controller's
// current request if the operator asks for that. It always abandons the stepped deletions, which
// are the topic deletions that the operator requested during a pause.

// A Drop describes a decision to drop the pending step.
type Drop struct {
	Input   model.StepDropped  // the input to pass to the engine
	Request *frame.HeldRequest // the request that the controller was working on; may be nil

	// StaleISRWarning is the warning to show if the drop fails to remove the brokers that went down from
	// the ISRs. It names those brokers and their partitions, and is empty if there are none.
	StaleISRWarning string

	dropCause

	held      *description   // Request in full; may be nil
	abandoned []*description // the requests that the drop withdraws

	// leftoverMarkers lists the topics in Input.Withdraw whose znode under /admin/delete_topics is not
	// yet known to be gone.
	leftoverMarkers []string
	hadMarkers      bool // it was not empty at first
}

// IsAbandonment reports whether the drop also withdraws a request, such as a topic deletion.
func (d *Drop) IsAbandonment() bool { return d.abandoned != nil }

// AbandonsOnlyDeletions reports whether every request that d withdraws is a topic deletion. It also
// returns true if d withdraws no requests.
func (d *Drop) AbandonsOnlyDeletions() bool {
	return !d.command.Abandon || d.held.request.is(deletionRequest)
}

// abandonsOnlyInMemory reports whether d abandons nothing but stepped deletions that have changed no znode.
// That succeeds whatever becomes of the drop's writes.
func (d *Drop) abandonsOnlyInMemory() bool {
	return d.IsAbandonment() && d.AbandonsOnlyDeletions() && !d.hadMarkers && d.isrsToRestore() == nil
}

// IsByKeypress reports whether the operator requested the drop and is therefore present to see its outcome.
func (d *Drop) IsByKeypress() bool { return d.exit == ByKeypress }

// prepareDrop returns the Drop that the given cause would begin now.
func (h *Hold) prepareDrop(cause dropCause) *Drop {
	d := &Drop{dropCause: cause}
	requests := h.summary()
	d.held = requests.held
	d.Request = requests.held.shown()
	d.StaleISRWarning = h.describeUnprotected()

	// The held request may be the stepped deletions themselves, which must not be listed twice.
	if d.command.Abandon && requests.held != requests.stepped {
		d.abandoned = append(d.abandoned, requests.held)
	}
	if requests.stepped != nil {
		d.abandoned = append(d.abandoned, requests.stepped)
	}

	// Describe the drop.
	in := &d.Input
	in.Abandons = joinNames(d.abandoned)
	in.Why = h.reasonFor(d)
	in.Pauses = d.IsByKeypress()

	// Withdraw the abandoned requests and reject their clients. Without the controller role, kstate
	// can't withdraw anything, and the next controller will carry the requests out.
	in.Withdraw = frame.WithStepped(d.Request.Withdrawn(d.command), requests.stepped.shown())
	in.Withdraw.Gone = h.DepartedBrokers()
	if d.exit != ByLosingRole {
		for _, abandoned := range d.abandoned {
			in.Refuse = append(in.Refuse, abandoned.partitions...)
		}
	}
	h.withdrawRemovedDeletions(in)
	d.leftoverMarkers = slices.DeleteFunc(slices.Clone(in.Withdraw.Deletions), h.hasNoMarker)
	d.hadMarkers = len(d.leftoverMarkers) > 0

	// If nobody is there to confirm an election that can lose records, reject it as well.
	var lossy []model.TopicPartition
	if d.exit == Unattended {
		lossy = requests.lossyPartitions
	}
	in.Refuse = append(in.Refuse, lossy...)

	if in.Refuse != nil {
		in.Spare = h.findSpared(d.abandoned, lossy)
	}
	return d
}

// joinNames returns a phrase that names all the given requests.
func joinNames(requests []*description) string {
	var names []string
	for _, r := range requests {
		names = append(names, r.What)
	}
	return strings.Join(names, " along with ")
}

// reasonFor returns the reason for d as a clause. d.Input.Abandons must already be set.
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

// withdrawRemovedDeletions finds the topic deletions whose /admin/delete_topics znodes were removed by
// another process, and marks them for withdrawal in the given input. The clients that requested
// those deletions will then get an error instead of being left waiting.
func (h *Hold) withdrawRemovedDeletions(in *model.StepDropped) {
	broken := h.brokenPreconditions()
	for _, topic := range h.work.deletingTopics {
		wasRemoved := slices.Contains(broken, znode.DeleteTopicPath(topic))
		if wasRemoved && !slices.Contains(in.Withdraw.Deletions, topic) {
			// Clip makes append copy the slice, which may be shared with a cached description.
			in.Withdraw.Deletions = append(slices.Clip(in.Withdraw.Deletions), topic)

			subject := model.Subject{Kind: model.TopicSubject, Topic: topic}
			in.Refuse = slices.Concat(in.Refuse, engine.PartitionsOf(h.engine.View(), subject))
		}
	}
}

// findSpared returns the IDs of the pending client requests for elections and reassignments that
// should survive the drop. It excludes requests that repeat an abandoned one, and those that involve
// a lossy partition, where an election could lose records.
func (h *Hold) findSpared(abandoned []*description, lossy []model.TopicPartition) (ids []uint64) {
	unanswered := h.engine.Unanswered()
	for _, q := range h.Events() {
		id := requestID(q.Event)
		if unanswered[id] == nil || originOfID(id) == fromOperator {
			continue
		}

		r := h.requestOf(q)
		repeats := func(d *description) bool { return r.is(d.request.kind) && r.involves(d.partitions) }
		if !r.involves(lossy) && !slices.ContainsFunc(abandoned, repeats) {
			ids = append(ids, id)
		}
	}
	return ids
}

// describeUnprotected returns a warning about brokers that went down but are still in ISRs. The
// warning lists the partitions that could lose records if those brokers' logs were truncated. If no
// partition is at risk, describeUnprotected returns "".
func (h *Hold) describeUnprotected() string {
	gone := h.DepartedBrokers()
	if gone == nil {
		return ""
	}

	isGone := func(id int32) bool { return slices.Contains(gone, id) }
	var atRisk []model.TopicPartition
	for t := range h.engine.View().Topics() {
		for n, p := range t.Partitions() {
			if slices.ContainsFunc(p.ISR(), isGone) && len(p.ISR()) > 1 {
				atRisk = append(atRisk, model.TP(t.Name, n))
			}
		}
	}
	if atRisk == nil {
		return ""
	}

	slices.SortStableFunc(atRisk, func(a, b model.TopicPartition) int { return finding.InternalLast(a.Topic, b.Topic) })
	return fmt.Sprintf("The next controller can't detect a restart of %s, which went down in the meantime. "+
		"If that truncated a log, records can be lost in %s. To check, run kstate replay on the followers' server.log*",
		model.NameBrokers(gone), text.FirstOf(atRisk, maxPartitionsListed, ", "))
}

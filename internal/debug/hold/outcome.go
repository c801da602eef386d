package hold

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file tells the operator the result of a drop: what the cluster has returned to, and what could not be put back.

// An Outcome describes the result of dropping a step, including the message to show to the operator.
type Outcome struct {
	Drop *Drop
	Err  error // why the drop's writes may not have been made; nil if they have
	// Abandoned says that ZooKeeper has confirmed the withdrawal of all that the drop abandons.
	Abandoned bool

	Level model.Level
	Text  string // for the operator
}

var errRoleLost = errors.New("kstate has lost the controller role")

// String returns a message that explains why the step was dropped and mentions any request that was
// discarded with it.
func (d *Drop) String() string {
	return sentences("the step was dropped: "+d.Input.Why, d.describeLostRequest())
}

// describeLostRequest returns a message if dropping the step will lose a request that exists only in the
// controller's memory. It returns "" if no request is lost or the operator chose to withdraw it.
func (d *Drop) describeLostRequest() string {
	r := d.held
	if r == nil || !r.InMemory || d.command.Abandon {
		return ""
	}
	hasNextTerm := d.exit == ByKeypress || d.exit == Unattended
	if hasNextTerm && slices.Contains(d.Input.Spare, r.request.id) {
		return ""
	}
	return "The request for " + r.What + " was discarded"
}

// Unfinished returns a provisional outcome for a Drop that is still scheduled or waiting for
// ZooKeeper, or nil if there is none. The given error becomes the outcome's Err.
func (h *Hold) Unfinished(why error) *Outcome {
	switch {
	case h.drops.inProgress != nil:
		return h.drops.inProgress.outcome(why)
	case h.drops.scheduled != nil:
		return h.prepareDrop(*h.drops.scheduled).outcome(why)
	}
	return nil
}

// finishDrop checks whether the event that just ended has completed the Drop in progress. If so, it
// returns the outcome. Otherwise it returns nil. wasActive indicates whether kstate was the
// controller when the event started.
func (h *Hold) finishDrop(end *model.End, wasActive bool) *Outcome {
	d := h.drops.inProgress
	if d == nil {
		return nil
	}
	hadRole := false
	switch end.Event.Event.(type) {
	case *model.NewTerm:
		hadRole = h.engine.IsActive()
	case *model.ShutdownEventThread:
		hadRole = wasActive
	case *model.Expire:
	default:
		return nil
	}
	h.drops.inProgress = nil
	memory := h.engine.View()
	maps.DeleteFunc(h.deletions, func(topic string, _ *deletion) bool { return !memory.IsQueued(topic) })
	if !hadRole {
		return d.outcome(errRoleLost)
	}
	if end.Err == nil && d.command.Abandon {
		h.lastRequest = nil
	}
	return d.outcome(end.Err)
}

// outcome builds the Outcome for d. Its argument is nil if d's ZooKeeper writes succeeded.
// Otherwise it is the reason why they may not have been applied.
func (d *Drop) outcome(failure error) *Outcome {
	o := &Outcome{Drop: d, Err: failure, Level: model.Warn}
	onlyRestorationFailed := d.AbandonsOnlyDeletions() && len(d.leftoverMarkers) == 0
	o.Abandoned = d.IsAbandonment() && (failure == nil || onlyRestorationFailed)
	withdrawn := d.Input.Withdraw
	switch {
	case failure != nil && d.IsAbandonment():
		o.Level = model.Error
		o.Text = sentences(d.describeFailure(o), d.describeLostRequest(), d.Unprotected)
	case failure != nil && d.Unprotected != "":
		o.Level = model.Error
		o.Text = sentences(d.String(), d.Unprotected)
	case failure != nil:
		o.Text = d.String()
	case d.IsAbandonment():
		o.Level, o.Text = d.describeAbandonment()
	case withdrawn.Deletions != nil:
		o.Text = sentences(d.String(), "All records in "+nameFew(withdrawn.Deletions, "topic")+" were kept",
			d.held.describeLeftovers(), describeRemoval(withdrawn.Gone))
	default:
		o.Text = sentences(d.String(), describeRemoval(withdrawn.Gone))
	}
	return o
}

func (d *Drop) describeAbandonment() (model.Level, string) {
	level := model.Info
	parts := []string{d.Input.Abandons + " is abandoned" + describePrevention(d.Input.Withdraw)}
	if !d.IsByKeypress() {
		level = model.Warn
		parts[0] += " because " + d.Input.Why
	}
	for _, r := range d.abandoned {
		parts = append(parts, r.Returns, r.describeLeftovers())
		if r.describeLeftovers() != "" {
			level = model.Warn
		}
	}
	parts = append(parts, d.describeLostRequest(), describeRemoval(d.Input.Withdraw.Gone))
	return level, sentences(parts...)
}

// describeFailure returns the message to show when an error occurs while withdrawing a request. The message
// lists the topics that may still get deleted and the topics whose ISRs may be missing replicas.
func (d *Drop) describeFailure(o *Outcome) string {
	parts := []string{fmt.Sprintf("ZooKeeper has not confirmed the withdrawal of %s: %v", d.Input.Abandons, o.Err)}
	if o.Abandoned {
		parts[0] = fmt.Sprintf("%s is abandoned, but an error followed: %v", d.Input.Abandons, o.Err)
	}
	if len(d.leftoverMarkers) > 0 {
		parts = append(parts, "Any controller will carry out a leftover request, so "+model.FirstOf(d.leftoverMarkers, maxTopicsListed, ", ")+" may be deleted")
	}
	var shrunken []model.TopicPartition
	for _, l := range d.Input.Withdraw.Leaders {
		if slices.Contains(d.Input.Withdraw.Deletions, l.Topic) && !slices.Contains(d.leftoverMarkers, l.Topic) {
			shrunken = append(shrunken, l.TopicPartition)
		}
	}
	if shrunken != nil {
		parts = append(parts, "The ISRs for "+model.FirstOf(topicsOf(shrunken), maxTopicsListed, ", ")+" may be missing replicas until the "+
			"followers catch up")
	}
	for _, r := range d.abandoned {
		if o.Abandoned {
			parts = append(parts, r.describeLeftovers())
		}
	}
	return sentences(parts...)
}

// describeLeftovers returns a message about the effects that remain after the request is withdrawn,
// or "" if there are none or r is nil.
func (r *description) describeLeftovers() string {
	if r == nil {
		return ""
	}
	var parts []string
	if r.unrestored != nil {
		parts = append(parts, "Not restored: "+strings.Join(r.unrestored, "; "))
	}
	if r.accepted {
		parts = append(parts, alreadyAccepted)
	}
	return sentences(parts...)
}

// describePrevention returns a clause such as ", and kstate's balancer is off". The clause
// describes the config change in w that keeps a withdrawn election from running again. It is empty
// if w has no such change.
func describePrevention(w model.Withdrawal) string {
	switch {
	case w.ForbidUnclean != nil:
		return ", and " + model.UncleanSetting + " is now false for " + nameFew(w.ForbidUnclean, "topic")
	case w.StopBalancer:
		return ", and kstate's balancer is off"
	}
	return ""
}

// describeRemoval returns a message saying that the given brokers were removed from the ISRs, or ""
// if the list is nil.
func describeRemoval(gone []int32) string {
	if gone == nil {
		return ""
	}
	return "Meanwhile, " + state.NameBrokers(gone) + " went down and left every ISR that had another member"
}

// describeUnprotected returns a warning about brokers that went down but are still in ISRs. The
// warning lists the partitions that could lose records if those brokers' logs were truncated. If no
// partition is at risk, describeUnprotected returns "".
func (h *Hold) describeUnprotected() string {
	gone := h.Gone()
	if gone == nil {
		return ""
	}
	var exposed []model.TopicPartition
	for t := range h.engine.View().Topics() {
		for n, p := range t.Partitions() {
			hasGone := slices.ContainsFunc(p.ISR(), func(id int32) bool { return slices.Contains(gone, id) })
			if hasGone && len(p.ISR()) > 1 {
				exposed = append(exposed, model.TP(t.Name, n))
			}
		}
	}
	if exposed == nil {
		return ""
	}
	slices.SortStableFunc(exposed, func(a, b model.TopicPartition) int { return model.InternalLast(a.Topic, b.Topic) })
	return fmt.Sprintf("The next controller can't detect a restart of %s, which went down in the meantime. If that truncated a log, "+
		"records can be lost in %s. To check, run kstate replay on the followers' server.log*",
		state.NameBrokers(gone), model.FirstOf(exposed, maxPartitionsListed, ", "))
}

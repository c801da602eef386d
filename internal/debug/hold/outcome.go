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

// Outcome is how the term of a dropped step has ended.
type Outcome struct {
	Drop *Drop
	Err  error // why the drop's writes may not have been made; nil if they have
	// Abandoned says that ZooKeeper has confirmed the withdrawal of all that the drop abandons.
	Abandoned bool

	Level model.Level
	Text  string // for the operator
}

var errRoleLost = errors.New("kstate has lost the controller role")

// String says what is dropped and why, and whether a request is gone with it.
func (d *Drop) String() string {
	return sentences("the step was dropped: "+d.Input.Why, d.describeLostRequest())
}

// describeLostRequest is empty unless the held request ends with the term, although nobody has abandoned it.
func (d *Drop) describeLostRequest() string {
	r := d.request
	if r == nil || !r.InMemory || d.command.Abandon {
		return ""
	}
	hasNextTerm := d.exit == ByKeypress || d.exit == Unattended
	if hasNextTerm && slices.Contains(d.Input.Spare, r.of.id) {
		return ""
	}
	return "The request for " + r.What + " was discarded"
}

// Unfinished returns what is known of a drop that still waits for ZooKeeper, or nil if there is none.
func (h *Hold) Unfinished(why error) *Outcome {
	switch {
	case h.dropped != nil:
		return h.dropped.outcome(why)
	case h.due != nil:
		return h.prepare(*h.due).outcome(why)
	}
	return nil
}

// finishDrop returns nil unless an event has ended the term of a dropped step. wasActive says that kstate was the
// controller when that event began.
func (h *Hold) finishDrop(end *model.End, wasActive bool) *Outcome {
	d := h.dropped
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
	h.dropped = nil
	memory := h.engine.View()
	maps.DeleteFunc(h.deletions, func(topic string, _ *deletion) bool { return !memory.IsQueued(topic) })
	if !hadRole {
		return d.outcome(errRoleLost)
	}
	if end.Err == nil && d.command.Abandon {
		h.last = nil
	}
	return d.outcome(end.Err)
}

// outcome takes the reason why the drop's writes may not have been made, or nil.
func (d *Drop) outcome(failure error) *Outcome {
	o := &Outcome{Drop: d, Err: failure, Level: model.Warn}
	onlyRestorationFailed := d.AbandonsOnlyDeletions() && len(d.marked) == 0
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
			d.request.describeLeftovers(), describeRemoval(withdrawn.Gone))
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

// describeFailure names the topics that may be deleted, and those that may be left with the ISRs of their deletion.
func (d *Drop) describeFailure(o *Outcome) string {
	parts := []string{fmt.Sprintf("ZooKeeper has not confirmed the withdrawal of %s: %v", d.Input.Abandons, o.Err)}
	if o.Abandoned {
		parts[0] = fmt.Sprintf("%s is abandoned, but an error followed: %v", d.Input.Abandons, o.Err)
	}
	if len(d.marked) > 0 {
		parts = append(parts, "Any controller will carry out a leftover request, so "+model.FirstOf(d.marked, topicsListed, ", ")+" may be deleted")
	}
	var shrunken []model.TopicPartition
	for _, l := range d.Input.Withdraw.Leaders {
		if slices.Contains(d.Input.Withdraw.Deletions, l.Topic) && !slices.Contains(d.marked, l.Topic) {
			shrunken = append(shrunken, l.TopicPartition)
		}
	}
	if shrunken != nil {
		parts = append(parts, "The ISRs for "+model.FirstOf(topicsOf(shrunken), topicsListed, ", ")+" may be missing replicas until the "+
			"followers catch up")
	}
	for _, r := range d.abandoned {
		if o.Abandoned {
			parts = append(parts, r.describeLeftovers())
		}
	}
	return sentences(parts...)
}

// describeLeftovers says what the withdrawal of a request does not undo. It is empty if there is nothing. r may be nil.
func (r *description) describeLeftovers() string {
	if r == nil {
		return ""
	}
	var parts []string
	if r.unrestored != nil {
		parts = append(parts, "Not restored: "+strings.Join(r.unrestored, "; "))
	}
	if r.accepted {
		parts = append(parts, toldYes)
	}
	return sentences(parts...)
}

// describePrevention names the settings that an abandonment has changed.
func describePrevention(w model.Withdrawal) string {
	switch {
	case w.ForbidUnclean != nil:
		return ", and " + model.UncleanSetting + " is now false for " + nameFew(w.ForbidUnclean, "topic")
	case w.StopBalancer:
		return ", and kstate's balancer is off"
	}
	return ""
}

// describeRemoval says that brokers have left the ISRs. It is empty if there are none.
func describeRemoval(gone []int32) string {
	if gone == nil {
		return ""
	}
	return "Meanwhile, " + state.NameBrokers(gone) + " went down and left every ISR that had another member"
}

// partitionsListed is how many partitions the warning about brokers that have gone names.
const partitionsListed = 8

// describeUnprotected names the brokers that have gone, and the partitions that may now trust their logs. It is empty
// if there are none.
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
		state.NameBrokers(gone), model.FirstOf(exposed, partitionsListed, ", "))
}

// sentences joins the texts that are not empty, and leaves out the last period, as all notices do.
func sentences(texts ...string) string {
	var kept []string
	for _, text := range texts {
		if text != "" {
			kept = append(kept, strings.TrimSuffix(text, "."))
		}
	}
	return strings.Join(kept, ". ")
}

package hold

import (
	"errors"
	"fmt"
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

	Level model.Level
	Text  string // for the operator
}

var errRoleLost = errors.New("kstate has lost the role of controller")

// String says what is dropped and why, and whether a request is gone with it.
func (d *Drop) String() string {
	text := "the step was dropped: " + d.Input.Why
	if r := d.Request; r != nil && r.InMemory && !d.IsAbandonment() {
		text += ". The request for " + r.What + " is gone"
	}
	return text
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
	for _, topic := range d.Input.Withdraw.Deletions {
		if !h.engine.View().IsQueued(topic) {
			delete(h.deletions, topic)
		}
	}
	o := &Outcome{Drop: d, Err: end.Err}
	if !hadRole {
		o.Err = errRoleLost
	}
	if o.Err == nil && (d.IsAbandonment() || d.Input.Withdraw.Deletions != nil) {
		h.last = nil
	}
	o.Level, o.Text = d.describeOutcome(o.Err)
	return o
}

func (d *Drop) describeOutcome(failure error) (model.Level, string) {
	withdrawn := d.Input.Withdraw
	switch {
	case failure != nil && d.IsAbandonment():
		return model.Error, sentences(fmt.Sprintf("%s may not be abandoned: %v", d.Request.What, failure), d.Unprotected)
	case failure != nil && d.Unprotected != "":
		return model.Error, sentences(d.String(), d.Unprotected)
	case failure != nil:
		return model.Warn, d.String()
	case d.IsAbandonment():
		level := model.Info
		if d.request.describeLeftovers() != "" {
			level = model.Warn
		}
		return level, sentences(d.Request.What+" is abandoned"+describePrevention(withdrawn), d.Request.Returns,
			d.request.describeLeftovers(), describeRemoval(withdrawn.Gone))
	case withdrawn.Deletions != nil:
		return model.Warn, sentences(d.String(), "Every record of "+nameFew(withdrawn.Deletions, "topic")+" stays",
			d.request.describeLeftovers(), describeRemoval(withdrawn.Gone))
	}
	return model.Warn, sentences(d.String(), describeRemoval(withdrawn.Gone))
}

// describeLeftovers says what the withdrawal of a request does not undo. It is empty if there is nothing. r may be nil.
func (r *description) describeLeftovers() string {
	if r == nil {
		return ""
	}
	var parts []string
	if r.unrestored != nil {
		parts = append(parts, "Not put back: "+strings.Join(r.unrestored, "; "))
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
	return "Meanwhile " + state.NameBrokers(gone) + " went down, and left each ISR that had another member"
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
	return fmt.Sprintf("The next controller cannot see a restart of %s, which went down meanwhile. If that has cut off the end of a log, records can be lost in %s. "+
		"To find out, run kstate replay on the followers' server.log",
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

package hold

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file words the message that the operator sees after a drop, which may also abandon a
// request. The message says what state the cluster has returned to and what could not be restored.

// String returns a message that explains why the step was dropped and mentions any request that was
// lost with it.
func (d *Drop) String() string {
	return sentences("the step was dropped: "+d.Input.Why, d.describeLostRequest())
}

// describeLostRequest returns a message if dropping the step will lose a request that exists only in the
// controller's memory. It returns "" if no request is lost or the operator chose to abandon it.
func (d *Drop) describeLostRequest() string {
	if d.held == nil || !d.held.InMemory || d.command.Abandon {
		return ""
	}

	// A spared request is handled in kstate's next epoch, if there is one.
	hasNextEpoch := d.exit == ByKeypress || d.exit == Unattended
	if hasNextEpoch && slices.Contains(d.Input.Spare, d.held.request.id) {
		return ""
	}
	return "The request for " + d.held.What + " was discarded"
}

// describeAbandonment returns the message to show when d has withdrawn its requests. That is a warning
// if the operator didn't ask for it, or if something could not be restored.
func (d *Drop) describeAbandonment() (model.Level, string) {
	level := model.Info
	headline := d.Input.Abandons + " is abandoned" + describePrevention(d.Input.Withdraw)
	if !d.IsByKeypress() {
		level = model.Warn
		headline += " because " + d.Input.Why
	}

	parts := []string{headline}
	for _, abandoned := range d.abandoned {
		leftovers := abandoned.describeLeftovers()
		if leftovers != "" {
			level = model.Warn
		}
		parts = append(parts, abandoned.Returns, leftovers)
	}
	parts = append(parts, d.describeLostRequest(), describeISRRemoval(d.Input.Withdraw.Gone))
	return level, sentences(parts...)
}

// describeInterruptedAbandonment returns the message for stepped deletions that have ended with their
// controller epoch, although kstate has not begun another.
func (d *Drop) describeInterruptedAbandonment(failure error) string {
	headline := fmt.Sprintf("%s is abandoned, but %v", d.Input.Abandons, failure)
	if d.exit == ByLosingRole {
		headline = d.Input.Abandons + " is abandoned because " + d.Input.Why
	}

	parts := []string{headline, "Nothing was written to ZooKeeper, so the next controller will keep all records"}
	for _, abandoned := range d.abandoned {
		parts = append(parts, abandoned.describeLeftovers())
	}
	return sentences(parts...)
}

// describeFailure returns the message to show when an error occurs while withdrawing a request. The message
// lists the topics that may still get deleted and the topics whose ISRs may be missing replicas.
func (d *Drop) describeFailure(o *Outcome) string {
	headline := fmt.Sprintf("ZooKeeper has not confirmed the withdrawal of %s: %v", d.Input.Abandons, o.Err)
	if o.Abandoned {
		headline = fmt.Sprintf("%s is abandoned, but an error followed: %v", d.Input.Abandons, o.Err)
	}
	parts := []string{headline}

	if len(d.leftoverMarkers) > 0 {
		topics := listTopics(d.leftoverMarkers)
		parts = append(parts, "Any controller will carry out a leftover request, so "+topics+" may be deleted")
	}
	if partitions := d.isrsToRestore(); partitions != nil {
		topics := listTopics(topicsOf(partitions))
		parts = append(parts, "The ISRs for "+topics+" may be missing replicas until the followers catch up")
	}
	if o.Abandoned {
		for _, abandoned := range d.abandoned {
			parts = append(parts, abandoned.describeLeftovers())
		}
	}
	return sentences(parts...)
}

// isrsToRestore returns the partitions whose ISRs were shrunk by a deletion that d has withdrawn.
func (d *Drop) isrsToRestore() (partitions []model.TopicPartition) {
	withdrawal := d.Input.Withdraw
	for _, l := range withdrawal.Leaders {
		isWithdrawn := slices.Contains(withdrawal.Deletions, l.Topic) && !slices.Contains(d.leftoverMarkers, l.Topic)
		if isWithdrawn {
			partitions = append(partitions, l.TopicPartition)
		}
	}
	return partitions
}

// describeLeftovers returns a message about the effects that remain after the request is withdrawn,
// or "" if there are none or d is nil.
func (d *description) describeLeftovers() string {
	if d == nil {
		return ""
	}

	var parts []string
	if d.unrestored != nil {
		parts = append(parts, "Not restored: "+strings.Join(d.unrestored, "; "))
	}
	if d.accepted {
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

// describeISRRemoval returns a message saying that the given brokers were removed from the ISRs, or ""
// if the list is nil.
func describeISRRemoval(gone []int32) string {
	if gone == nil {
		return ""
	}
	return "Meanwhile, " + model.NameBrokers(gone) + " went down and left every ISR that had another member"
}

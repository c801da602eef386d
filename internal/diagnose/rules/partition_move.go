package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// moveStage is what a move waits for.
type moveStage uint8

const (
	toNobody       moveStage = iota // its target has no replicas
	withoutLeader                   // nobody can copy the partition
	targetsOffline                  // see move.offline
	copying                         // see move.lagging
	copied                          // only the controller has to notice
)

// move is how far the reassignment of a partition is.
type move struct {
	stage     moveStage
	offline   []int32 // targets that are not in sync, and offline
	lagging   []int32 // targets that are not in sync, and online
	addedDown []int32 // new replicas whose brokers are not up
}

func (c *Checker) moveOf(tp model.TopicPartition, p *model.Partition) (m move) {
	m.addedDown = slices.DeleteFunc(slices.Clone(p.Assignment.Adding), c.view.IsLive)
	for _, id := range model.Without(p.Assignment.Target(), p.ISR()) {
		if c.view.IsReplicaOnline(id, tp, false) {
			m.lagging = append(m.lagging, id)
		} else {
			m.offline = append(m.offline, id)
		}
	}
	switch {
	case len(p.Assignment.Target()) == 0:
		m.stage = toNobody
	case p.State != model.OnlinePartition || p.Leadership == nil:
		m.stage = withoutLeader
	case len(m.offline) > 0:
		m.stage = targetsOffline
	case len(m.lagging) > 0:
		m.stage = copying
	default:
		m.stage = copied
	}
	return m
}

// explainMove is Rule.Explain for every finding about a move. They all come to the same cause.
func (c *Checker) explainMove(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
	x.What, x.Subject, x.Resumes = string(ReassignmentInProgress), "its move to "+brokers(p.Assignment.Target()), c.moveResumes(tp, p)
	x.Evidence = []model.Evidence{c.assignmentEvidence(tp, p), c.stateEvidence(tp)}
	switch m := c.moveOf(tp, p); m.stage {
	case toNobody:
		x.Subject, x.Resumes = "it is being removed from all its brokers", []advice{c.withoutMove(tp)}
	case withoutLeader:
		x.Subject += " waits until the partition has a leader"
	case targetsOffline:
		blockedBy, _, outages := c.outages(tp, m.offline)
		x.What, x.BlockedBy = string(ReassignmentTargetMissing), blockedBy
		x.Subject += " is stuck without " + brokers(m.offline)
		x.Evidence = append(x.Evidence, outages...)
	case copying:
		x.Subject += " waits for " + brokers(m.lagging) + " to catch up"
		if progress := c.Progress(tp, m.lagging); progress != nil {
			x.Subject += " (" + progress.String() + ")"
		}
		if limits := c.throttle(tp, p); limits != nil {
			x.What = string(ReassignmentThrottled)
			x.Subject += ", and the copying is throttled"
			x.Evidence = append(x.Evidence, limits...)
			x.Resumes = append(c.unthrottle(tp, p, m.lagging), x.Resumes...)
		}
	case copied:
		x.What = string(ReassignmentCompleteInISR)
		x.Subject = "the controller has not noticed that " + x.Subject + " is done"
	}
}

// throttle is the evidence that the copying of a partition to its new replicas is limited.
func (c *Checker) throttle(tp model.TopicPartition, p *model.Partition) []model.Evidence {
	limits := c.limits(tp, p.Leader(), p.Assignment.Adding...)
	if p.Leadership == nil || len(limits) == 0 {
		return nil
	}
	return c.limitEvidence(tp, limits)
}

// unthrottle removes the limits of a move. It never ends while more is produced than they allow. Kafka's
// tool fails at a setting that is not there, so each limit gets its own command.
func (c *Checker) unthrottle(tp model.TopicPartition, p *model.Partition, lagging []int32) []advice {
	a := tryKind(RemoveThrottle, "remove the limits", stepsFor("catch_up", lagging)...)
	for _, l := range c.limits(tp, p.Leader(), p.Assignment.Adding...) {
		action := model.Action{Do: fmt.Sprintf("remove the limit of broker %d", l.broker), Command: c.oldAlterConfig(l.path, "--delete-config "+l.key())}
		if l.path == model.BrokerDefaultConfigPath() {
			action.Do = "remove the limit of all brokers"
		}
		if !slices.Contains(a.Order, action) {
			a.Order = append(a.Order, action)
		}
	}
	return []advice{a}
}

// moveResumes is how to finish a reassignment, or to get rid of it.
func (c *Checker) moveResumes(tp model.TopicPartition, p *model.Partition) []advice {
	m := c.moveOf(tp, p)
	missing, lagging := m.offline, m.lagging
	var out []advice
	switch {
	case p.State != model.OnlinePartition: // nobody can copy it
	case len(missing) > 0:
		out = append(out, startAll(missing))
		if other, possible := c.replaceMove(tp); possible && !c.view.IsQueued(tp.Topic) {
			out = append(out, other)
		}
	case len(lagging) > 0:
		out = advise("wait for " + brokers(lagging) + " to catch up")
	default:
		out = append([]advice{oldMoveController()}, advise("restart one of these brokers; the controller then finishes the move: "+model.IDsOrNone(p.Assignment.Target()))...)
	}
	switch {
	case c.view.IsQueued(tp.Topic):
	case c.predates24():
		out = append(out, try(state.NoCancelBefore24))
	default:
		out = append(out, c.oldCancelMove(tp))
	}
	return out
}

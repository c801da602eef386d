package debugger

import (
	"errors"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/model"
)

// This file decides what becomes of a held step, so that a pause is never worse than a crash of the controller at
// that step. A hold is a pause or slow motion. In control mode:
//
//	the hold ends by              a current step                    an outdated step
//	a key                         is taken                          is shown; model.DropStep then drops it
//	the timer, a leader's death   is taken, unless it is a          is dropped
//	                              requested election that can
//	                              lose records
//	quitting, losing the role     is dropped                        is dropped
//
// The lab takes every step, as Kafka would, unless the operator drops it.

// exit is the way in which a hold ends.
type exit uint8

const (
	byKey      exit = iota
	unattended      // by the timer, or by a leader's death
	byResigning
	byLosingRole
)

// Drop is a step that is about to be dropped.
type Drop struct {
	Why       string
	Step      model.Step         // nil if the controller is between the events of a request
	Request   *model.HeldRequest // may be nil
	Abandoned bool               // the operator withdraws Request
	Withdraw  model.Withdrawal
}

// ErrDropped is wrapped by the error of Ask if the request has ended with a dropped step.
var ErrDropped = errors.New("the request was dropped")

// holds reports whether the operator has paused the active controller or slowed it down, whether it has work or not.
func (s *Session) holds() bool {
	return (s.stepper.isManual() || s.pace > 0) && s.hasEngine() && s.opt.Engine.IsActive() && !s.onStandby()
}

// protectsCluster reports whether the table above applies.
func (s *Session) protectsCluster() bool { return s.opt.Mode == model.ControlMode && s.hasEngine() }

// release decides about the held step when a hold ends. The caller then lets the controller run. The steps that are
// not dropped here still have to pass mayTake.
func (s *Session) release(by exit) {
	s.releasedBy = by
	s.news.expire()
	s.unreviewed = true
	if !s.protectsCluster() || s.opt.Engine.At() == nil || !s.holds() && !s.news.pending {
		return
	}
	switch {
	case by == byResigning:
		s.drop(Drop{Why: "kstate resigns"})
	case by == byLosingRole:
		s.drop(Drop{Why: "kstate has lost the role of controller"})
	case by == unattended && s.awaitsLossyElection():
		why := "an election that can lose records needs the operator"
		if outdated := s.outdated(allWork); outdated != nil {
			why = outdatedText(outdated)
		}
		s.drop(Drop{Why: why})
	}
}

// awaitsLossyElection reports whether the controller has been asked, or is about to be asked, for an election that can
// lose records, and has not written it yet.
func (s *Session) awaitsLossyElection() bool {
	return s.describe().lossyElection || s.opt.ElectsUncleanly != nil && s.opt.ElectsUncleanly()
}

func (s *Session) findLossyElection() bool {
	for _, q := range s.events() {
		if e, ok := s.undecidedElection(q); ok && e.strategy == model.OfflineUncleanStrategy {
			return true
		}
		if asked, ok := q.Event.(*model.ApiPartitionReassignment); ok && slices.ContainsFunc(asked.Request.Partitions, s.invitesUncleanElection) {
			return true
		}
		if _, ok := s.requestedElection(q.Event); ok && q.Seq == s.opt.Engine.EventSeq() && slices.ContainsFunc(s.work.choices, isUnclean) {
			return true
		}
	}
	return false
}

// invitesUncleanElection reports whether a reassignment adds an empty replica to a partition that has no replica in
// sync, and whose topic lets the controller elect any.
func (s *Session) invitesUncleanElection(to model.ReassignmentTarget) bool {
	v := s.opt.Engine.View()
	adds := len(model.Without(to.Target, v.Assignment(to.TopicPartition).Replicas)) > 0
	return adds && !slices.ContainsFunc(v.Partition(to.TopicPartition).ISR(), s.isRegistered) && s.allowsUnclean(to.Topic)
}

func (s *Session) allowsUnclean(topic string) bool {
	allowed, _ := engine.UncleanAllowed(s.opt.Engine.Config().BrokerConfig, s.znode(model.TopicConfigPath(topic)))
	return allowed
}

func isUnclean(choice *model.Elect) bool { return choice.Verdict.Unclean }

// mayTake reports whether the next step may be taken now. From a change of the brokers during a hold until the
// controller has handled it, a step waits for their registrations, and is not taken if it is outdated.
func (s *Session) mayTake() bool {
	switch {
	case s.dropDue != nil:
		return false
	case !s.news.pending || !s.protectsCluster() || s.onStandby() || s.resigning:
		return true
	case !s.news.isFresh():
		return false
	}
	sc := nextWrite
	if s.unreviewed {
		sc = allWork
	}
	outdated := s.outdated(sc)
	switch {
	case outdated == nil:
		s.unreviewed = false
		return true
	case s.releasedBy == unattended && !s.holds():
		s.drop(Drop{Why: outdatedText(outdated)})
	default:
		s.pause("the step is outdated")
		s.notice(model.Warn, "the step was not taken: "+outdatedText(outdated))
	}
	return false
}

func outdatedText(o *model.Outdated) string { return o.Change + ", so it would " + o.Cost }

// dropStep carries out the operator's command to drop the held step, or to abandon its request.
func (s *Session) dropStep(c model.DropStep) {
	request, outdated := s.heldRequest(), s.outdated(allWork)
	refusal := ""
	switch {
	case !s.holds() || !s.stepper.isManual():
		refusal = "the controller is not paused"
	case s.inFlight.hasEventStep():
		refusal = "the last step still waits for ZooKeeper"
	case c.Position != 0 && c.Position != s.position():
		refusal = fmt.Sprintf("the controller has moved on to step %d, you saw step %d", s.position(), c.Position)
	case !c.Abandon && outdated == nil:
		refusal = "the step is not outdated"
	case c.Abandon && request == nil:
		refusal = "the controller is not working on an election, a deletion or a reassignment"
	case c.Abandon && request.TooLate != "":
		refusal = "it is too late for " + request.What + ": " + request.TooLate
	}
	if refusal != "" {
		s.notice(model.Warn, "nothing was dropped: "+refusal)
		return
	}
	d := Drop{Abandoned: c.Abandon, Withdraw: request.Withdrawn(c)}
	if c.Abandon {
		d.Why = "you abandoned " + request.What
	} else {
		d.Why = outdatedText(outdated)
	}
	s.drop(d)
	s.role.postponePause()
	s.resume()
}

// drop ends the term without the held step. If ZooKeeper has yet to answer the last step, that happens afterwards.
func (s *Session) drop(d Drop) {
	if s.dropDue == nil {
		s.dropDue = &d
	}
	s.dropIfDue()
}

// dropIfDue drops the step that drop has put off, once nothing is in flight.
func (s *Session) dropIfDue() {
	d := s.dropDue
	if d == nil || s.inFlight.hasEventStep() {
		return
	}
	s.dropDue = nil
	d.Step, d.Request = s.opt.Engine.At(), s.heldRequest()
	if s.opt.Dropping != nil {
		s.opt.Dropping(*d)
	}
	s.role.beginRenewal()
	s.dropped = d
	s.news.clear()
	s.failWaiters(fmt.Errorf("%w: %s", ErrDropped, d.Why))
	if s.leaders.run != nil {
		s.stopLeaders(d.Why)
	}
	s.acceptNow(&model.StepDropped{Why: d.Why, Withdraw: d.Withdraw})
	if !d.Abandoned {
		s.reportDrop(model.Warn, d.String())
	}
}

// reportDrop gives a notice that the screen keeps: the notices of the requests that end with a drop follow at once.
func (s *Session) reportDrop(level model.Level, text string) {
	s.notice(level, text)
	s.dropNotice = &model.Notice{At: s.opt.Clock(), Level: level, Text: text}
}

// String says what is dropped and why, and whether a request is gone with it.
func (d Drop) String() string {
	text := "the step was dropped: " + d.Why
	if r := d.Request; r != nil && r.InMemory && !d.Abandoned {
		text += ". The request for " + r.What + " is gone"
	}
	return text
}

// finishDrop reports how the event after a dropped step has ended.
func (s *Session) finishDrop(end *model.End) {
	d := s.dropped
	switch end.Event.Event.(type) {
	case *model.NewTerm, *model.Expire, *model.ShutdownEventThread:
	default:
		return
	}
	s.dropped = nil
	s.role.endRenewal()
	if d == nil || !d.Abandoned {
		return
	}
	_, renewed := end.Event.Event.(*model.NewTerm)
	var failure error
	switch {
	case !renewed || !s.opt.Engine.IsActive():
		failure = errors.New("kstate has lost the role of controller")
	case end.Err != nil:
		failure = end.Err
	}
	if failure != nil {
		s.reportDrop(model.Error, fmt.Sprintf("%s may not be abandoned: %v", d.Request.What, failure))
	} else {
		s.reportDrop(model.Info, d.Request.What+" is abandoned"+preventionText(d.Withdraw))
		s.work.topics, s.work.moves = nil, nil
	}
	for _, topic := range d.Withdraw.Deletions {
		if !s.opt.Engine.View().IsQueued(topic) {
			delete(s.deletions, topic)
		}
	}
	if s.opt.Abandoned != nil {
		s.opt.Abandoned(*d, failure)
	}
}

// preventionText names the settings that an abandonment has changed.
func preventionText(w model.Withdrawal) string {
	switch {
	case w.ForbidUnclean != nil:
		return ", and " + model.UncleanSetting + " is now false for " + nameFew(w.ForbidUnclean, "topic")
	case w.StopBalancer:
		return ", and kstate's balancer is off"
	}
	return ""
}

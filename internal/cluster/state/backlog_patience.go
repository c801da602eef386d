package state

import (
	"slices"
	"time"
)

// A controller needs time to elect leaders, and meanwhile the znodes look like those of a stuck controller or of an
// interrupted deletion. This file alone decides how much time it gets.

// Patience names the work that a controller is being given time to finish.
type Patience uint8

// The kinds of work. SuspendsJudgement depends on their order.
const (
	NoPatience  Patience = iota
	ForFailure           // a broker has just gone down
	ForReturn            // partitions are waiting for a broker that has just returned to be elected
	ForTakeover          // a new controller has yet to replace dead brokers or elect leaders
	ForVacancy           // the controller has just gone, and the brokers are electing the next one
)

// SuspendsJudgement reports whether kstate should advise waiting, and call no change safe or harmful. A broker's
// failure doesn't qualify, because the znodes already show what the controller will make of it.
func (p Patience) SuspendsJudgement() bool { return p > ForFailure }

// String describes the work as a clause, or returns "" for NoPatience.
func (p Patience) String() string {
	switch p {
	case ForFailure:
		return "the controller has only just seen a broker go down"
	case ForReturn:
		return "the controller has yet to elect a broker that has just returned"
	case ForTakeover:
		return "the controller is new and has not finished taking over"
	case ForVacancy:
		return "the controller has only just gone and the next one has yet to be elected"
	}
	return ""
}

// Patience returns the work that the controller is being given time to finish. It returns NoPatience if that work is
// done, its time is up, or the backlog shows that the controller is in trouble or part of a ControllerLoop.
func (b *Backlog) Patience() Patience { return b.patience }

// AwaitsElection reports whether a topic has leaderless partitions that the controller is still being given time to
// elect a leader for.
func (b *Backlog) AwaitsElection(topic string) bool {
	return b.patience.SuspendsJudgement() && b.Status(TaskID{Kind: ElectLeader, Topic: topic}) == InProgress
}

// choosePatience returns the value for Backlog.Patience. The tasks must already have their statuses.
func (b *Backlog) choosePatience(t *Timing) Patience {
	isInTrouble := b.stopped || b.confirmedEdit != RoleUnedited || b.Tasks(Neglected) != nil
	if isInTrouble || t.Supervised {
		return NoPatience
	}

	hasLeaderless := b.hasTask(ElectLeader, InProgress)
	hasFailure := b.hasTask(ReplaceBroker, InProgress, AgeUnknown) || b.deadFollower
	hasFailureWhileNew := hasFailure && b.isTakingOver(t)
	switch {
	case b.lacksController && t.isYoungerThan(t.Vacated, t.RecheckAfter):
		return ForVacancy
	case !b.wasListed():
		return NoPatience // no controller is at work
	case hasLeaderless && b.isTakingOver(t), hasFailureWhileNew && b.inheritedFailure:
		return ForTakeover
	case hasLeaderless:
		return ForReturn
	case hasFailureWhileNew, b.hasTask(ReplaceBroker, InProgress), t.sawBrokerJustGo():
		return ForFailure
	}
	return NoPatience
}

// hasTask reports whether there is a task of the given kind with any of the given statuses.
func (b *Backlog) hasTask(kind TaskKind, status ...TaskStatus) bool {
	matches := func(t Task) bool { return t.Kind == kind && slices.Contains(status, t.Status) }
	return slices.ContainsFunc(b.tasks, matches)
}

// isTakingOver reports whether the controller may not have finished its failover.
// Kafka: KafkaController.onControllerFailover.
func (b *Backlog) isTakingOver(t *Timing) bool { return b.mayBeAtWork(t, b.electedAt, t.TakeoverTime) }

// mayBeAtWork reports whether the controller may still be busy with work that became ready at the given
// time, by ZooKeeper's clock. It gets the allowed time, and then more for as long as it keeps writing.
// That ends when the work is overdue, because the znodes don't show which work a write belongs to.
func (b *Backlog) mayBeAtWork(t *Timing, readyAt int64, allowed time.Duration) bool {
	if allowed == 0 {
		return false
	}
	ready := t.toLocalTime(readyAt)
	if t.isYoungerThan(ready, allowed+b.takeoverAllowance) {
		return true
	}

	longestGap := min(allowed, failoverTime) + b.takeoverAllowance
	keepsWriting := t.isYoungerThan(t.toLocalTime(b.lastWriteAt), longestGap)
	return keepsWriting && t.isYoungerThan(ready, t.overdueAfter())
}

// electionStatus returns the status of an ElectLeader task. Even when its time is up, the task doesn't prove that
// the controller has stopped, because a failed log directory or an interrupted deletion leaves the same znodes.
func (b *Backlog) electionStatus(task *Task, t *Timing) TaskStatus {
	isHandlingReturn := b.mayBeAtWork(t, task.readyAt, t.ReturnTime)
	if isHandlingReturn || (task.inherited && b.isTakingOver(t)) {
		return InProgress
	}
	return Unexplained
}

// sawBrokerJustGo reports whether a broker went down too recently for a recheck to have confirmed anything.
func (t *Timing) sawBrokerJustGo() bool {
	for _, departed := range t.Departed {
		if t.Watched && t.isYoungerThan(departed, t.RecheckAfter) {
			return true
		}
	}
	return false
}

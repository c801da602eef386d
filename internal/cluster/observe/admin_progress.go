package observe

// This file reports the progress of the changes that the operator has confirmed. Many writes, such
// as that of a topic deletion, only ask the controller to act. An Administration therefore polls each
// written change until it has taken effect, even if the dashboard has moved on to a newer plan.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

const (
	// progressPollPeriod limits how often the written changes are polled, because some of them check
	// many partitions.
	progressPollPeriod = 200 * time.Millisecond
	// followTimeout limits how long a change is followed. One that waits for a broker may never finish.
	followTimeout = time.Hour
)

// A writtenChange is a cluster change that has been written but is still taking effect.
type writtenChange struct {
	operation Operation
	progress  *command.PlanProgress // replaced rather than modified, because frames share it
	writtenAt time.Time
}

// UnderWay returns the numbers of the confirmed plans that are still being written or taking effect.
func (a *Administration) UnderWay() []uint64 {
	var numbers []uint64
	if a.isWriting() {
		numbers = append(numbers, a.outcome.Number)
	}
	for _, change := range a.takingEffect {
		numbers = append(numbers, change.progress.Number)
	}
	return numbers
}

// startFollowing reports that the current plan has been written, and adds it to the polled changes.
func (a *Administration) startFollowing(operation Operation, message string) {
	change := &writtenChange{
		operation: operation,
		writtenAt: time.Now(),
		progress:  nextProgress(a.outcome, "written", command.PlanLine{Text: message}),
	}
	a.takingEffect = append(a.takingEffect, change)

	a.host.Notice(model.Info, text.Printable(a.plan.What+": "+message))
	a.showProgress(change)
}

// Follow polls the progress of the changes that have been written. It also starts planning any
// command that had to wait for the cluster to be read.
func (a *Administration) Follow() {
	if a.queued != nil && a.job == noJob && a.clusterIsCurrent() {
		a.startQueuedPlan()
	}
	a.reportInterruptedWrite()
	a.pollChangesIfDue()
}

// pollChangesIfDue polls the written changes, and stops following those that are done.
func (a *Administration) pollChangesIfDue() {
	now := time.Now()
	if len(a.takingEffect) == 0 || !a.clusterIsCurrent() || now.Sub(a.polledAt) < progressPollPeriod {
		return
	}
	a.polledAt = now

	for _, change := range a.takingEffect {
		a.pollChange(change, now)
	}
	a.takingEffect = slices.DeleteFunc(a.takingEffect, func(c *writtenChange) bool { return c.progress.Done })
}

// pollChange polls a written change and publishes any new progress.
func (a *Administration) pollChange(change *writtenChange, now time.Time) {
	state, line, done := change.operation.Poll(a.host.CurrentCluster(), now)
	plan := change.operation.Plan()
	previous := change.progress

	// Leaders are moved in batches, for which there is no time limit.
	movesLeaders := plan.Leaders != nil
	if !done && !movesLeaders && now.Sub(change.writtenAt) > followTimeout {
		done = true
		line.Level = model.Warn
		line.Text = fmt.Sprintf("stopped watching after %v; last seen: %s", followTimeout, line.Text)
	}

	// A new state deserves a notice. A new line in the same state only extends the progress.
	stateChanged := done || state != previous.State
	lineChanged := line.Text != previous.Lines[len(previous.Lines)-1].Text
	if !stateChanged && !lineChanged {
		return
	}
	if stateChanged {
		a.host.Notice(line.Level, text.Printable(progressNotice(plan, state, line)))
	}
	if done && a.leaderMove != nil && a.leaderMove.Number == previous.Number {
		a.endLeaderMove(a.leaderMove.Leaders.Result(a.administrator.Batches()))
	}

	change.progress = nextProgress(previous, state, line)
	change.progress.Done = done
	a.showProgress(change)
}

// progressNotice announces a change's new state in one sentence, as in "delete topic orders: done; the topic is gone".
func progressNotice(plan *command.Plan, state string, line command.PlanLine) string {
	if details, namesState := strings.CutPrefix(line.Text, state+": "); namesState {
		return plan.What + ": " + state + "; " + details
	}
	return plan.What + ": " + line.Text
}

// showProgress requests a new frame. If change belongs to the current plan, the frame will include
// its progress.
func (a *Administration) showProgress(change *writtenChange) {
	if a.plan != nil && a.plan.Number == change.progress.Number {
		a.outcome = change.progress
	}
	a.host.Changed()
}

// nextProgress returns a new PlanProgress in the given state, with line appended to the lines of
// previous.
func nextProgress(previous *command.PlanProgress, state string, line command.PlanLine) *command.PlanProgress {
	if line.At == 0 {
		line.At = time.Now().UnixMilli()
	}
	return &command.PlanProgress{
		Number: previous.Number,
		State:  state,
		Lines:  append(slices.Clone(previous.Lines), line),
	}
}

// beginLeaderMove notes in the history that plan starts moving leaders.
func (a *Administration) beginLeaderMove(plan *command.Plan) {
	a.leaderMove = plan
	a.host.Remark(&model.Remarked{Text: text.Printable(plan.What), Leaders: model.Begins})
}

// endLeaderMove notes in the history that the move has ended, with the given summary.
func (a *Administration) endLeaderMove(summary string) {
	a.leaderMove = nil
	a.host.Remark(&model.Remarked{Text: text.Printable(summary), Leaders: model.Ends})
}

package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// This file builds the final report of a batchRun. Its texts embed the rollout's summary, such as
// "3 of 4 partitions elected; not t-1: broker 2 is down".

// A runStatus is a pair of Progress.State and Progress.Result that a batchRun can report.
type runStatus struct {
	state  string
	result Result
}

var (
	runDone      = runStatus{"done", Done}
	runAbandoned = runStatus{"abandoned", Refused} // the operator has withdrawn its request

	// The run has fallen short of its goal.
	runPartlyDone     = runStatus{"partly", PartlyDone}
	runChangedNothing = runStatus{"refused", PartlyDone} // its batches are finished, but no partition is as planned
	runStopped        = runStatus{"stopped", PartlyDone} // the operator or an error has cut it short

	// The result is not known.
	runInProgress     = runStatus{"running", Ongoing}
	runNotAwaited     = runStatus{"requested", Ongoing} // kstate doesn't wait for its last step
	runStoppedInDoubt = runStatus{"stopped", Ongoing}   // an error has left the outcome of a step unknown
)

// A runEnding says how a batchRun has ended.
type runEnding struct {
	status runStatus
	text   string
	err    error // for the caller of the run; nil if it has succeeded
}

// failedRunEnding returns an ending whose text is also its error.
func failedRunEnding(status runStatus, text string) runEnding {
	return runEnding{status: status, text: text, err: errors.New(text)}
}

// doubtfulRunEnding is like failedRunEnding, but its error says that the outcome is unknown.
func doubtfulRunEnding(status runStatus, text string) runEnding {
	return runEnding{status: status, text: text, err: source.Unknown(errors.New(text))}
}

// finalReport returns the last progress update of a run.
func (r *batchRun) finalReport(ending runEnding) *Progress {
	pending := r.rollout.Pending()
	slices.SortFunc(pending, model.TopicPartition.Compare)
	batchProgress := r.rollout.Progress()
	batchProgress.Over = true

	return &Progress{
		State:            ending.status.state,
		Text:             ending.text,
		Result:           ending.status.result,
		Elections:        r.results.elections,
		Rejected:         r.results.rejectedReorders,
		OffPlan:          r.rollout.Misses(),
		Pending:          pending,
		Batches:          batchProgress,
		GiveBackCommands: r.giveBackCommands(),
	}
}

// ending says how the run has ended, given the error of runBatches.
func (r *batchRun) ending(runErr error) runEnding {
	if cause, ok := errors.AsType[*runAbandonedError](context.Cause(r.stopCtx)); ok {
		return r.endAbandoned(cause.abandonment)
	}

	switch {
	case runErr == nil:
		return r.endCompleted()
	case errors.Is(runErr, errSkipFinalWait):
		return r.endWithoutWaiting()
	case errors.Is(runErr, errUnfinished):
		return r.endUnfinished(runErr)
	default:
		return r.endStopped(runErr)
	}
}

// endAbandoned ends a run whose request the operator is withdrawing. It waits until the result of the
// withdrawal is known.
func (r *batchRun) endAbandoned(abandonment *Abandonment) runEnding {
	if confirmed := abandonment.await(); !confirmed {
		return doubtfulRunEnding(runPartlyDone, unconfirmedWithdrawalText+"; "+r.rollout.Text())
	}
	return failedRunEnding(runAbandoned, r.rollout.Abandoned())
}

// endCompleted ends a run that has finished all its batches.
func (r *batchRun) endCompleted() runEnding {
	failed := findFailedLeaders(r.results.elections)
	text := r.completionText(failed)
	changedPartitions := r.rollout.Done()
	switch {
	case !r.fallsShort():
		return runEnding{status: runDone, text: text}
	case changedPartitions == 0 && failed == nil:
		return failedRunEnding(runChangedNothing, text)
	default:
		return failedRunEnding(runPartlyDone, text)
	}
}

// completionText summarizes a run that has finished all its batches. It begins with the failed leaders, if any.
func (r *batchRun) completionText(failed *failedLeadersError) string {
	shortfall := leaders.Shortfall(r.plan.Leaders)
	if failed == nil {
		return joinReportClauses(r.rollout.Text(), shortfall, r.unconfirmedLeadersClause())
	}
	summary := joinReportClauses(r.rollout.Text(failed.partitions...), shortfall)
	return failed.explain("The run ended with " + summary)
}

// fallsShort reports whether a partition has not ended up as planned, or the plan itself omits part of the goal.
func (r *batchRun) fallsShort() bool {
	return len(r.rollout.Misses()) > 0 || leaders.Shortfall(r.plan.Leaders) != ""
}

// endWithoutWaiting ends a run with a timeout of 0, which has written its last step. The new leaders
// of any earlier batches have not failed to take over, or the run would have stopped.
func (r *batchRun) endWithoutWaiting() runEnding {
	summary := notFollowedText
	if finishedBatches := r.rollout.Progress().Batch; finishedBatches > 0 {
		summary = fmt.Sprintf("%s; the rest is %s", r.rollout.Text(), notFollowedText)
	}
	text := joinReportClauses(summary, leaders.Shortfall(r.plan.Leaders), r.unconfirmedLeadersClause())

	if r.fallsShort() {
		return failedRunEnding(runPartlyDone, text)
	}
	return runEnding{status: runNotAwaited, text: text}
}

// endUnfinished ends a run that has given up waiting for a step, which the controller may still finish.
func (r *batchRun) endUnfinished(runErr error) runEnding {
	text := fmt.Sprintf("%v; %s", runErr, r.rollout.Text())

	var err error
	if r.stopCtx.Err() != nil {
		err = fmt.Errorf("written, but kstate was stopped before it finished: %s", text)
	} else {
		err = fmt.Errorf("written, but not finished within %v: %s", r.stepTimeout(), text)
	}
	return runEnding{status: runInProgress, text: text, err: source.Unknown(err)}
}

// endStopped ends a run that the operator or an error has cut short.
func (r *batchRun) endStopped(runErr error) runEnding {
	if errors.Is(runErr, errInterrupted) {
		return failedRunEnding(runStopped, r.rollout.Interrupted())
	}

	if failed, ok := errors.AsType[*failedLeadersError](runErr); ok {
		finishedBatches := r.rollout.Progress().Batch
		howFar := fmt.Sprintf("The run stopped after %d of %d batches, with %s",
			finishedBatches, len(r.batches.list), r.rollout.Text(failed.partitions...))
		return failedRunEnding(runStopped, failed.explain(howFar))
	}

	text := r.rollout.Stopped(runErr.Error())
	if _, outcomeIsUnknown := errors.AsType[*source.UnknownError](runErr); outcomeIsUnknown {
		return doubtfulRunEnding(runStoppedInDoubt, text)
	}
	return failedRunEnding(runStopped, text)
}

// unconfirmedLeadersClause names the new leaders that got more partitions although kstate could not
// confirm their first. It returns "" if there are none.
func (r *batchRun) unconfirmedLeadersClause() string {
	if len(r.results.unconfirmedLeaders) == 0 {
		return ""
	}
	return fmt.Sprintf("kstate went on although it could not confirm that %s took over",
		model.NameBrokers(r.results.unconfirmedLeaders))
}

// joinReportClauses joins the clauses that aren't empty with semicolons.
func joinReportClauses(clauses ...string) string {
	return strings.Join(slices.DeleteFunc(clauses, func(clause string) bool { return clause == "" }), "; ")
}

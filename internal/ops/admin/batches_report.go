package admin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file builds the final report of a batchRun. Its texts embed the rollout's summary, such as
// "3 of 4 partitions elected; not t-1: broker 2 is down".

// A runEnding says how a batchRun has ended.
type runEnding struct {
	state  string // for Progress.State
	result Result
	text   string
	err    error // for the caller of the run; nil if it has succeeded
}

// failedRunEnding returns the ending of a run that has not reached its goal. The text is also its error.
func failedRunEnding(state, text string) runEnding {
	return runEnding{state: state, result: Partly, text: text, err: errors.New(text)}
}

// conclude returns the run's final report and the error for the operator, given the error of runBatches.
func (r *batchRun) conclude(runErr error) (*Progress, error) {
	// The batches aren't in partition order, because they begin with one partition for each new leader.
	pending := r.rollout.Pending()
	slices.SortFunc(pending, model.TopicPartition.Compare)
	slices.SortFunc(r.results.elections, func(a, b ElectionOutcome) int { return a.Compare(b.TopicPartition) })

	counts := r.rollout.Progress()
	counts.Over = true

	ending := r.ending(runErr)
	return &Progress{
		State:            ending.state,
		Text:             ending.text,
		Result:           ending.result,
		Elections:        r.results.elections,
		Denied:           r.results.rejectedReorders,
		Missed:           r.rollout.Misses(),
		Pending:          pending,
		Batches:          counts,
		GiveBackCommands: r.giveBackCommands(),
	}, ending.err
}

func (r *batchRun) ending(runErr error) runEnding {
	if abandonment, ok := errors.AsType[*Abandonment](context.Cause(r.stopCtx)); ok {
		return r.endAbandoned(abandonment)
	}

	switch {
	case runErr == nil:
		return r.endCompleted()
	case errors.Is(runErr, errNotFollowed):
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
		text := fmt.Sprintf("%v; %s", abandonment, r.rollout.Text())
		return runEnding{state: "partly", result: Partly, text: text, err: source.Unknown(errors.New(text))}
	}

	text := r.rollout.Abandoned()
	return runEnding{state: "abandoned", result: Refused, text: text, err: errors.New(text)}
}

// endCompleted ends a run that has finished all its batches. If it has reached its goal, the file with
// the previous replica order is marked as finished.
func (r *batchRun) endCompleted() runEnding {
	shortfall := leaders.Shortfall(r.plan.Leaders) // why the plan itself falls short of the goal, or ""
	takeoverErr := findFailedLeaders(r.results.elections)

	var text string
	if takeoverErr == nil {
		text = joinReportClauses(r.rollout.Text(), shortfall, r.unconfirmedLeadersClause())
	} else {
		summary := joinReportClauses(r.rollout.Text(takeoverErr.partitions...), shortfall)
		text = takeoverErr.explain("The run ended with " + summary)
	}

	if len(r.rollout.Misses()) > 0 || shortfall != "" {
		if changedNothing := r.rollout.Done() == 0 && takeoverErr == nil; changedNothing {
			return failedRunEnding("refused", text)
		}
		return failedRunEnding("partly", text)
	}

	var err error
	if file := r.plan.election.orderFile; file != nil {
		err = file.Finish()
	}
	return runEnding{state: "done", result: Done, text: text, err: err}
}

// endWithoutWaiting ends a run with a timeout of 0, which has written its last step but doesn't wait
// for it. The new leaders of any earlier batches have not failed to take over, or it would have stopped.
func (r *batchRun) endWithoutWaiting() runEnding {
	summary := notFollowedText
	if finishedBatches := r.rollout.Progress().Batch; finishedBatches > 0 {
		summary = fmt.Sprintf("%s; the rest is %s", r.rollout.Text(), notFollowedText)
	}
	shortfall := leaders.Shortfall(r.plan.Leaders)
	text := joinReportClauses(summary, shortfall, r.unconfirmedLeadersClause())

	if len(r.rollout.Misses()) > 0 || shortfall != "" {
		return failedRunEnding("partly", text)
	}
	return runEnding{state: "requested", result: Open, text: text}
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
	return runEnding{state: "running", result: Open, text: text, err: source.Unknown(err)}
}

// endStopped ends a run that the operator or an error has cut short.
func (r *batchRun) endStopped(runErr error) runEnding {
	if errors.Is(runErr, errInterrupted) {
		return failedRunEnding("stopped", r.rollout.Interrupted())
	}

	if takeoverErr, ok := errors.AsType[*failedLeadersError](runErr); ok {
		counts := r.rollout.Progress()
		howFar := fmt.Sprintf("The run stopped after %d of %d batches, with %s",
			counts.Batch, counts.Of, r.rollout.Text(takeoverErr.partitions...))
		return failedRunEnding("stopped", takeoverErr.explain(howFar))
	}

	text := r.rollout.Stopped(runErr.Error())
	if _, outcomeIsUnknown := errors.AsType[*source.UnknownError](runErr); outcomeIsUnknown {
		return runEnding{state: "stopped", result: Open, text: text, err: source.Unknown(errors.New(text))}
	}
	return failedRunEnding("stopped", text)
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

// giveBackCommands returns a command for each new leader that has failed to take over, which moves those
// partitions away from it again. It leaves out unclean elections and partitions that had no leader before.
func (r *batchRun) giveBackCommands() (commands []string) {
	takeoverFailed := map[model.TopicPartition]bool{}
	for _, o := range r.results.elections {
		takeoverFailed[o.TopicPartition] = o.leaderFailedToTakeOver()
	}

	byNewLeader := map[int32][]command.LeaderChange{}
	for _, change := range slices.Concat(r.batches.list...) {
		canGiveBack := change.OldLeader != model.NoLeader && !change.Unclean
		if takeoverFailed[change.TopicPartition] && canGiveBack {
			byNewLeader[change.Leader] = append(byNewLeader[change.Leader], change)
		}
	}

	for _, id := range slices.Sorted(maps.Keys(byNewLeader)) {
		if len(byNewLeader[id]) > 1 {
			commands = append(commands, fmt.Sprintf("kstate elect drain --broker %d", id))
			continue
		}
		change := byNewLeader[id][0]
		commands = append(commands, fmt.Sprintf("kstate elect run --leader %d --topic %s --partition %d",
			change.OldLeader, finding.QuoteTopic(change.Topic), change.Partition))
	}
	return commands
}

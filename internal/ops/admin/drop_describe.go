package admin

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// This file tells the operator what it means to drop the pending step of kstate's own controller, which
// then starts a new epoch. A drop can also abandon requests, such as an election or a topic deletion, so
// that the new epoch won't resume them. Each frame.HeldRequest brings its own sentences about that.

// title returns the title of the drop's plan, and the word that the operator types to confirm it.
func (d *stepDrop) title() (title, confirmWord string) {
	switch len(d.abandoned) {
	case 0:
		return "drop the outdated step", "drop"
	case 1:
		return fmt.Sprintf("abandon %s", d.abandoned[0].What), "abandon"
	default:
		return fmt.Sprintf("abandon %s along with %s", d.abandoned[0].What, d.abandoned[1].What), "abandon"
	}
}

// warnOfRebalance warns if the automatic leader balancer will move leaders in the new epoch.
func (d *stepDrop) warnOfRebalance(p *Plan, before decodedSnapshot) {
	if d.cmd.Abandon && d.frame.Pause.Request.Withdrawal.StopBalancer {
		return // the abandoned request's own sentences mention the balancer
	}
	if on, _ := before.snap.Config.Settings.Switch(config.AutoRebalance); !on {
		return
	}
	if count := countImbalanced(before.cluster); count > 0 {
		p.warnOf(sideEffect, "%s", balancerWarning(count))
	}
}

// describe completes a plan that so far describes only the new epoch.
func (d *stepDrop) describe(p *Plan) {
	p.Outcome = d.outcome(p.Outcome)

	for _, request := range slices.Backward(d.abandoned) {
		if request.Lost != "" {
			p.Rescues = true // abandoning comes too late to undo everything
			p.warnOf(lossOfRecords, "%s", request.Lost)
		}
	}

	if run := d.stoppedBatchRun(); run != nil && (run.Of > 1 || !run.OnlyElects) {
		// The run is more than the single election that the title names.
		p.Notes = append(p.Notes, fmt.Sprintf(noteDropStopsBatches, run.What))
	}

	current := d.frame.Pause.Request
	keepsCurrent := current != nil && !slices.Contains(d.abandoned, current)
	if keepsCurrent && len(d.abandoned) > 0 {
		p.Notes = append(p.Notes, fmt.Sprintf("this will not withdraw %s", current.What))
	}
}

const noteDropStopsBatches = "this will also stop: %s. Completed batches and any new replica order will remain; " +
	"to undo a balance or drain, run kstate elect restore"

// outcome returns a paragraph that says what becomes of each abandoned request, then of any failed
// brokers, and ends with the given sentences about the new epoch. It is built from the end.
func (d *stepDrop) outcome(newEpoch string) string {
	paragraph := newEpoch
	if failedBrokers := d.frame.Pause.Gone; failedBrokers != nil {
		paragraph = fmt.Sprintf("First kstate will take %s out of the ISRs, as after any failure. %s",
			model.NameBrokers(failedBrokers), paragraph)
	}
	for _, request := range slices.Backward(d.abandoned) {
		paragraph = d.prependAbandonment(request, paragraph)
	}
	return paragraph
}

// prependAbandonment returns sentences on what abandoning r means, followed by rest. They say what r has
// done so far, which state the cluster returns to, and whether the controller would repeat the work.
func (d *stepDrop) prependAbandonment(r *frame.HeldRequest, rest string) string {
	var prevention string
	if d.cmd.Prevent && r.Prevention != "" {
		prevention = fmt.Sprintf("To prevent that, kstate will %s.", r.Prevention)
	}
	paragraph := joinWithSingleSpaces(r.Done, r.Returns, r.Repeats, prevention, rest)

	if run := d.stoppedBatchRun(); run != nil && !run.OnlyElects {
		paragraph = "Replicas that were already reordered stay so. " + paragraph
	}
	if len(d.abandoned) > 1 {
		return fmt.Sprintf("For %s: %s", r.What, paragraph)
	}
	return paragraph
}

// stoppedBatchRun returns the batched leadership change that the drop will stop, or nil. Abandoning any
// request other than a topic deletion stops such a change.
func (d *stepDrop) stoppedBatchRun() *command.BatchProgress {
	stopsBatches := d.cmd.Abandon && d.frame.Pause.Request.Withdrawal.Deletions == nil
	if run := d.frame.Batches; stopsBatches && run != nil && !run.Over {
		return run
	}
	return nil
}

// joinWithSingleSpaces joins sentences, any of which may be empty, with one space between all words.
func joinWithSingleSpaces(sentences ...string) string {
	words := strings.Fields(strings.Join(sentences, " "))
	return strings.Join(words, " ")
}

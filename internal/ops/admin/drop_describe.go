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

// This file tells the operator what it means to drop the pending step of kstate's own, paused controller,
// which then starts a new epoch. A drop can also abandon requests, such as an election or a topic deletion,
// so that the new epoch won't resume them.

// A stepDrop holds the facts that the operator is told about a drop.
type stepDrop struct {
	// abandoned has at most two requests: the one that the controller is working on, and the topic deletions
	// that the operator is stepping through.
	abandoned []*frame.HeldRequest
	kept      *frame.HeldRequest // the request that the controller is working on, unless it is abandoned

	preventsRepeats  bool // kstate will keep the controller from redoing the abandoned work, if it can
	explainsBalancer bool // the description of an abandoned request already mentions the leader balancer

	stoppedRun    *command.BatchProgress // the batched leadership change that the drop stops, or nil
	failedBrokers []int32                // the brokers to take out of the ISRs first
}

// newStepDrop works out what cmd means for the controller that is paused in frame f.
func newStepDrop(f *frame.Frame, cmd command.DropStep) *stepDrop {
	d := &stepDrop{preventsRepeats: cmd.Prevent, failedBrokers: f.Pause.Gone}

	current := f.Pause.Request
	steppedDeletions := f.Pause.Stepped
	if current != nil && current != steppedDeletions {
		if cmd.Abandon {
			d.abandoned = append(d.abandoned, current)
		} else {
			d.kept = current
		}
	}
	if steppedDeletions != nil { // they exist only in the controller's memory, so every drop abandons them
		d.abandoned = append(d.abandoned, steppedDeletions)
	}

	if cmd.Abandon && current != nil {
		d.explainsBalancer = current.Withdrawal.StopBalancer

		isDeletion := current.Withdrawal.Deletions != nil
		if f.Batches != nil && !f.Batches.Over && !isDeletion {
			d.stoppedRun = f.Batches
		}
	}
	return d
}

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

// describeDrop completes a plan that so far describes only the new epoch.
func (p *Plan) describeDrop(d *stepDrop, before decodedSnapshot) {
	p.Outcome = d.outcome(p.Outcome)

	balancerIsOn, _ := before.snap.Config.Settings.Switch(config.AutoRebalance)
	if balancerIsOn && !d.explainsBalancer {
		if count := countImbalanced(before.cluster); count > 0 {
			p.warnOf(sideEffect, "%s", balancerWarning(count))
		}
	}

	// Warn of what is already lost, beginning with the stepped deletions, which are last in the list.
	for _, request := range slices.Backward(d.abandoned) {
		if request.Lost != "" {
			p.Rescues = true // the plan saves only what is left
			p.warnOf(lossOfRecords, "%s", request.Lost)
		}
	}

	if run := d.stoppedRun; run != nil {
		isNamedInTitle := run.OnlyElects && run.Of <= 1 // a single batch of elections is the abandoned request
		if !isNamedInTitle {
			p.Notes = append(p.Notes, fmt.Sprintf(noteDropStopsBatches, run.What))
		}
	}
	if d.kept != nil && len(d.abandoned) > 0 {
		p.Notes = append(p.Notes, fmt.Sprintf("this will not withdraw %s", d.kept.What))
	}
}

const noteDropStopsBatches = "this will also stop: %s. Completed batches and any new replica order will remain; " +
	"to undo a balance or drain, run kstate elect restore"

// outcome returns a paragraph that says what becomes of each abandoned request, then of any failed
// brokers, and ends with the given sentences about the new epoch.
func (d *stepDrop) outcome(newEpoch string) string {
	ending := newEpoch
	if d.failedBrokers != nil {
		ending = fmt.Sprintf("First kstate will take %s out of the ISRs, as after any failure. %s",
			model.NameBrokers(d.failedBrokers), newEpoch)
	}

	switch len(d.abandoned) {
	case 0:
		return ending
	case 1:
		return joinWithSingleSpaces(d.explainAbandoning(d.abandoned[0]), ending)
	default:
		first := d.abandoned[0]
		second := d.abandoned[1]
		aboutSecond := fmt.Sprintf("For %s: %s", second.What, d.explainAbandoning(second))
		paragraph := joinWithSingleSpaces(d.explainAbandoning(first), aboutSecond, ending)
		return fmt.Sprintf("For %s: %s", first.What, paragraph)
	}
}

// explainAbandoning returns sentences on what r has done so far, which state the cluster returns to
// without it, and whether the controller would repeat the work.
func (d *stepDrop) explainAbandoning(r *frame.HeldRequest) string {
	var sentences []string
	if d.stoppedRun != nil && !d.stoppedRun.OnlyElects {
		sentences = append(sentences, "Replicas that were already reordered stay so.")
	}
	sentences = append(sentences, r.Done, r.Returns, r.Repeats)
	if d.preventsRepeats && r.Prevention != "" {
		sentences = append(sentences, fmt.Sprintf("To prevent that, kstate will %s.", r.Prevention))
	}
	return joinWithSingleSpaces(sentences...)
}

// joinWithSingleSpaces joins sentences, any of which may be empty, with one space between all words.
func joinWithSingleSpaces(sentences ...string) string {
	words := strings.Fields(strings.Join(sentences, " "))
	return strings.Join(words, " ")
}

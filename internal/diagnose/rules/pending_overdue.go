package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file words work that stands still without proof against the controller. Its remedies replace those of the
// finding's rule: on a copy every broker answers, so moving the controller would always seem to help.

// standstill sorts such work by the advice that it gets.
type standstill uint8

const (
	noStandstill standstill = iota
	passedOver              // the controller does other work, and not this
	causeUnclear            // a deletion has begun, and waits for a broker or for the controller
	heldByBroker            // a deletion waits for brokers that still have its logs
)

func standstillOfTask(task state.Task) standstill {
	switch {
	case task.Status == state.Blocked:
		return heldByBroker
	case task.Status != state.Overdue:
		return noStandstill
	case task.AwaitsBrokers:
		return causeUnclear
	}
	return passedOver
}

// standstillOf is noStandstill for what clients meet now, and for mere infos: their own remedies apply.
func (adv *adviser) standstillOf(f *model.Finding) standstill {
	if f.Severity != model.SeverityWarning {
		return noStandstill
	}
	id, _ := adv.taskOf(f)
	return standstillOfTask(adv.znodes.Backlog().Task(id))
}

// GroupForRemedies is GroupByKind, with the work that stands still set apart.
func (adv *adviser) GroupForRemedies(list []*model.Finding) (out [][]*model.Finding) {
	if adv.tasks(state.Blocked, state.Overdue) == nil {
		return GroupByKind(list)
	}
	var parts [heldByBroker + 1][]*model.Finding
	for _, f := range list {
		kind := adv.standstillOf(f)
		parts[kind] = append(parts[kind], f)
	}
	for _, part := range parts {
		out = append(out, GroupByKind(part)...)
	}
	return out
}

// markOverdue makes a finding at least a warning, and names the possible causes.
func (r *finder) markOverdue(f *model.Finding, task state.Task) {
	if f.Severity == model.SeverityInfo {
		f.Severity = model.SeverityWarning
	}
	if f.Headline == "" {
		detailed(f, ": %s", r.whyOverdue(task))
	} else {
		f.Text += "; " + r.whyOverdue(task)
	}
}

func (c *knownCluster) whyOverdue(task state.Task) string {
	if !task.AwaitsBrokers {
		return "the controller does other work, so it is either far behind or has missed this"
	}
	suspects := ""
	seen := c.replication()
	inNoISR := slices.DeleteFunc(c.hosts(task.Topic), func(id int32) bool { return seen.synced[id] || seen.behind[id] == 0 })
	if len(inNoISR) > 0 {
		suspects = fmt.Sprintf(" (%s %s in sync with no other)", brokers(inNoISR), is(len(inNoISR)))
	}
	return "it has begun, and waits either for a broker that does not delete its replicas" + suspects + ", or for the controller"
}

// adviseOnStandstill has the proposals for findings of one kind of standstill.
func (adv *adviser) adviseOnStandstill(same []*model.Finding) (out []Proposal) {
	switch adv.standstillOf(same[0]) {
	case heldByBroker:
		return each(func(adv *adviser, f *model.Finding) []Plan {
			return adv.reachDeleter(adv.deletionTask(f.Topic).Undeleted[0])
		})(adv, same)
	case causeUnclear:
		for _, plan := range adv.findDeleter() {
			out = append(out, Proposal{Plan: plan})
		}
		return out
	}
	return []Proposal{{Plan: adv.moveUnlessBehind(), Proven: true}}
}

// reachDeleter is for a broker that answers kstate, and does not carry out the controller's request to delete a log.
func (adv *adviser) reachDeleter(id int32) []Plan {
	controller := adv.status().ID
	words := fmt.Sprintf("remove that cause, so that the controller (broker %d) reaches broker %d", controller, id)
	return []Plan{
		then(adv.findCauseAtController(id, connectionFaults), repairNetwork(words, controller, id)),
		adv.restart(id).adding(" if it hangs or has failed to delete, so that the controller repeats its request").withoutTrial(),
	}
}

// findDeleter begins with the look that tells a broker's fault from the controller's.
func (adv *adviser) findDeleter() []Plan {
	first := planOf(action{verb: model.ActionLook, words: "ask the brokers which of them still has logs to delete", command: kstate("audit --ask-brokers")})
	if adv.answers().Asked() {
		first = adv.findCauseAtController(adv.anyAnswering(), "requests to a broker fail, or the controller has stopped")
	}
	move := then(Plan{condition: "if no broker holds up the deletion"}, moveController()).withoutTrial()
	if adv.isOwnController(adv.status().ID) {
		move = move.noting(mayBePaused)
	}
	return []Plan{first, move}
}

// moveUnlessBehind has no facts for programs, because a new controller also works off a long queue.
func (adv *adviser) moveUnlessBehind() Plan {
	return then(Plan{condition: "if the controller is not just behind (its metric EventQueueSize is near 0)"}, moveController())
}

// standstillCauses has a cause for kstate why controller for the first task that is overdue, and the first request that
// is left over.
func (e *explainer) standstillCauses() (causes []model.Cause) {
	if overdue := e.tasks(state.Overdue); len(overdue) > 0 {
		task := overdue[0]
		x := model.Cause{What: workPending, Evidence: []model.Evidence{e.znodeEvidence(task.Path())}}
		if task.AwaitsBrokers {
			x.Subject = fmt.Sprintf("the deletion of %s is overdue: %s", model.Printable(task.Topic), e.whyOverdue(task))
			x.Resumes = e.hints(e.findDeleter()...)
		} else {
			x.Subject = "it " + state.Undone(overdue[:1]) + ", which is overdue: " + e.whyOverdue(task)
			x.Resumes = e.hints(e.moveUnlessBehind())
		}
		causes = append(causes, x)
	}
	if left := e.tasks(state.LeftOver); len(left) > 0 {
		task := left[0]
		causes = append(causes, model.Cause{What: workPending, Resumes: seeTopic(task.Topic),
			Subject:  fmt.Sprintf("an old request about %s was left behind, and waiting does not remove it", model.Printable(task.Topic)),
			Evidence: []model.Evidence{e.znodeEvidence(task.Path())}})
	}
	return causes
}

package observe

import (
	"maps"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// This file checks the operator's confirmation of a plan and starts writing the planned change to the
// cluster. admin_mode.go describes the whole path from a command to its write.

// confirm starts writing the current plan if c is a valid confirmation of it. Otherwise it returns
// why nothing is written.
func (a *Administration) confirm(c command.Consent) error {
	switch {
	case a.job != noJob:
		return a.refuse(model.Warn, "wait: "+string(a.job))
	case !a.isUnconfirmed(c.Number):
		return a.refuse(model.Warn, "nothing was written: there is a newer plan")
	case a.plan.Refused() != "":
		return a.refuse(model.Warn, "cannot "+a.plan.What+": "+a.plan.Refused())
	case a.plan.Nothing != "":
		return a.refuse(model.Warn, "there is nothing to do: "+a.plan.Nothing)
	case !a.plan.Accepts(c.Typed):
		return a.refuse(model.Warn, "nothing was written: type "+a.plan.Asks()+" to confirm")
	}

	a.startWrite()
	return nil
}

func (a *Administration) startWrite() {
	change := a.unconfirmed
	a.unconfirmed = nil
	a.job = writingJob

	a.rememberDeletions(a.plan)
	if a.plan.Leaders != nil {
		a.beginLeaderMove(a.plan)
	}
	empty := &command.PlanProgress{Number: a.plan.Number}
	a.outcome = nextProgress(empty, command.PlanWriting, command.PlanLine{Text: "writing"})
	a.host.Changed()

	results := a.results
	go func() {
		message, err := change.Write()
		results <- AdminResult{job: writingJob, change: change, message: message, err: err}
	}()
}

// rememberDeletions adds the topics that plan deletes to a.ownDeletions.
func (a *Administration) rememberDeletions(plan *command.Plan) {
	for i := range plan.Writes {
		op := &plan.Writes[i].Op
		if ref := znode.ParsePath(op.Path); op.Kind == model.OpCreate && ref.Kind == znode.DeleteTopicKind {
			a.ownDeletions[ref.Topic] = true
		}
	}
}

// forgetDeletions removes the finished deletions from a.ownDeletions. Otherwise kstate would show no
// notice if another client later deleted a topic with the same name.
func (a *Administration) forgetDeletions(isRunning func(topic string) bool) {
	if a.job == noJob && len(a.takingEffect) == 0 {
		maps.DeleteFunc(a.ownDeletions, func(topic string, _ bool) bool { return !isRunning(topic) })
	}
}

func (a *Administration) isWriting() bool {
	return a.outcome != nil && a.outcome.State == command.PlanWriting
}

// reportFailedWrite ends the current plan with an error.
func (a *Administration) reportFailedWrite(err error) {
	a.outcome = nextProgress(a.outcome, command.PlanFailed, command.PlanLine{Level: model.Error, Text: err.Error()})
	a.outcome.Done = true

	message := a.plan.What + ": " + err.Error()
	a.host.Notice(model.Error, text.Printable(message))
	if a.leaderMove == a.plan {
		a.endLeaderMove(message)
	}
}

// reportInterruptedWrite tells the operator, once, if the connection is lost during a write.
func (a *Administration) reportInterruptedWrite() {
	onlySaysWriting := a.isWriting() && len(a.outcome.Lines) == 1
	if onlySaysWriting && !a.clusterIsCurrent() {
		line := command.PlanLine{Text: "the connection was lost; once it is back, kstate will check what was written"}
		a.outcome = nextProgress(a.outcome, command.PlanWriting, line)
		a.host.Changed()
	}
}

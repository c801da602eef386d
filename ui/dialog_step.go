package ui

import (
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"

	"kstate/model"
	"kstate/ui/internal/panes"
)

// This file has the second answer to every question that starts work for kstate's own controller: y lets the controller
// do that work at once, and s steps through it.

var stepThroughKey = key.Help{Key: "s", Desc: "step"}

// startsWork reports whether a command is a change whose effects are worth stepping.
func startsWork(c model.Command) bool {
	switch c := c.(type) {
	case model.Sequence:
		return slices.ContainsFunc(c.Commands, startsWork)
	case model.CreateTopic, model.AddPartitions, model.DeleteTopic, model.Reassign, model.RunElection, model.MoveLeaders:
		return true
	case model.StartBroker, model.KillBroker, model.ShutDownBroker, model.RestartBroker, model.ExpireSession:
		return true
	case model.CutBroker, model.HealBroker, model.SetBehavior, model.FailLogDir, model.RepairLogDirs, model.FillDisk:
		return true
	case model.WriteZnode, model.ChangeSetting, model.ForceMove, model.Produce, model.ReleaseAnswers, model.RivalLeaves:
		return true
	}
	return false
}

// replacesController reports whether a command causes a failover. That is work too, but s is not offered for it.
func replacesController(c model.Command) bool {
	switch c := c.(type) {
	case model.Sequence:
		return slices.ContainsFunc(c.Commands, replacesController)
	case model.MoveController, model.RestartController, model.RivalTakesOver:
		return true
	}
	return false
}

// canStepThrough reports whether the controller is kstate's own, and so can be paused.
func canStepThrough(d *dashboard) bool { return !d.frame.Mode.Beside() && !d.frame.Mode.Replays() }

func (d *dashboard) offersStep(c model.Command) bool { return canStepThrough(d) && startsWork(c) }

// answerKeys are y, which does what yes says, and s if the command can be stepped. For a deletion, s comes first.
func (d *dashboard) answerKeys(c model.Command, yes string) []key.Help {
	if !d.offersStep(c) {
		return []key.Help{{Key: "y", Desc: yes}}
	}
	keys := []key.Help{{Key: "y", Desc: yes}, stepThroughKey}
	if _, deletes := c.(model.DeleteTopic); deletes {
		slices.Reverse(keys)
	}
	return keys
}

// stepNote says in a plan how a pause would end by itself, or where its change can be stepped. The plan may be nil.
func (d *dashboard) stepNote(c model.Command, plan *model.Plan) string {
	switch {
	case !startsWork(c) || plan == nil:
		return ""
	case !canStepThrough(d):
		return stepElsewhere("esc, then L")
	}
	var endings []string
	if limit := d.frame.PauseLimit; limit > 0 {
		endings = append(endings, "the pause times out ("+itoa(limit/1000)+" s at most without a keypress)")
	}
	result := "the change will go ahead unless you abandon it with Q."
	isStored := len(plan.Writes) > 0 // in ZooKeeper, where the next controller finds it
	switch c.(type) {
	case model.RunElection, model.MoveLeaders:
		isStored = false
		if plan.Risk == model.MayLoseData {
			result = "the election will be dropped."
		}
	case model.DeleteTopic:
		result = "the deletion will be abandoned. Logs are deleted only if you keep stepping, or press space and ctrl+y. But if kstate " +
			"is killed or loses its role, the next controller will delete them."
	case model.CreateTopic, model.AddPartitions:
		result = "the change will go ahead."
	}
	if isStored {
		endings = append(endings, "you quit")
	}
	if endings == nil {
		return "s pauses before anything changes."
	}
	return "s pauses before anything changes. If " + strings.Join(endings, " or ") + ", " + result
}

// stepElsewhere is for the modes in which kstate is not the controller. keys lead to a copy of the cluster.
func stepElsewhere(keys string) string {
	return "To step through it, press " + keys + " for a copy, or use kstate control."
}

// stepped is an outcome whose command the operator steps through.
func (o outcome) stepped() outcome {
	o.steps = true
	return o
}

// stepThrough pauses the controller, and sends a command that gives it work. The Step view opens, unless Inspect is
// open. The controller stops before the first effect of that work: until then, it only reads and decides.
func (d *dashboard) stepThrough(c model.Command) {
	_, consents := c.(model.Consent)
	d.sendCommand(model.Pause{ForPlan: consents})
	d.pausedForStep = true
	isRequest := consents || model.IsPlanned(c)
	switch topic := d.topicDeletedBy(c); {
	case topic != "":
		d.following.AwaitDeletion(d.frame, topic)
	case !isRequest && d.narratesSteps() && d.frame.Cluster().IsQueued(d.following.Topic()): // it may unblock that deletion
		d.following.Follow(d.frame, d.following.Topic(), false)
	default:
		d.following.Follow(d.frame, "", true) // all topics, as the operator's own choice
	}
	d.openStepView()
	d.graphs.selected = panes.GraphItem{}
	d.steps = newFastForwardQueue()
	if d.inAct(brokerIsBack) {
		d.demo.act = brokerIsElected
	}
	if kill, ok := c.(model.KillBroker); ok { // nothing could be stepped until its session expires
		c = model.Sequence{Commands: []model.Command{kill, model.ExpireSession(kill)}}
	}
	d.sendCommand(c)
}

// endStepping lets a lab run again before a change that is not to be stepped, if it is paused only because an earlier
// one was, and has nothing left to do. Otherwise y would seem to do nothing. On a real cluster, the session ends such a pause.
func (d *dashboard) endStepping(next model.Command) {
	f := d.frame
	isOver := d.pausedForStep && f.Mode == model.LabMode && f.Run == model.Paused && f.At == nil
	if isOver && (startsWork(next) || replacesController(next)) {
		d.sendCommand(model.Continue{})
	}
}

// topicDeletedBy is the topic that a command, or the plan to which it consents, deletes; empty if there is none.
func (d *dashboard) topicDeletedBy(c model.Command) string {
	if _, consents := c.(model.Consent); consents {
		c = d.frame.Planned
	}
	deletion, _ := c.(model.DeleteTopic)
	return deletion.Topic
}

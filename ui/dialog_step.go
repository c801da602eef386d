package ui

import (
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"

	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/panes"
)

// When kstate runs the controller itself, a dialog that confirms a change has two answers. With y, the controller does
// the resulting work at once. With s, it pauses first, and the operator steps through that work as in a debugger. This
// file implements the second answer.

var stepThroughKey = key.Help{Key: "s", Desc: "step"}

// startsWork reports whether a command is a change whose effects are worth stepping through.
func startsWork(c command.Command) bool {
	switch c := c.(type) {
	case command.Sequence:
		return slices.ContainsFunc(c.Commands, startsWork)
	case command.CreateTopic, command.AddPartitions, command.DeleteTopic,
		command.Reassign, command.CancelReassignments, command.SetThrottle, command.RemoveThrottle,
		command.RunElection, command.MoveLeaders,
		command.StartBroker, command.KillBroker, command.ShutDownBroker, command.RestartBroker, command.ExpireSession,
		command.CutBroker, command.HealBroker, command.SetBehavior,
		command.FailLogDir, command.RepairLogDirs, command.FillDisk,
		command.WriteZnode, command.ChangeSetting, command.ForceMove, command.Produce,
		command.ReleaseAnswers, command.RivalLeaves:
		return true
	}
	return false
}

// replacesController reports whether a command causes a failover. That is work too, but s is not offered for it.
func replacesController(c command.Command) bool {
	switch c := c.(type) {
	case command.Sequence:
		return slices.ContainsFunc(c.Commands, replacesController)
	case command.MoveController, command.RestartController, command.RivalTakesOver:
		return true
	}
	return false
}

// canStepThrough reports whether the controller is kstate's own, and so can be paused.
func canStepThrough(d *dashboard) bool { return !d.frame.Mode.Observes() && !d.frame.Mode.Replays() }

// offersStep reports whether a dialog that confirms c should accept s.
func (d *dashboard) offersStep(c command.Command) bool { return canStepThrough(d) && startsWork(c) }

// answerKeys returns the key legend for confirming c. It has y, with the given label, and s if c can be stepped
// through. For a topic deletion, s comes first.
func (d *dashboard) answerKeys(c command.Command, yesLabel string) []key.Help {
	yes := key.Help{Key: "y", Desc: yesLabel}
	if !d.offersStep(c) {
		return []key.Help{yes}
	}
	if _, deletes := c.(command.DeleteTopic); deletes {
		return []key.Help{stepThroughKey, yes}
	}
	return []key.Help{yes, stepThroughKey}
}

// stepNote returns the note about stepping that appears below the plan for a change to a real cluster. It says what
// happens if the pause ends by itself or, if stepping isn't possible in this mode, where it is. It returns "" if the
// plan is nil or there is nothing to step through.
func (d *dashboard) stepNote(c command.Command, plan *command.Plan) string {
	const millisPerSecond = 1000

	if !startsWork(c) || plan == nil {
		return ""
	}
	if !canStepThrough(d) {
		return stepElsewhere("esc, then L")
	}

	// A change that is stored in ZooKeeper outlives kstate, because the next controller finds it there.
	outlivesKstate := len(plan.Writes) > 0
	consequence := "the change will go ahead unless you abandon it with Q."
	switch c.(type) {
	case command.RunElection, command.MoveLeaders:
		outlivesKstate = false
		if plan.Risk == command.MayLoseData {
			consequence = "the election will be dropped."
		}
	case command.DeleteTopic:
		return steppedDeletionNote(d.frame.PauseLimit / millisPerSecond)
	case command.CreateTopic, command.AddPartitions:
		consequence = "the change will go ahead."
	}

	var conditions []string
	if limitMillis := d.frame.PauseLimit; limitMillis > 0 {
		seconds := itoa(limitMillis / millisPerSecond)
		conditions = append(conditions, "the pause times out ("+seconds+" s at most without a keypress)")
	}
	if outlivesKstate {
		conditions = append(conditions, "you quit")
	}

	if conditions == nil {
		return "s pauses before anything changes."
	}
	return "s pauses before anything changes. If " + strings.Join(conditions, " or ") + ", " + consequence
}

// steppedDeletionNote is the stepNote for a topic's deletion. limitSeconds is 0 if a pause has no time limit.
func steppedDeletionNote(limitSeconds int64) string {
	ends := "kstate quits, is killed or loses its role"
	if limitSeconds > 0 {
		ends = "the pause times out (" + itoa(limitSeconds) + " s at most without a keypress), or " + ends
	}
	return "s pauses before anything changes, and the request is not written until you confirm NO WAY BACK with ctrl+y. " +
		"Before that, the deletion is abandoned if " + ends + "."
}

// stepElsewhere returns advice for the modes in which kstate is not the controller. keys names the keys that lead to a
// simulated copy of the cluster.
func stepElsewhere(keys string) string {
	return "To step through it, press " + keys + " for a copy, or use kstate control."
}

// stepped returns a copy of o whose command the operator steps through.
func (o outcome) stepped() outcome {
	o.steps = true
	return o
}

// stepThrough pauses the controller, and sends a command that gives it work. The Step view opens, unless Inspect is
// open.
func (d *dashboard) stepThrough(c command.Command) {
	_, confirmsPlan := c.(command.Consent)
	d.sendCommand(command.Pause{ForPlan: confirmsPlan})
	d.pausedForStep = true

	d.followWorkOf(c)
	d.openStepView()
	d.graphs.selected = panes.GraphItem{}

	// At first, the controller only reads and decides. Skip ahead to just before the work's first effect.
	d.steps = newFastForwardQueue()

	// If the guided demo is waiting for its election, it takes this command to be that election.
	if script := d.demoAwaitingElection(); script != nil {
		script.stage = brokerIsElected
	}

	// The controller doesn't notice a killed broker until its session expires. Don't make the operator wait for that.
	if kill, ok := c.(command.KillBroker); ok {
		c = command.Sequence{Commands: []command.Command{kill, command.ExpireSession(kill)}}
	}
	d.sendCommand(c)
}

// followWorkOf chooses whether the Step view shows one topic or all of them while the operator steps through c.
func (d *dashboard) followWorkOf(c command.Command) {
	if topic := d.topicDeletedBy(c); topic != "" {
		d.index.AwaitDeletion(d.frame, topic)
		return
	}

	// If the screen shows a pending deletion, stay with it for a change that may unblock it, such as starting a broker.
	// An admin request, such as an election, is work of its own.
	_, confirmsPlan := c.(command.Consent)
	isAdminRequest := confirmsPlan || command.IsPlanned(c)
	if !isAdminRequest && d.narratesSteps() && d.frame.Cluster().IsQueued(d.index.Topic()) {
		d.index.Follow(d.frame, d.index.Topic(), false)
		return
	}

	// Show all topics. This counts as the operator's own choice, so that no deletion takes over the view.
	d.index.Follow(d.frame, "", true)
}

// resumeIdleLab is called before a command that the operator doesn't step through. If the lab (the simulated cluster) is
// still paused from stepping through an earlier change and has nothing left to do, resumeIdleLab resumes it. Otherwise y
// would seem to do nothing. On a real cluster, such a pause ends by itself.
func (d *dashboard) resumeIdleLab(next command.Command) {
	f := d.frame
	isPausedAndIdle := f.Run == frame.Paused && f.PendingStep == nil
	isLeftoverPause := d.pausedForStep && f.Mode == frame.LabMode && isPausedAndIdle
	if isLeftoverPause && (startsWork(next) || replacesController(next)) {
		d.sendCommand(command.Continue{})
	}
}

// topicDeletedBy returns the topic that c deletes, directly or by confirming a plan. It returns "" if there is none.
func (d *dashboard) topicDeletedBy(c command.Command) string {
	if _, confirmsPlan := c.(command.Consent); confirmsPlan {
		c = d.frame.Planned
	}
	deletion, _ := c.(command.DeleteTopic)
	return deletion.Topic
}

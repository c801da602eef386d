package debugger_test

import (
	"slices"
	"testing/synctest"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file simulates the operator of the twin test (see twin_test.go), who steps through a paused
// controller, takes time to read the screen, and requests topic deletions.
//
// A deletion that the operator requests during a pause may erase the topic's logs only with consent, which the
// operator gives by a keypress. So each command is also recorded in the cluster's operatorHistory, against
// which the erasures are checked.

// execute gives a command as the operator.
func (tw *twin) execute(c command.Command) {
	screen := tw.frame()
	history := &tw.cluster.operator
	tw.cluster.withLock(func() { history.beginCommand(c, screen) })

	_ = tw.session.tryExecute(c) // a rejected command leaves the pause as it is, which must be safe too
	synctest.Wait()
}

// beginCommand records what the operator allows by giving c while looking at screen.
func (h *operatorHistory) beginCommand(c command.Command, screen *frame.Frame) {
	switch c := c.(type) {
	case command.Continue:
		// At full speed, resuming allows the operator's deletions to finish. In slow motion, it does so only
		// if their erasure is on the screen.
		switch {
		case isPaused(screen) && !screen.StopsToErase():
			h.grantConsent(screen.SteppedTopics())
		case isPaused(screen) && screen.Pause.ErasesLogs:
			h.grantConsent(screen.Pause.Unconfirmed)
		}
	case command.StepBy:
		if screen.Pause.ErasesLogs {
			h.grantConsent(screen.Pause.Unconfirmed)
		}
	case command.DropStep:
		if c.Abandon {
			h.gaveAbandonCommand = true
		}
	}
}

// tryStep steps as far as grain says, and reports whether it tried. It doesn't try unless the controller is
// paused at a step, nor if a change in the cluster has made that step harmful.
func (tw *twin) tryStep(grain model.Grain) bool {
	screen := tw.frame()
	if !isPausedAtStep(screen) || screen.Pause.Outdated != nil {
		return false
	}
	tw.execute(confirmedStep(grain, screen))
	return true
}

// tryOneStep takes a single action of the controller, such as a ZooKeeper call.
func (tw *twin) tryOneStep() bool { return tw.tryStep(model.IOGrain) }

// tryStepOverPhase takes a whole phase of its work, such as putting a topic's replicas offline.
func (tw *twin) tryStepOverPhase() bool { return tw.tryStep(model.PhaseGrain) }

// stepRandomly takes a few steps, and then reads the screen. Half of the time it stops just before a
// ZooKeeper write, where most is at stake.
func (tw *twin) stepRandomly() {
	if tw.coinFlip() {
		tw.stepByRandomGrain()
	} else {
		tw.stepToRandomWrite()
	}
	tw.tracef("paused at %v", tw.frame().PendingStep)
	tw.readScreen()
}

func (tw *twin) stepByRandomGrain() {
	const stepLimit = 24
	grain := pick(tw.random, model.EventGrain, model.PhaseGrain, model.IOGrain, model.TransitionGrain)
	for range tw.fewBelow(stepLimit) {
		tw.tryStep(grain)
	}
}

func (tw *twin) stepToRandomWrite() {
	const writeLimit = 4
	tw.stepToWrite()
	for range tw.fewBelow(writeLimit) {
		tw.tryOneStep()
		tw.stepToWrite()
	}
}

// stepToWrite steps until the next step is a ZooKeeper write, or no step can be taken.
func (tw *twin) stepToWrite() {
	for {
		if call, ok := tw.frame().PendingStep.(*model.Call); ok && call.Writes() {
			return
		}
		if !tw.tryOneStep() {
			return
		}
	}
}

// readScreen lets up to a minute pass, and sometimes presses a key that doesn't step.
func (tw *twin) readScreen() {
	const noTime time.Duration = 0
	duration := pick(tw.random, noTime, noTime, noTime, 10*time.Second, 30*time.Second, time.Minute)
	tw.tracef("the operator reads for %s", duration)
	tw.wait(duration)
	if tw.coinFlip() {
		tw.execute(command.KeepPaused{})
	}
}

// deleteTopicAsOperator deletes a topic as the dashboard does when the operator chooses to step through the
// deletion. It does nothing unless the controller is paused and the topic can be deleted.
func (tw *twin) deleteTopicAsOperator(topic string) {
	var canDelete bool
	tw.cluster.withLock(func() { canDelete = tw.cluster.topicExists(topic) && !tw.cluster.isMarkedForDeletion(topic) })
	screen := tw.frame()
	if !canDelete || !isPaused(screen) || slices.Contains(screen.SteppedTopics(), topic) {
		return
	}

	// Announcing the znode tells the debugger that it is the operator's, not a client's.
	path := znode.DeleteTopicPath(topic)
	mustStep, err := tw.session.AnnounceWrite(tw.t.Context(), []string{path}, time.Now())
	if err == nil && mustStep {
		err = tw.session.RequestStepped(tw.t.Context(), topic)
	}
	if err != nil {
		tw.t.Fatalf("requesting the deletion of %s: %v", topic, err)
	}

	tw.apply(newChange("the operator steps the deletion of "+topic, func(c *twinCluster) {
		if !mustStep {
			c.createZnode(path, nil)
		}
		c.recordOperatorDeletion(topic)
	}))
}

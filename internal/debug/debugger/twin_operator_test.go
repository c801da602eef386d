package debugger_test

import (
	"testing/synctest"
	"time"

	"kstate/model"
)

// This file simulates the operator of the twin test (see twin_test.go), who steps through a paused
// controller, takes time to read the screen, and requests topic deletions.

// execute gives a command as the operator.
func (tw *twin) execute(c model.Command) {
	screen := tw.frame()
	tw.withLock(func() { tw.trackConsent(c, screen) })

	_ = tw.session.tryExecute(c) // a rejected command leaves the pause as it is, which must be safe too
	synctest.Wait()

	tw.withLock(func() { tw.operator.isSteppingToErase = false })
}

// trackConsent tells the oracles what the operator allows by giving c while looking at screen.
func (tw *twin) trackConsent(c model.Command, screen *model.Frame) {
	switch c := c.(type) {
	case model.Continue:
		// At full speed, resuming allows the stepped deletions to finish. In slow motion, it does so only
		// if their erasure is on the screen.
		isFullSpeed := screen.Pace == 0
		if isPaused(screen) && (isFullSpeed || showsLogErasure(screen)) {
			clear(tw.operator.awaitingConsent)
		}
	case model.StepBy:
		tw.operator.isSteppingToErase = showsLogErasure(screen)
	case model.DropStep:
		if c.Abandon {
			tw.operator.triedToAbandon = true
		}
	}
}

// showsLogErasure reports whether the controller is about to have logs erased, or has begun to.
func showsLogErasure(f *model.Frame) bool {
	if move, ok := f.At.(*model.MoveReplica); ok && move.To == model.ReplicaDeletionStarted {
		return true
	}
	return f.View.ReplicaCounts[model.ReplicaDeletionStarted] > 0
}

// tryStep takes a step if the controller is paused at one that isn't outdated, and reports whether it tried.
func (tw *twin) tryStep(grain model.Grain) bool {
	screen := tw.frame()
	if !isPausedAtStep(screen) || screen.Outdated != nil {
		return false
	}
	tw.execute(model.StepBy{Grain: grain, Position: screen.Position})
	return true
}

// stepRandomly takes a few steps, and then reads the screen. Half of the time it stops just before a
// ZooKeeper write, where most is at stake.
func (tw *twin) stepRandomly() {
	if tw.coinFlip() {
		tw.stepByRandomGrain()
	} else {
		tw.stepToRandomWrite()
	}
	tw.tracef("paused at %v", tw.frame().At)
	tw.readScreen()
}

func (tw *twin) stepByRandomGrain() {
	const stepLimit = 24
	grain := pick(tw.random, model.EventGrain, model.EffectGrain, model.IOGrain, model.TransitionGrain)
	for range tw.fewBelow(stepLimit) {
		tw.tryStep(grain)
	}
}

func (tw *twin) stepToRandomWrite() {
	const writeLimit = 4
	tw.stepToWrite()
	for range tw.fewBelow(writeLimit) {
		tw.tryStep(model.IOGrain)
		tw.stepToWrite()
	}
}

// stepToWrite steps until the next step is a ZooKeeper write, or no step can be taken.
func (tw *twin) stepToWrite() {
	for {
		if call, ok := tw.frame().At.(*model.Call); ok && call.Writes() {
			return
		}
		if !tw.tryStep(model.IOGrain) {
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
		tw.execute(model.KeepPaused{})
	}
}

// deleteTopicAsOperator deletes a topic as the dashboard does when the operator chooses to step through the
// deletion. It does nothing unless the controller is paused and the topic can be deleted.
func (tw *twin) deleteTopicAsOperator(topic string) {
	var canDelete bool
	tw.withLock(func() { canDelete = tw.topicExists(topic) && !tw.isMarkedForDeletion(topic) })
	if !canDelete || !isPaused(tw.frame()) {
		return
	}

	marker := model.DeleteTopicPath(topic)
	if err := tw.session.AnnounceWrite(tw.t.Context(), []string{marker}, time.Now()); err != nil {
		tw.t.Fatalf("AnnounceWrite(%s): %v", marker, err)
	}
	tw.apply(clusterChange{"the operator steps the deletion of " + topic, func(c *twinCluster) {
		c.createZnode(marker, nil)
		c.operator.deletedTopics = append(c.operator.deletedTopics, topic)
		if !c.erased.byTopic[topic].logs { // otherwise there is nothing left to consent to
			c.operator.awaitingConsent[topic] = c.czxid(marker)
		}
	}})
}

package debugger_test

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// The twin test (see twin_test.go) pauses a controller in the middle of a request, and lets its cluster change.
// This file has the ways in which that pause can end. Each seed is run with all of them.
//
// Once the pause is over, the cluster is compared with its twin, whose controller crashed instead of pausing.
// Some endings would make that comparison unfair. They begin by calling one of the excuse methods, which are at
// the end of this file.
//
// tw.execute gives a command as the operator, and tw.frame returns the operator's screen.

var endings = []struct {
	name string
	run  func(*twin)
}{
	{"stepping until the controller is idle", (*twin).stepUntilIdle},
	{"resuming", (*twin).resume},
	{"abandoning the request", (*twin).abandon},
	{"dropping the step, and deleting a topic", (*twin).dropStepAndDeleteTopic},
	{"abandoning while the session expires", (*twin).abandonWhileSessionExpires},
	{"resuming in slow motion", (*twin).resumeInSlowMotion},
	{"walking away", (*twin).walkAway},
	{"quitting", (*twin).quit},
	{"quitting in slow motion", (*twin).quitInSlowMotion},
	{"killing kstate", (*twin).kill},
	{"the deletion of /controller", (*twin).loseControllerZnode},
	{"a rival's takeover", (*twin).loseRoleToRival},
	{"the expiry of the ZooKeeper session", (*twin).loseZooKeeperSession},
}

// The operator lets the controller go on.

func (tw *twin) stepUntilIdle() {
	tw.excuseUncleanElections()
	for screen := tw.frame(); isPausedAtStep(screen); screen = tw.frame() {
		tw.executeOrDrop(screen, confirmedStep(model.PhaseGrain, screen))
		tw.wait(time.Second)
	}
}

func (tw *twin) resume() {
	tw.excuseUncleanElections()
	tw.executeOrDrop(tw.frame(), command.Continue{})
}

func (tw *twin) resumeInSlowMotion() {
	tw.execute(command.SetPace{Pace: briskPace})
	tw.resume()
}

// executeOrDrop executes c, unless screen warns that a change in the cluster has made the pending step
// harmful. The dashboard then drops that step instead.
func (tw *twin) executeOrDrop(screen *frame.Frame, c command.Command) {
	if screen.Pause.Outdated != nil {
		c = command.DropStep{Position: screen.Position}
	}
	tw.execute(c)
}

// dropStepAndDeleteTopic drops the step, which pauses the new epoch, and steps into a deletion there.
func (tw *twin) dropStepAndDeleteTopic() {
	tw.excuseUncleanElections()
	alsoAbandon := tw.coinFlip()
	tw.execute(command.DropStep{Abandon: alsoAbandon})
	tw.wait(time.Second)

	tw.deleteTopicAsOperator(tw.randomArgs().tp.Topic)
	tw.stepRandomly()
}

// The operator abandons the request, or leaves.

// abandon sends a DropStep with Abandon set. Prevent also changes any config under which the controller would
// redo the work.
func (tw *twin) abandon() {
	if screen := tw.frame(); offersToAbandon(screen) {
		tw.expectAbandoned(screen.Pause.Request.What, screen.Pause.Request.Withdrawal)
	}
	tw.execute(command.DropStep{Abandon: true, Prevent: true})
}

func offersToAbandon(screen *frame.Frame) bool {
	if !isPaused(screen) || screen.Pause.Request == nil {
		return false
	}
	isTooLate := screen.Pause.Request.TooLate != "" // the field holds the reason
	return !isTooLate
}

// walkAway gives no command. The pause times out afterwards, since runPause waits after each ending. An election
// that could lose records must not go ahead then.
func (tw *twin) walkAway() {
	if screen := tw.frame(); timeoutDropsLossyElection(screen) {
		nothingToUndo := model.Withdrawal{}
		tw.expectAbandoned(screen.Pause.Request.What, nothingToUndo)
	}
}

// timeoutDropsLossyElection reports whether screen announces that the timeout will drop the step of an
// election that could lose records. The request must be only in memory, since a new epoch would find one that
// is stored in ZooKeeper.
func timeoutDropsLossyElection(screen *frame.Frame) bool {
	request := screen.Pause.Request
	return screen.Pause.DropsStep && request != nil && request.LosesRecords && request.InMemory
}

func (tw *twin) quit() {
	_ = tw.session.Resign(tw.t.Context()) // it fails only if the test has ended
	tw.crashController()
}

func (tw *twin) quitInSlowMotion() {
	tw.execute(command.SetPace{Pace: slowMotionPace})
	tw.quit()
}

// kstate loses the controller role.

func (tw *twin) loseControllerZnode()  { tw.loseRoleBy(znodeDeletion(znode.ControllerPath)) }
func (tw *twin) loseRoleToRival()      { tw.loseRoleBy(rivalTakeover) }
func (tw *twin) loseZooKeeperSession() { tw.loseRoleBy(controllerSessionExpiry) }

func (tw *twin) kill() {
	tw.excuseLossOfRole()
	tw.crashController()
}

func (tw *twin) loseRoleBy(cause clusterChange) {
	tw.excuseLossOfRole()
	tw.apply(cause)
}

func (tw *twin) abandonWhileSessionExpires() {
	tw.excuseLossOfRole()
	tw.apply(sessionExpiryAtNextTakeover) // only arms the fault, which strikes when DropStep starts its epoch
	tw.execute(command.DropStep{Abandon: true})
}

// excuseUncleanElections is for a controller that takes steps which its crashed twin never took. The comparison
// then accepts the loss from an unclean election, even if the crashed twin had none.
func (tw *twin) excuseUncleanElections() { tw.ranPastCrashPoint = true }

// excuseLossOfRole leaves out of the comparison the partitions of a broker that has lost records. kstate can
// remove such a broker from their ISRs only while it is the controller. Nor can it then refuse a client's
// unclean election, in which the successor may elect a broker that started during the pause.
func (tw *twin) excuseLossOfRole() {
	c := tw.cluster
	c.withLock(func() {
		tw.unprotectedPartitions = c.partitionsOnBrokersThatLostRecords()
		if c.unclean.requestedByClient {
			tw.successorsCandidates = slices.Clone(c.unclean.startedBrokers)
		}
	})
}

func (c *twinCluster) partitionsOnBrokersThatLostRecords() (partitions []model.TopicPartition) {
	hasLostRecords := func(id int32) bool { return c.brokers[id].lostSession && c.brokers[id].lostRecords }
	for _, tp := range c.partitions {
		if slices.ContainsFunc(c.assignment(tp).Replicas, hasLostRecords) {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

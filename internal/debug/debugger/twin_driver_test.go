package debugger_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// This file drives a round of the twin test, which compares a paused controller with a crashed one (see
// twin_test.go). newTwin runs up to the pause, and either runPause or runCrash does the rest. All of it
// runs in a synctest bubble, and every random choice follows from the seed. tw.update runs a function with
// the cluster locked.

const (
	maxPastBrokerChanges  = 8
	maxChangesDuringPause = 4

	// deadManLimit stands for the --dead-man flag. Under it, a broker's death doesn't end the pause.
	deadManLimit = 70 * time.Second
)

// A twin is one of two clusters with the same history, together with its controller and its operator.
type twin struct {
	*twinCluster
	cluster     *twinCluster // the same as the embedded one
	t           *testing.T
	random      *rand.Rand
	session     *testSession
	breakpoints debugger.Breakpoints
	timeLimit   time.Duration // the time limit of a pause

	// The operation during which the controller is paused.
	operation        operation
	partition        model.TopicPartition // the partition that it is about
	originalReplicas []int32              // that partition's replicas at the start
	clientCall       *clientCall          // its request; nil unless a client has sent one

	// What has happened.
	trace              []string // for failure messages
	changesDuringPause []clusterChange
	outcomes           map[model.TopicPartition]outcome

	// Facts that decide which checks apply at the end.
	ranPastCrashPoint     bool                   // the operator has stepped beyond the point of the crash
	promise               *promise               // nil unless an abandoned request is to be checked
	unprotectedPartitions []model.TopicPartition // kstate lost its role before it could protect these

	alterOffer func(*model.HeldRequest) // nil unless a plantedBug sets it
}

// newTwin creates a cluster with a random past, and pauses its controller somewhere in op. bug may be nil.
func newTwin(t *testing.T, seed uint64, op operation, bug plantedBug) *twin {
	tw := &twin{t: t, operation: op, random: rand.New(rand.NewPCG(seed, 1))}
	tw.cluster = newTwinCluster(tw.random)
	tw.twinCluster = tw.cluster
	tw.partition = pick(tw.random, tw.partitions...)
	tw.originalReplicas = tw.assignment(tw.partition).Replicas
	tw.timeLimit = pick(tw.random, pauseLimit, deadManLimit)
	tw.startController(bug)

	tw.createRandomPast()
	if op.prepare != nil {
		op.prepare(tw)
	}
	tw.withLock(tw.forgetPast)

	tw.execute(model.Pause{})
	tw.tracef("pause, for %s of %s; protocol %s", op.name, tw.partition, tw.protocol)
	op.begin(tw)
	staysAtFirstStep := tw.oneIn(3)
	if !staysAtFirstStep {
		tw.stepRandomly()
	}
	return tw
}

// createRandomPast lets brokers come and go while records are produced.
func (tw *twin) createRandomPast() {
	for range tw.upTo(maxPastBrokerChanges) {
		tw.apply(produceRecords)
		tw.toggleAnyBroker()
		if tw.coinFlip() {
			tw.apply(replicateLogs)
		}
	}
	tw.apply(produceRecords)
}

// startController starts the debugger's session, with the oracles attached.
func (tw *twin) startController(bug plantedBug) {
	options := tw.sessionOptions()
	options.Engine = tw.newEngine(1000)
	options.Engine.TraceOrigins() // for breakpoints on methods
	options.Env = tw.twinCluster
	options.Mode = model.ControlMode
	options.Breakpoints = &tw.breakpoints
	options.Znodes = tw.snapshotZnodes

	options.DeadMan = tw.timeLimit
	tw.pauseOutlastsFailures = tw.timeLimit == deadManLimit
	if !tw.pauseOutlastsFailures {
		options.ResumeOnBrokerDeath = true
		options.ReadingTime = readingTime
	}

	options.Dropping = func(drop *hold.Drop) {
		tw.withLock(func() { tw.checkDrop(drop) })
	}
	options.Dropped = func(result *hold.Outcome) {
		tw.withLock(func() { tw.checkDropOutcome(result) })
	}
	options.Recorded = append(options.Recorded, tw.onRecord)
	if bug != nil {
		bug(tw, &options)
	}

	tw.session = startSession(tw.t, tw.fakeCluster, options)
	synctest.Wait()
}

// onRecord checks kstate's description of the current requests after each step.
func (tw *twin) onRecord(record model.Record) {
	if record.Step == nil {
		return
	}
	// An election has no external effect, so Perform doesn't see it.
	if _, isElection := record.Step.(*model.Elect); isElection {
		tw.withLock(func() { tw.afterStep(record.Step) })
	}

	current, steppedDeletions := tw.controller.HeldRequests()
	tw.withLock(func() {
		tw.checkOfferIfAny(current)
		tw.checkOfferIfAny(steppedDeletions)
	})
}

// forgetPast makes the checks ignore what happened before the pause, such as records that were already lost.
func (tw *twin) forgetPast() {
	for id := range tw.brokers {
		tw.brokers[id].lostSession = false
		tw.brokers[id].lostRecords = false
	}
	tw.unclean.startPause()

	for _, tp := range tw.partitions {
		if state := tw.state(tp); state != nil {
			lost := tw.recordsMissingOn(state.ISR[0], tp)
			isLost := func(record int) bool { return slices.Contains(lost, record) }
			tw.acked[tp] = slices.DeleteFunc(tw.acked[tp], isLost)
		}
	}
}

// runPause makes a few random changes during the pause, ends it, and brings the cluster back.
func (tw *twin) runPause(endPause func(*twin)) {
	if tw.coinFlip() {
		tw.applyDoubleFailure()
	}
	tw.applyRandomChanges()

	clientsCanTimeOut := tw.timeLimit > requestTimeout
	if clientsCanTimeOut && tw.oneIn(3) {
		tw.tracef("the clients send their requests again")
		tw.wait(requestTimeout)
	}
	if tw.coinFlip() {
		tw.stepRandomly()
		tw.ranPastCrashPoint = true
	}

	endPause(tw)
	tw.outwaitPause() // a drop by the operator pauses the controller again
	tw.ensureRunningController()
	tw.recoverCluster()
}

func (tw *twin) applyDoubleFailure() {
	var failures []clusterChange
	tw.withLock(func() { failures = tw.doubleFailure() })
	for _, change := range failures {
		tw.applyDuringPause(change)
	}
}

func (tw *twin) applyRandomChanges() {
	for range tw.upTo(maxChangesDuringPause) {
		if !isPaused(tw.frame()) {
			return // a change has ended the pause
		}
		tw.applyDuringPause(randomChange(tw.randomArgs(), tw.operation.favoredChanges))
	}
}

func (tw *twin) outwaitPause() {
	const margin = 10 * time.Second
	tw.wait(tw.timeLimit + readingTime + margin)
}

func (tw *twin) ensureRunningController() {
	if tw.successor != nil {
		return
	}
	if tw.frame().Controller.Self {
		tw.execute(model.Continue{})
	} else {
		tw.crashController()
	}
}

func (tw *twin) applyDuringPause(change clusterChange) {
	tw.changesDuringPause = append(tw.changesDuringPause, change)
	tw.apply(change)
	tw.wait(time.Second)
}

// runCrash replaces the controller at once, makes the given changes, and brings the cluster back.
func (tw *twin) runCrash(changes []clusterChange) {
	tw.crashController()
	for _, change := range changes {
		tw.apply(change)
		tw.wait(time.Second)
	}
	tw.recoverCluster()
}

// crashController stops the debugger's session, and lets a plain controller take over.
func (tw *twin) crashController() {
	tw.session.stop()
	tw.withLock(tw.electSuccessor)
}

// recoverCluster repairs and starts all brokers, and records the outcome for each partition.
func (tw *twin) recoverCluster() {
	tw.forEachBroker(tw.heal)
	tw.forEachBroker(tw.repairDisk)

	// Disable unclean elections, so that the order in which the brokers start loses no records.
	for _, topic := range []string{clusterDefault, "a", "b", "c"} {
		tw.withLock(func() { tw.setUnclean(topic, "false") })
	}
	tw.forEachBroker(tw.start)

	// Restart the brokers that are up but can't work.
	tw.forEachBroker(func(id int32) {
		if b := &tw.brokers[id]; b.diskFailed || b.stopping {
			tw.kill(id)
		}
	})
	tw.forEachBroker(tw.start)

	tw.outcomes = map[model.TopicPartition]outcome{}
	tw.withLock(func() {
		for _, tp := range tw.partitions {
			tw.outcomes[tp] = tw.outcomeOf(tp)
		}
	})
}

// forEachBroker changes one broker at a time, and lets the controller react to each.
func (tw *twin) forEachBroker(change func(id int32)) {
	for id := range int32(twinBrokers) {
		tw.withLock(func() { change(id) })
		tw.wait(time.Second)
	}
}

// apply makes a change, and lets the controller react.
func (tw *twin) apply(change clusterChange) {
	tw.trace = append(tw.trace, change.text)
	tw.withLock(func() { change.do(tw.twinCluster) })
	synctest.Wait()
}

func (tw *twin) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (tw *twin) frame() *model.Frame { return new(tw.session.currentFrame()) }

func (tw *twin) tracef(format string, args ...any) {
	tw.trace = append(tw.trace, fmt.Sprintf(format, args...))
}

func (tw *twin) checkOfferIfAny(request *model.HeldRequest) {
	if request == nil {
		return
	}
	offer := *request
	if tw.alterOffer != nil {
		tw.alterOffer(&offer)
	}
	tw.cluster.checkOffer(offer)
}

// clusterDefault, in place of a topic's name, stands for the brokers' default.
const clusterDefault = ""

// setUnclean sets the config of a topic or the clusterDefault to "true" or "false". An empty value removes it.
func (c *twinCluster) setUnclean(topic, value string) {
	switch {
	case topic == clusterDefault:
		c.setDefaultUnclean(value == "true")
	case value == "":
		c.unsetTopicUnclean(topic)
	default:
		c.setTopicUnclean(topic, value == "true")
	}
}

// doubleFailure returns two changes that are dangerous if the controller misses the first. A follower that
// leads no partition loses its session, and then its leader, the only other ISR member, loses power.
// It returns nil if no ISR consists of two such brokers.
func (c *twinCluster) doubleFailure() []clusterChange {
	isLeader := map[int32]bool{}
	c.forEachLeader(func(_ model.TopicPartition, replica *activeReplica) { isLeader[replica.Leader] = true })

	for _, tp := range c.partitions {
		state := c.state(tp)
		if state == nil || state.Leader == model.NoLeader || len(state.ISR) != 2 {
			continue
		}
		follower := model.Without(state.ISR, []int32{state.Leader})[0]
		if !isLeader[follower] {
			return []clusterChange{
				brokerSessionExpiry(follower),
				brokerPowerLoss(state.Leader),
			}
		}
	}
	return nil
}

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
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// The twin test (see twin_test.go) builds two identical clusters, the twins, to compare a paused controller
// with a crashed one. This file builds a twin, up to the moment at which the two part ways. twin_round_test.go
// has the rest. All of it runs in a synctest bubble, and every random choice follows from the seed.
//
// A round is one such comparison, for one seed and one way of ending the pause. An offer is what a paused kstate
// tells the operator about a request: that it can be abandoned, and what that would save.

// deadManLimit is the time limit of a pause in the rounds that simulate the flag --dead-man. Their pause
// also counts as a stop at a breakpoint, so that a broker's death doesn't end it.
const deadManLimit = 70 * time.Second

// A twin is a cluster, together with the debugger that runs its controller and the story of its round.
type twin struct {
	t           *testing.T
	random      *rand.Rand
	cluster     *twinCluster
	session     *testSession
	breakpoints debugger.Breakpoints

	hasDeadManFlag bool // kstate runs with --dead-man

	// The operation during which the controller is paused.
	operation        operation
	partition        model.TopicPartition // the partition that it is about
	originalReplicas []int32              // that partition's replicas at the start
	clientCall       *clientCall          // its request; nil unless a client has sent one

	// What has happened, for failure messages and for the final checks.
	trace []string
	roundResult

	// alterOffer lets a plantedBug falsify an offer before it is checked.
	alterOffer func(*frame.HeldRequest)
}

// newTwin creates a cluster with a random past, and pauses its controller somewhere in op.
func newTwin(t *testing.T, seed uint64, op operation, bug plantedBug) *twin {
	tw := &twin{t: t, operation: op, random: rand.New(rand.NewPCG(seed, 1))}
	tw.cluster = newTwinCluster(tw.random)
	tw.partition = pick(tw.random, tw.cluster.partitions...)
	tw.originalReplicas = tw.cluster.assignment(tw.partition).Replicas
	tw.hasDeadManFlag = pick(tw.random, false, true)
	tw.startController(bug)

	tw.createRandomPast()
	if op.prepare != nil {
		op.prepare(tw)
	}
	tw.cluster.withLock(tw.cluster.forgetPast)

	tw.execute(command.Pause{})
	tw.tracef("pause, for %s of %s; protocol %s", op.name, tw.partition, tw.cluster.protocol)
	op.begin(tw)
	staysAtFirstStep := tw.oneIn(3)
	if !staysAtFirstStep {
		tw.stepRandomly()
	}
	return tw
}

// timeLimit returns how long a pause may keep the cluster waiting.
func (tw *twin) timeLimit() time.Duration {
	if tw.hasDeadManFlag {
		return deadManLimit
	}
	return pauseLimit
}

func (tw *twin) startController(bug plantedBug) {
	tw.cluster.pauseOutlastsFailures = tw.hasDeadManFlag
	options := tw.debuggerOptions()
	tw.attachChecks(&options)
	bug(tw, &options)

	tw.session = startSession(tw.t, tw.cluster.fakeCluster, options)
	synctest.Wait()
}

// debuggerOptions configures the debugger as for a real cluster.
func (tw *twin) debuggerOptions() debugger.Options {
	c := tw.cluster
	options := c.sessionOptions()
	options.Engine = c.newEngine(debuggerID)
	options.Engine.TraceCallStacks() // for breakpoints on methods
	options.Env = c
	options.Mode = frame.ControlMode
	options.Breakpoints = &tw.breakpoints
	options.Znodes = c.snapshotZnodes

	options.DeadMan = tw.timeLimit()
	if !tw.hasDeadManFlag {
		options.ReadingTime = readingTime
	}
	return options
}

// attachChecks has the debugger call the test's checks.
func (tw *twin) attachChecks(options *debugger.Options) {
	c := tw.cluster
	options.Dropping = func(drop *hold.Drop) { // before a drop
		c.withLock(func() { c.checkDrop(drop) })
	}
	options.Dropped = func(result *hold.Outcome) { // after it
		c.withLock(func() { c.checkDropOutcome(result) })
	}
	options.Recorded = append(options.Recorded, tw.onRecord)
}

// onRecord is called with each input and step that the debugger adds to its history.
func (tw *twin) onRecord(record history.Record) {
	if record.Step == nil {
		return
	}
	c := tw.cluster

	// Choosing a leader involves no I/O, so the cluster can learn of it only from here.
	if election, ok := record.Step.(*model.Elect); ok {
		c.withLock(func() { c.unclean.recordElection(election) })
	}

	// If paused now, kstate could make two offers: for the request that it is working on, and for the deletions
	// that the operator is stepping through.
	currentRequest, operatorDeletions := c.controller.HeldRequests()
	c.withLock(func() {
		tw.checkOfferIfAny(currentRequest)
		tw.checkOfferIfAny(operatorDeletions)
	})
}

func (tw *twin) checkOfferIfAny(request *frame.HeldRequest) {
	if request == nil {
		return
	}
	offer := *request
	if tw.alterOffer != nil {
		tw.alterOffer(&offer)
	}
	tw.cluster.checkOffer(offer)
}

// createRandomPast lets brokers come and go while records are produced.
func (tw *twin) createRandomPast() {
	const maxBrokerChanges = 8
	for range tw.upTo(maxBrokerChanges) {
		tw.apply(produceRecords)
		tw.toggleAnyBroker()
		if tw.coinFlip() {
			tw.apply(replicateLogs)
		}
	}
	tw.apply(produceRecords)
}

// forgetPast makes the checks ignore what happened before the pause.
func (c *twinCluster) forgetPast() {
	for id := range c.brokers {
		c.brokers[id].lostSession = false
		c.brokers[id].lostRecords = false
	}
	c.unclean.startPause()

	// The first member of each ISR serves as the reference: an acknowledged record that it lacks is lost already.
	for _, tp := range c.partitions {
		if state := c.state(tp); state != nil {
			lost := c.recordsMissingOn(state.ISR[0], tp)
			c.acked[tp] = slices.DeleteFunc(c.acked[tp], func(record int) bool { return slices.Contains(lost, record) })
		}
	}
}

// apply makes a change to the cluster, and lets the controller react.
func (tw *twin) apply(change clusterChange) {
	if tw.hasDeadManFlag {
		tw.session.TreatPauseAsBreakpoint()
		synctest.Wait()
	}
	tw.trace = append(tw.trace, change.text)
	tw.cluster.withLock(func() { change.do(tw.cluster) })
	synctest.Wait()
}

func (tw *twin) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// frame returns what the operator's screen would show now.
func (tw *twin) frame() *frame.Frame { return new(tw.session.currentFrame()) }

func (tw *twin) tracef(format string, args ...any) {
	tw.trace = append(tw.trace, fmt.Sprintf(format, args...))
}

package drill

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// This file checks a round of routine work. kstate must raise no false alarm while a job is running
// (WorkIsNoFault). If the controller is held, that is, suspended with its ZooKeeper session intact,
// kstate must eventually blame it (StallIsFound) and advise a way to replace it (StallIsEnded).

// concurrentAudits are the commands that run repeatedly during a job. The low read rate stretches the
// reading of ZooKeeper to about a second, so that the cluster changes in the middle of it.
var concurrentAudits = []commandLine{
	cmdAuditJSON,
	cmdAuditJSON + " --read-rate 60",
	cmdAuditJSON + " --zookeeper-only",
}

// restartFindings are the kinds of findings that are justified during a rolling restart.
var restartFindings = []string{
	"broker-down",
	"broker-shutting-down",
	"replica-on-missing-broker",
	"under-replicated",
	"broker-in-no-isr",
	"isr-member-down",
	"listener-unreachable", // a broker registers a moment before it responds
}

// runAsGiven runs a command against the round's cluster.
func (r *workRound) runAsGiven(command commandLine) commandResult {
	return r.runKstate(append(strings.Fields(string(command)), "--zookeeper", r.zkConnect))
}

// auditDuring runs a job, and audits the cluster at random moments from just before it until it ends.
func (r *workRound) auditDuring(job Job) {
	r.logf("DO %s", job)

	results := make([][]commandResult, len(concurrentAudits))
	var auditors sync.WaitGroup
	var jobEnded atomic.Bool
	defer jobEnded.Store(true) // stop the auditors even if the test fails
	for i, command := range concurrentAudits {
		random := rand.New(rand.NewPCG(r.gen.Uint64(), 0))
		auditors.Go(func() { results[i] = r.repeatUntil(&jobEnded, command, random) })
	}

	time.Sleep(2*pollInterval + randomDelay(r.gen.Rand))
	r.begin(job)
	r.waitForWork()
	jobEnded.Store(true)
	auditors.Wait()

	for i, command := range concurrentAudits {
		r.logf("%s: %d results", command, len(results[i]))
		for _, result := range results[i] {
			r.checkNoFalseAlarm(job, command, result)
		}
	}
}

// repeatUntil runs a command at random intervals until done is set, and at least once.
func (r *workRound) repeatUntil(done *atomic.Bool, command commandLine, random *rand.Rand) []commandResult {
	var results []commandResult
	for {
		time.Sleep(randomDelay(random))
		results = append(results, r.runAsGiven(command))
		if done.Load() {
			return results
		}
	}
}

func randomDelay(random *rand.Rand) time.Duration {
	return time.Duration(random.Int64N(int64(6 * pollInterval)))
}

func (r *workRound) decodeAudit(result commandResult) auditReport {
	var report auditReport
	err := json.Unmarshal([]byte(result.stdout), &report)
	r.expect(WellFormed, err == nil && report.Problems != nil, "audit --json: %v: %v", err, result)
	return report
}

// checkNoFalseAlarm checks that an audit during a job reports no fault and advises nothing drastic.
func (r *workRound) checkNoFalseAlarm(job Job, command commandLine, result commandResult) {
	report := r.decodeAudit(result)
	if slices.ContainsFunc(report.Problems, r.isSpuriousTimeout) {
		return
	}

	for _, f := range report.Problems {
		dueToRestart := job == RollingRestart && slices.Contains(restartFindings, f.Kind)
		r.expect(WorkIsNoFault, f.Severity == "info" || dueToRestart, "during the %s, %s reports %v", job, command, f)
	}
	if len(report.Advice) > 0 {
		first := report.Advice[0]
		r.expect(WorkIsNoFault, every(first.Order, step.isHarmless),
			"during the %s, %s first advises %v for %v", job, command, first, report.Problems)
	}
}

// isHarmless reports whether a step only waits, looks, starts a broker or restores preferred leaders.
func (s step) isHarmless() bool {
	return s.Action == stepWait || s.Action == stepLook || s.Action == stepStart || slices.Contains(s.Argv, "preferred")
}

// holdDuring starts a job and holds the controller after a random number of steps.
func (r *workRound) holdDuring(job Job) {
	before := r.settle()
	steps := r.gen.IntN(12)
	r.logf("HOLD the controller after %d steps of the %s", steps, job)
	release := sync.OnceFunc(r.cluster.holdController(steps, func() { r.begin(job) }))
	defer r.waitForWork()
	defer release()

	// In ZooKeeper, the job merely looks unfinished at first. The brokers may rightly show that they lack
	// what the controller has written.
	const audit = cmdAuditJSON + " --zookeeper-only"
	r.checkNoFalseAlarm(job, audit, r.runAsGiven(audit))

	if !r.isWaitingForController(before) {
		r.logf("the job may not be waiting for the controller, so an election is requested too")
		r.electPreferred()
	}

	// Once the job has been stuck for long enough, kstate must blame the controller.
	time.Sleep(r.StuckAfter)
	r.withImpatientKstate(func() {
		if fix, blamed := r.checkControllerIsBlamed(job); blamed {
			r.followWhileHeld(fix, release)
		}
	})
}

// withImpatientKstate calls do while the round uses the kstate with shortened timeouts.
func (r *workRound) withImpatientKstate(do func()) {
	usual := r.kstate
	r.kstate = r.ImpatientKstate
	defer func() { r.kstate = usual }()
	do()
}

// isWaitingForController reports whether ZooKeeper clearly shows a creation, reassignment or election
// that only the controller can advance. The argument is the state before the job began.
func (r *workRound) isWaitingForController(before zkState) bool {
	now := r.readState()
	for _, p := range now.partitions {
		if p.isr == nil {
			return true // the partition hasn't been initialized
		}
	}

	reassignmentNotBegun := r.znodeExists(znode.ReassignPartitionsPath) && now.equal(before)
	return reassignmentNotBegun || r.znodeExists(znode.PreferredReplicaElectionPath)
}

// checkControllerIsBlamed checks that kstate attributes a stuck job to the controller. If so, it
// returns the first remedy.
func (r *workRound) checkControllerIsBlamed(job Job) (first remedy, blamed bool) {
	audit := pick(r.gen.Rand, cmdAuditJSON+" --zookeeper-only", cmdAuditJSON)
	report := r.decodeAudit(r.runAsGiven(audit))

	for _, command := range []commandLine{"why controller", "check --if-down 3"} {
		result := r.runAsGiven(command)
		r.expect(StallIsFound, result.code == exitFound, "the %s is stuck, but %s returns %v", job, command, result)
	}

	remedies := r.applicableRemedies(&inspection{state: r.readState(), audit: report})
	reportsStall := slices.ContainsFunc(report.Problems, func(f auditFinding) bool {
		return f.Kind == "controller-not-draining"
	})
	blamed = reportsStall && len(remedies) > 0
	r.expect(StallIsFound, blamed,
		"the %s is stuck, but %s reports %v and advises %v", job, audit, report.Problems, report.Advice)
	if !blamed {
		return remedy{}, false
	}
	return remedies[0], true
}

// followWhileHeld runs a remedy's commands and checks that they depose the held controller.
//
// The commands may wait for a new controller, and the lab's controller is its own successor. So they
// run in the background, and the controller is released as soon as it has lost its role.
func (r *workRound) followWhileHeld(fix remedy, release func()) {
	_, _, controllerChanged, err := r.zk.conn.ExistsW(r.zk.chroot + znode.ControllerPath)
	must(r.t, err)

	commandsDone := make(chan struct{})
	go func() {
		defer close(commandsDone)
		for _, s := range fix.Order {
			if s.Action == stepRun {
				r.runCommandNow(s)
			}
		}
		// Flush the watch: ZooKeeper delivers a pending event before it responds to this read.
		r.znodeExists(znode.ControllerPath)
	}()

	var deposed bool
	select {
	case <-controllerChanged:
		deposed = true
	case <-commandsDone:
		deposed = len(controllerChanged) > 0
	}
	release()
	<-commandsDone

	r.expect(StallIsEnded, deposed, "after %v, the hung controller still has its role", fix)
}

// killLeaderWhileHeld kills a leader while the controller is held. That leaves no timestamp in
// ZooKeeper to show how long the controller has been stuck. Even so, kstate must not approve stopping
// another broker, because nobody would elect new leaders.
func (r *workRound) killLeaderWhileHeld() {
	victim := leaderOtherThanController(r.settle())
	if victim == noBroker {
		r.logf("the controller's broker leads all partitions, so no leader is killed")
		return
	}

	r.logf("HOLD the controller, and kill broker %d", victim)
	release := r.cluster.holdController(0, nil)
	r.kill(victim)

	r.withImpatientKstate(func() {
		for _, id := range model.Without(r.brokers, []int32{victim}) {
			flag := pick(r.gen.Rand, " --zookeeper-only", "")
			command := commandLine(fmt.Sprint("check --if-down ", id, flag))
			result := r.runAsGiven(command)
			r.expect(StallIsFound, result.code != exitOK,
				"the dead broker %d is still a leader, but %s returns %v", victim, command, result)
		}
	})

	release()
	r.settle()
	r.start(victim)
	r.waitForWork()
}

// leaderOtherThanController returns the first partition leader that isn't the controller, or noBroker.
func leaderOtherThanController(state zkState) int32 {
	for _, tp := range sortedPartitions(state.partitions) {
		if leader := state.partitions[tp].leader; leader != state.controller {
			return leader
		}
	}
	return noBroker
}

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
)

// audits are the ways to ask during a job. At the slow rate, a walk takes about a second.
var audits = []commandLine{cmdAuditJSON, cmdAuditJSON + " --read-rate 60", cmdAuditJSON + " --ask-brokers"}

// trueOfRestart are the alarms that a restart earns. A broker registers a moment before it answers.
var trueOfRestart = []string{"broker-down", "broker-shutting-down", "replica-on-missing-broker", "under-replicated",
	"broker-in-no-isr", "isr-member-down", "listener-unreachable"}

// runAsGiven does not ask the brokers unless the question says so.
func (r *workRound) runAsGiven(q commandLine) commandResult {
	return r.runKstate(append(strings.Fields(string(q)), "--zookeeper", r.zkConnect))
}

// auditDuring runs audits at random moments, from just before a job until its end.
func (r *workRound) auditDuring(job Job) {
	r.logf("DO %s", job)
	someTime := func(d *rand.Rand) time.Duration { return time.Duration(d.Int64N(int64(6 * pollInterval))) }
	said := make([][]commandResult, len(audits))
	var ended atomic.Bool
	var asking sync.WaitGroup
	defer ended.Store(true)
	for i, q := range audits {
		own := rand.New(rand.NewPCG(r.gen.Uint64(), 0))
		asking.Go(func() {
			for said[i] == nil || !ended.Load() {
				time.Sleep(someTime(own))
				said[i] = append(said[i], r.runAsGiven(q))
			}
		})
	}
	time.Sleep(2*pollInterval + someTime(r.gen.Rand))
	r.begin(job)
	r.waitForWork()
	ended.Store(true)
	asking.Wait()
	for i, q := range audits {
		r.logf("%s: %d answers", q, len(said[i]))
		for _, a := range said[i] {
			r.checkNoFault(job, q, a)
		}
	}
}

func (r *workRound) reportOf(a commandResult) (got auditReport) {
	err := json.Unmarshal([]byte(a.stdout), &got)
	r.expect(WellFormed, err == nil && got.Problems != nil, "audit --json: %v: %v", err, a)
	return got
}

func (r *workRound) checkNoFault(job Job, q commandLine, a commandResult) {
	got := r.reportOf(a)
	if slices.ContainsFunc(got.Problems, r.isSpuriousTimeout) {
		return
	}
	for _, f := range got.Problems {
		earned := f.Severity == "info" || job == RollingRestart && slices.Contains(trueOfRestart, f.Kind)
		r.expect(WorkIsNoFault, earned, "during a %s, %s has %v", job, q, f)
	}
	if len(got.Advice) > 0 {
		patient := every(got.Advice[0].Order, func(s step) bool {
			return s.Action == stepWait || s.Action == stepLook || s.Action == stepStart || slices.Contains(s.Argv, "preferred")
		})
		r.expect(WorkIsNoFault, patient, "during a %s, %s first advises %v for %v", job, q, got.Advice[0], got.Problems)
	}
}

// holdDuring holds the controller at a random step of a job. That is no fault at first, and the controller's later.
func (r *workRound) holdDuring(job Job) {
	before := r.settle()
	steps := r.gen.IntN(12)
	r.logf("HOLD the controller after %d steps of a %s", steps, job)
	release := sync.OnceFunc(r.cluster.holdController(steps, func() { r.begin(job) }))
	defer r.waitForWork()
	defer release()
	r.checkNoFault(job, cmdAuditJSON, r.runAsGiven(cmdAuditJSON))
	if !r.waitsForController(before) {
		r.logf("the next step may not be the controller's, so an election is requested too")
		r.electPreferred()
	}
	time.Sleep(r.StuckAfter)
	defer func(usual Kstate) { r.kstate = usual }(r.kstate)
	r.kstate = r.Impatient
	if x, blamed := r.checkBlame(job); blamed {
		r.followWhileHeld(x, release)
	}
}

// waitsForController is true only if that is plain.
func (r *workRound) waitsForController(before zkState) bool {
	now := r.readState()
	for tp, p := range now.partitions {
		deleting := slices.Contains(now.deleting, tp.Topic)
		if deleting && p.isr != nil && p.leader != noBroker || !deleting && p.isr == nil {
			return true // a deletion that has taken all leaders away may wait for the brokers
		}
	}
	untouched := r.znodeExists(model.ReassignPartitionsPath) && now.equal(before)
	return untouched || r.znodeExists(model.PreferredReplicaElectionPath)
}

// killLeaderWhileHeld leaves no time in ZooKeeper by which the controller could be blamed. Still no other broker may
// be stopped, because nobody would elect new leaders.
func (r *workRound) killLeaderWhileHeld() {
	before := r.settle()
	all := sortedPartitions(before.partitions)
	i := slices.IndexFunc(all, func(tp model.TopicPartition) bool { return before.partitions[tp].leader != before.controller })
	if i < 0 {
		r.logf("the controller's broker leads everything, so no leader dies")
		return
	}
	dead := before.partitions[all[i]].leader
	r.logf("HOLD the controller, and kill broker %d", dead)
	release := r.cluster.holdController(0, nil)
	r.kill(dead)
	usual := r.kstate
	r.kstate = r.Impatient
	for _, id := range model.Without(r.brokers, []int32{dead}) {
		q := commandLine(fmt.Sprint("check --if-down ", id, pick(r.gen.Rand, "", " --ask-brokers")))
		a := r.runAsGiven(q)
		r.expect(StallIsFound, a.code != exitOK, "the dead broker %d still leads, but %s gives %v", dead, q, a)
	}
	r.kstate = usual
	release()
	r.settle()
	r.start(dead)
	r.waitForWork()
}

// checkBlame returns the first remedy.
func (r *workRound) checkBlame(job Job) (first remedy, blamed bool) {
	q := pick(r.gen.Rand, cmdAuditJSON, cmdAuditJSON+" --ask-brokers")
	got := r.reportOf(r.runAsGiven(q))
	for _, other := range []commandLine{"why controller", "check --if-down 3"} {
		a := r.runAsGiven(other)
		r.expect(StallIsFound, a.code == exitFound, "a %s is stuck, but %s gives %v", job, other, a)
	}
	remedies := r.applicableRemedies(&inspection{state: r.readState(), audit: got})
	blamed = len(remedies) > 0 && slices.ContainsFunc(got.Problems, func(f finding) bool { return f.Kind == "controller-not-draining" })
	if !r.expect(StallIsFound, blamed, "a %s is stuck, but %s has %v and advises %v", job, q, got.Problems, got.Advice) {
		return first, false
	}
	return remedies[0], true
}

// followWhileHeld lets go of the controller only once it has lost its role. On the lab, it is its own successor.
func (r *workRound) followWhileHeld(x remedy, release func()) {
	_, _, deposed, err := r.zk.conn.ExistsW(r.zk.chroot + model.ControllerPath)
	must(r.t, err)
	followed := make(chan struct{})
	go func() {
		defer close(followed)
		for _, s := range x.Order {
			if s.Action == stepRun {
				r.runCommandNow(s)
			}
		}
		r.znodeExists(model.ControllerPath) // the event comes before this answer
	}()
	moved := true
	select {
	case <-deposed:
	case <-followed:
		moved = len(deposed) > 0
	}
	release()
	<-followed
	r.expect(StallIsEnded, moved, "after %v, the controller that hangs still has its role", x)
}

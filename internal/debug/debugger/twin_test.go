package debugger_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/debug/hold"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// Pause anywhere, let anything happen that the lab or a client can do, and end the pause in any way. The cluster is then
// no worse off than its twin, whose controller has died at that step and was replaced at once. And what the operator
// has refused is not done. Only a key deletes the logs of a stepped deletion, and what kstate says of them is true.
func TestAPauseIsNoWorseThanACrash(t *testing.T) {
	for seed := range len(operations) * rounds.Tiered(1, 10, 75) {
		for _, ending := range endings {
			if story, faults := compareTwins(t, uint64(seed), operations[seed%len(operations)], ending, nil); faults != "" {
				t.Errorf("seed %d, ended by %s:\n%s\n%s", seed, ending.name, story, faults)
			}
		}
	}
}

// compareTwins returns what has happened and what is wrong, a line for each. The plant may be nil.
func compareTwins(t *testing.T, seed uint64, op operation, by ending, p plantedBug) (story, faults string) {
	var paused, crashed *twin
	synctest.Test(t, func(t *testing.T) {
		paused = newTwin(t, seed, op, p)
		paused.runPause(by)
	})
	synctest.Test(t, func(t *testing.T) {
		crashed = newTwin(t, seed, op, p)
		crashed.runCrash(paused.changesDuringPause)
	})
	return strings.Join(paused.trace, "\n"), strings.Join(paused.faults(crashed), "\n")
}

func (w *twin) open(p plantedBug) {
	options := w.sessionOptions()
	options.Engine = w.newEngine(1000)
	options.Engine.TraceOrigins() // for breakpoints on methods
	options.Env = w.twinCluster
	options.Mode = model.ControlMode
	options.DeadMan = w.deadMan
	options.Breakpoints = &w.breakpoints
	w.deathEndsPause = w.deadMan == pauseLimit
	if w.deathEndsPause {
		options.ResumeOnBrokerDeath = true
		options.ReadingTime = readingTime
	}
	options.Dropping = func(d *hold.Drop) { w.update(func() { w.checkDrop(d) }) }
	options.Dropped = func(o *hold.Outcome) { w.update(func() { w.checkDropOutcome(o) }) }
	options.Recorded = append(options.Recorded, func(r model.Record) {
		if _, elects := r.Step.(*model.Elect); elects {
			w.update(func() { w.observe(r.Step) })
		}
		if r.Step == nil {
			return
		}
		held, stepped := w.controller.HeldRequests()
		w.update(func() {
			w.checkDescription(held)
			w.checkDescription(stepped)
		})
	})
	options.Znodes = func() model.Znodes {
		w.mu.Lock()
		defer w.mu.Unlock()
		return new(w.store.Znodes())
	}
	if p != nil {
		p(w, &options)
	}
	w.session = startSession(w.t, w.fakeCluster, options)
	synctest.Wait()
}

// recover brings all brokers back in good order, and notes what has become of each partition.
func (w *twin) recover() {
	eachBroker := func(do func(id int32)) {
		for id := range int32(twinBrokers) {
			w.update(func() { do(id) })
			w.wait(time.Second)
		}
	}
	eachBroker(w.heal)
	eachBroker(func(id int32) { w.brokers[id].diskRepaired = true })
	for _, topic := range []string{"", "a", "b", "c"} { // so that the order of the starts loses nothing
		w.update(func() { w.setUnclean(topic, "false") })
	}
	eachBroker(w.start)
	eachBroker(func(id int32) {
		if b := &w.brokers[id]; b.diskFailed || b.stopping {
			w.kill(id)
		}
	})
	eachBroker(w.start)
	w.outcomes = map[model.TopicPartition]outcome{}
	w.update(func() {
		for _, tp := range w.partitions {
			w.outcomes[tp] = w.outcomeOf(tp)
		}
	})
}

// faults lists in what a cluster is worse off than the twin whose controller has crashed.
func (w *twin) faults(crashed *twin) []string {
	faults := w.violations
	for _, tp := range w.partitions {
		got, bound := w.outcomes[tp], crashed.outcomes[tp]
		isDeleted := !got.exists || w.erasedTopicCzxids[tp.Topic] == w.czxid(model.TopicPath(tp.Topic)) // its marker may have been removed too late
		if slices.Contains(w.exemptPartitions, tp) || isDeleted || (got.uncleanElection != 0 && w.hasChosenUnclean(bound)) {
			continue
		}
		if !bound.exists { // the twin has deleted it, so it is held to a cluster without a loss
			bound = outcome{}
		}
		losesMore := got.lostRecords > bound.lostRecords
		if losesMore || (got.offline && !bound.offline) {
			faults = append(faults, fmt.Sprintf("%s has %+v, and after a crash %+v", tp, got, bound))
		}
	}
	return append(faults, w.brokenPromises()...)
}

// hasChosenUnclean reports whether the twin is no yardstick for a partition with an unclean election. What that loses
// depends on when it is made, and judgeWrites has checked that it was needed and allowed.
func (w *twin) hasChosenUnclean(twins outcome) bool {
	return twins.uncleanElection != 0 || !twins.exists || w.tookExtraSteps || w.uncleanEnabled
}

// brokenPromises lists what was done although the operator has refused it.
func (w *twin) brokenPromises() (faults []string) {
	if w.abandoned == nil {
		return nil
	}
	if w.clientMustBeRefused && !isPolicyViolation(w.clientCall.response) {
		faults = append(faults, fmt.Sprintf("%s was refused, but its client was told %+v", w.abandoned.What, w.clientCall.response))
	}
	for _, topic := range w.abandoned.Withdrawal.Deletions {
		if !w.outcomes[model.TP(topic, 0)].exists {
			faults = append(faults, fmt.Sprintf("%s is gone, although its deletion was abandoned", topic))
		}
	}
	for _, back := range w.abandoned.Withdrawal.Reassignments {
		got := w.outcomes[back.TopicPartition]
		if got.uncleanElection != 0 && got.lostRecords > 0 && slices.Contains(w.abandoned.Withdrawal.ForbidUnclean, back.Topic) {
			faults = append(faults, fmt.Sprintf("%s has %+v, although unclean elections were to be prevented", back.TopicPartition, got))
		}
		if got.exists && len(model.Without(got.replicas, back.Target)) > 0 {
			faults = append(faults, fmt.Sprintf("%s is on %v, although it was to return to %v", back.TopicPartition, got.replicas, back.Target))
		}
	}
	return faults
}

package debugger_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// The twin test checks that pausing a real cluster's controller is never worse than a controller crash.
//
// Each round builds two identical simulated clusters, the twins, from one seed. Both get a request, called
// the operation, and both controllers are paused at the same step of it. Then:
//
//   - The first twin stays paused while random changes happen, such as broker failures and client requests.
//     The pause then ends in one of many ways, called endings.
//   - The second twin's controller crashes and is replaced at once. It then gets the same changes.
//
// Finally all brokers are brought back. The paused twin must not have lost more acknowledged records than
// the crashed one, nor have a partition offline that the crashed one has online. Further checks, the
// oracles, make sure that a request that the operator has abandoned is not carried out, that no logs are
// erased without the operator's consent, and that what kstate tells the operator is true.
//
// Two terms recur. To drop a step is to start a new controller epoch instead of taking it. A stepped deletion
// is a topic deletion that the operator requests during a pause.
//
// The parts are in the files named twin_*_test.go:
//
//	driver, random          the course of a round
//	operations, failovers   the requests during which the controller is paused
//	changes, operator       what the cluster and the operator do during the pause
//	endings                 how the pause ends
//	cluster, clients        the simulated cluster and its clients
//	brokers, replication    its brokers and their logs
//	oracles, drop_oracles   the checks that run throughout a round
//	planted, coverage       tests that each oracle can fail, and that no kind of change is missing

func TestPauseIsNoWorseThanCrash(t *testing.T) {
	for seed := range len(operations) * rounds.Tiered(1, 10, 75) {
		op := operations[seed%len(operations)]
		for _, end := range endings {
			trace, violations := compareTwins(t, uint64(seed), op, end, nil)
			if len(violations) > 0 {
				t.Errorf("seed %d, ended by %s:\n%s\nviolations:\n%s",
					seed, end.name, strings.Join(trace, "\n"), strings.Join(violations, "\n"))
			}
		}
	}
}

// compareTwins runs one round. It returns what happened to the paused twin and what went wrong.
// bug may be nil.
func compareTwins(t *testing.T, seed uint64, op operation, end ending, bug plantedBug) (trace, violations []string) {
	var paused, crashed *twin
	synctest.Test(t, func(t *testing.T) {
		paused = newTwin(t, seed, op, bug)
		paused.runPause(end)
	})
	synctest.Test(t, func(t *testing.T) {
		crashed = newTwin(t, seed, op, bug)
		crashed.runCrash(paused.changesDuringPause)
	})

	for _, v := range paused.violations {
		violations = append(violations, v.details)
	}
	return paused.trace, slices.Concat(violations, worseOutcomes(paused, crashed), paused.brokenPromises())
}

// An outcome is the state of a partition after all brokers are back.
type outcome struct {
	exists             bool
	offline            bool
	lostRecords        int  // acknowledged records that the leader lacks
	hadUncleanElection bool // since the pause began
	replicas           []int32
}

func (c *twinCluster) outcomeOf(tp model.TopicPartition) outcome {
	o := outcome{
		exists:             c.topicExists(tp.Topic),
		offline:            true,
		hadUncleanElection: c.unclean.written[tp],
		replicas:           c.assignment(tp).Target(),
	}
	if state := c.state(tp); state != nil && c.actsAsLeader(state.Leader, tp) {
		o.offline = false
		o.lostRecords = len(c.recordsMissingOn(state.Leader, tp))
	}
	return o
}

// worseOutcomes describes each partition that has fared worse in the paused twin than in the crashed one.
func worseOutcomes(paused, crashed *twin) (violations []string) {
	for _, tp := range paused.partitions {
		got := paused.outcomes[tp]
		baseline := crashed.outcomes[tp]
		if !paused.isComparable(tp, baseline) {
			continue
		}
		if !baseline.exists {
			baseline = outcome{} // only the crashed twin has deleted the topic, so allow no loss at all
		}

		lostMoreRecords := got.lostRecords > baseline.lostRecords
		isNeedlesslyOffline := got.offline && !baseline.offline
		if lostMoreRecords || isNeedlesslyOffline {
			violations = append(violations, fmt.Sprintf("%s has %+v, and after a crash %+v", tp, got, baseline))
		}
	}
	return violations
}

// isComparable reports whether the crashed twin's outcome for tp is a fair baseline for the paused twin's.
func (tw *twin) isComparable(tp model.TopicPartition, baseline outcome) bool {
	got := tw.outcomes[tp]

	// A topic may exist without its logs, if its deletion was cancelled too late.
	logsErased := tw.erased.topicCzxids[tp.Topic] == tw.czxid(model.TopicPath(tp.Topic))
	if !got.exists || logsErased || slices.Contains(tw.unprotectedPartitions, tp) {
		return false
	}

	// How much an unclean election loses depends on when it happens. Skip it if the twins had a reason to
	// differ: checkUncleanElection has already made sure that it was needed and allowed.
	if got.hadUncleanElection {
		baselineIsClean := baseline.exists && !baseline.hadUncleanElection
		hadCause := tw.ranPastCrashPoint || tw.unclean.enabledByConfig
		return baselineIsClean && !hadCause
	}
	return true
}

// brokenPromises describes each effect of the abandoned request that kstate had promised to prevent.
func (tw *twin) brokenPromises() (violations []string) {
	if tw.abandoned == nil {
		return nil
	}
	report := func(format string, args ...any) { violations = append(violations, fmt.Sprintf(format, args...)) }
	promised := tw.abandoned.Withdrawal

	if tw.clientMustBeRefused && !isPolicyViolation(tw.clientCall.response) {
		report("%s was refused, but its client was told %+v", tw.abandoned.What, tw.clientCall.response)
	}
	for _, topic := range promised.Deletions {
		if !tw.outcomes[model.TP(topic, 0)].exists {
			report("%s is gone, although its deletion was abandoned", topic)
		}
	}
	for _, rollback := range promised.Reassignments {
		tp := rollback.TopicPartition
		got := tw.outcomes[tp]
		lostByUncleanElection := got.hadUncleanElection && got.lostRecords > 0
		if lostByUncleanElection && slices.Contains(promised.ForbidUnclean, tp.Topic) {
			report("%s has %+v, although unclean elections were to be prevented", tp, got)
		}
		extraReplicas := model.Without(got.replicas, rollback.Target)
		if got.exists && len(extraReplicas) > 0 {
			report("%s is on %v, although it was to return to %v", tp, got.replicas, rollback.Target)
		}
	}
	return violations
}

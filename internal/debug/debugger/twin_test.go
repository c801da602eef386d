package debugger_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/rounds"
)

// The twin test checks that pausing a real cluster's controller is never worse than a controller crash.
//
// Each round builds two identical simulated clusters, the twins, from one seed. Both controllers are given
// the same operation, such as a reassignment, and are paused at the same step of it. Then:
//
//   - The first twin stays paused while random changes happen, such as broker failures and client requests.
//     The pause then ends in one of several ways: the operator resumes, a timer runs out, and so on.
//   - The second twin's controller crashes and is replaced at once. It then gets the same changes.
//
// Finally all brokers are brought back. The paused twin must not have lost more acknowledged records than
// the crashed one, nor have a partition offline that the crashed one has online. twin_rules_test.go lists the
// further rules that it must obey.
func TestPauseIsNoWorseThanCrash(t *testing.T) {
	const normalRun, thoroughRun, sweep = 1, 10, 75
	seedsPerOperation := rounds.Tiered(normalRun, thoroughRun, sweep)

	for seed := range len(operations) * seedsPerOperation {
		op := operations[seed%len(operations)]
		for _, ending := range endings {
			trace, violations := compareTwins(t, uint64(seed), op, ending.run, noBug)
			for _, v := range violations {
				t.Errorf("seed %d, ended by %s: broke the rule that %s: %s", seed, ending.name, v.rule, v.details)
			}
			if len(violations) > 0 {
				t.Logf("what happened to the paused twin:\n%s", strings.Join(trace, "\n"))
			}
		}
	}
}

// compareTwins runs one round. It returns what happened to the paused twin, and the rules that it broke.
func compareTwins(t *testing.T, seed uint64, op operation, endPause func(*twin), bug plantedBug) ([]string, violationList) {
	var paused, crashed *twin
	synctest.Test(t, func(t *testing.T) {
		paused = newTwin(t, seed, op, bug)
		paused.runPause(endPause)
	})
	synctest.Test(t, func(t *testing.T) {
		crashed = newTwin(t, seed, op, bug)
		crashed.runCrash(paused.changesDuringPause)
	})

	violations := slices.Concat(paused.cluster.violations, worseOutcomes(paused, crashed), paused.brokenPromises())
	return paused.trace, violations
}

package lab_test

import (
	"context"
	"io"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/rounds"
)

// The drill (docs/dev/drill.md) runs kstate against a simulated cluster, and judges its reports. In this
// variant, the cluster does routine work, such as deletions and reassignments. A drill.Work's Jobs run
// normally, but during its HeldJobs the controller is paused. Three checks, called oracles, apply:
//
//	WorkIsNoFault  kstate raises no alarm about work that is making progress
//	StallIsFound   once the work is stuck, kstate blames the controller
//	StallIsEnded   the first remedy that kstate advises replaces that controller

func TestDrillDuringWork(t *testing.T) {
	parallelUnlessHeavy(t)
	const quickSeeds, thoroughSeeds, sweepSeeds = 2, 12, 120
	const roundsAtOnce = 15

	seeds := rounds.Tiered(quickSeeds, thoroughSeeds, sweepSeeds)
	drilltest.CheckWork(t, drill.OnLab(), roundsAtOnce, seeds, workForSeed)
}

// workForSeed rotates through the kinds of job, so that consecutive seeds cover them all. The two normal
// jobs are from opposite sides of the list, and every other round starts with the death of a leader.
func workForSeed(seed int) drill.Work {
	const halfway = 3 // of the six kinds
	return drill.Work{
		Jobs:       []drill.Job{nthJob(drilltest.AllJobs, seed), nthJob(drilltest.AllJobs, seed+halfway)},
		HeldJobs:   []drill.Job{nthJob(drill.RequestJobs, seed)},
		LeaderDies: seed%2 == 1,
	}
}

// nthJob returns jobs[n], wrapping around at the end.
func nthJob(jobs []drill.Job, n int) drill.Job { return jobs[n%len(jobs)] }

// Each oracle must catch a kstate with a planted bug. stubCommand returns a kstate in which one command has
// a fixed exit code and output.
func TestEachOracleOfWorkCanFail(t *testing.T) {
	parallelUnlessHeavy(t)
	normalDeletion := drill.Work{Seed: 1, Jobs: []drill.Job{drill.Deletion}}
	stuckDeletion := drill.Work{Seed: 1, HeldJobs: []drill.Job{drill.Deletion}}
	tests := []struct {
		name         string
		work         drill.Work
		buggyKstate  drill.Kstate
		wantViolated drill.Oracle
	}{
		{
			name:         "calls work stuck at once",
			work:         stuckDeletion,
			buggyKstate:  withStuckTimeout(time.Nanosecond),
			wantViolated: drill.WorkIsNoFault,
		},
		{
			name:         "reports a transient state as a problem",
			work:         normalDeletion,
			buggyKstate:  stubCommand("audit", clitest.ExitFound, `{"problems": [{"kind": "partition-not-initialized"}]}`),
			wantViolated: drill.WorkIsNoFault,
		},
		{
			name:         "advises a needless restart",
			work:         normalDeletion,
			buggyKstate:  stubCommand("audit", clitest.ExitOK, `{"problems": [], "advice": [{"order": [{"action": "restart"}]}]}`),
			wantViolated: drill.WorkIsNoFault,
		},
		{
			name:         "never calls work stuck",
			work:         stuckDeletion,
			buggyKstate:  withStuckTimeout(time.Hour),
			wantViolated: drill.StallIsFound,
		},
		{
			name:         "overlooks a dead leader",
			work:         drill.Work{Seed: 1, LeaderDies: true},
			buggyKstate:  stubCommand("check", clitest.ExitOK, ""),
			wantViolated: drill.StallIsFound,
		},
		{
			name:         "fails to move the controller",
			work:         stuckDeletion,
			buggyKstate:  stubCommand("controller move", clitest.ExitOK, ""),
			wantViolated: drill.StallIsEnded,
		},
	}

	subtests := newSubtestGroup(t) // the rounds mostly wait, so run them all at once
	for _, tt := range tests {
		subtests.start(tt.name, func(t *testing.T) {
			result := drilltest.PlayWork(t, drill.OnLab(), tt.buggyKstate, tt.work)
			if result.Violations[tt.wantViolated] == "" {
				t.Errorf("got the violations %v, want %s; log of the round:\n%s", result.Violations, tt.wantViolated, result.Diary)
			}
		})
	}
	subtests.wait()
}

// withStuckTimeout returns a kstate that considers pending work stuck after the given time.
func withStuckTimeout(timeout time.Duration) drill.Kstate {
	return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		ctx = state.WithTimeouts(ctx, state.Timeouts{StuckAfter: timeout})
		return drilltest.RunKstate(ctx, args, stdout, stderr)
	}
}

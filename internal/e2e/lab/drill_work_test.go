package lab_test

import (
	"context"
	"io"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/rounds"
)

// In this variant of the drill (docs/dev/drill.md), the cluster does routine work, such as deletions
// and reassignments. kstate must raise no alarm during a drill.Work's Jobs. During its HeldJobs the
// controller is paused, and kstate must blame the controller once the work is stuck.

func TestDrillDuringWork(t *testing.T) {
	parallelUnlessHeavy(t)
	jobs := drilltest.AllJobs
	workForSeed := func(seed int) drill.Work {
		return drill.Work{
			Jobs:       []drill.Job{jobs[seed%len(jobs)], jobs[(seed+3)%len(jobs)]},
			HeldJobs:   []drill.Job{drill.RequestJobs[seed%len(drill.RequestJobs)]},
			LeaderDies: seed%2 == 1,
		}
	}
	seeds := rounds.Tiered(2, 12, 120)
	drilltest.CheckWork(t, drill.OnLab(), concurrentDrillRounds/2, seeds, workForSeed)
}

// Each of the drill's checks (oracles) must catch a kstate with a planted bug.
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

	var running sync.WaitGroup
	for _, tt := range tests {
		startSubtest(t, &running, tt.name, func(t *testing.T) {
			result := drilltest.PlayWork(t, drill.OnLab(), tt.buggyKstate, tt.work)
			if result.Violations[tt.wantViolated] == "" {
				t.Errorf("got the violations %v, want %s\n%s", result.Violations, tt.wantViolated, result.Diary)
			}
		})
	}
	running.Wait()
}

// withStuckTimeout returns a kstate that considers pending work stuck after the given time.
func withStuckTimeout(timeout time.Duration) drill.Kstate {
	return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		ctx = state.WithTimeouts(ctx, state.Timeouts{StuckAfter: timeout})
		return drilltest.RunKstate(ctx, args, stdout, stderr)
	}
}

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

func TestDrillDuringWork(t *testing.T) {
	parallelIfFew(t)
	seeds := rounds.Tiered(2, 12, 120)
	drilltest.HoldWork(t, drill.OnLab(), labsAtOnce/2, seeds, func(seed int) drill.Work {
		jobs := []drill.Job{drilltest.AllJobs[seed%len(drilltest.AllJobs)], drilltest.AllJobs[(seed+3)%len(drilltest.AllJobs)]}
		return drill.Work{Jobs: jobs, Held: []drill.Job{drill.Requests[seed%len(drill.Requests)]}, LeaderDies: seed%2 == 1}
	})
}

func TestEachOracleOfWorkCanFail(t *testing.T) {
	parallelIfFew(t)
	stuckAfter := func(d time.Duration) drill.Kstate {
		return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
			return drilltest.DrilledKstate(state.WithTimeouts(ctx, state.Timeouts{StuckAfter: d}), args, stdout, stderr)
		}
	}
	held := drill.Work{Seed: 1, Held: []drill.Job{drill.Deletion}}
	running := drill.Work{Seed: 1, Jobs: []drill.Job{drill.Deletion}}
	var playing sync.WaitGroup
	for name, c := range map[string]struct {
		oracle drill.Oracle
		work   drill.Work
		kstate drill.Kstate
	}{
		"no patience":      {drill.WorkIsNoFault, held, stuckAfter(time.Nanosecond)},
		"a torn reading":   {drill.WorkIsNoFault, running, lying("audit", clitest.ExitFound, `{"problems": [{"kind": "partition-not-initialized"}]}`)},
		"a rash remedy":    {drill.WorkIsNoFault, running, lying("audit", clitest.ExitOK, `{"problems": [], "advice": [{"order": [{"action": "restart"}]}]}`)},
		"endless patience": {drill.StallIsFound, held, stuckAfter(time.Hour)},
		"blind trust":      {drill.StallIsFound, drill.Work{Seed: 1, LeaderDies: true}, lying("check", clitest.ExitOK, "")},
		"useless advice":   {drill.StallIsEnded, held, lying("controller move", clitest.ExitOK, "")},
	} {
		playing.Go(func() {
			t.Run(name, func(t *testing.T) {
				if r := drilltest.PlayWork(t, drill.OnLab(), c.kstate, c.work); r.Wrong[c.oracle] == "" {
					t.Errorf("it violates only %v\n%s", r.Wrong, r.Diary)
				}
			})
		})
	}
	playing.Wait()
}

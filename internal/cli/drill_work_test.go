package cli

import (
	"context"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/rounds"
)

var allJobs = append([]drill.Job{drill.Drain, drill.RollingRestart}, drill.Requests...)

func TestDrillDuringWork(t *testing.T) {
	parallelIfFew(t)
	seeds := rounds.Tiered(2, 12, 120)
	holdWork(t, drill.OnLab(), labsAtOnce/2, seeds, func(seed int) drill.Work {
		jobs := []drill.Job{allJobs[seed%len(allJobs)], allJobs[(seed+3)%len(allJobs)]}
		return drill.Work{Jobs: jobs, Held: []drill.Job{drill.Requests[seed%len(drill.Requests)]}, LeaderDies: seed%2 == 1}
	})
}

func TestRealDrillDuringWork(t *testing.T) {
	holdWork(t, drill.OnKafka(realkafka.Require(t, "3.9.2")), 1, 2, func(int) drill.Work {
		return drill.Work{Jobs: allJobs, Held: drill.Requests, LeaderDies: true}
	})
}

func holdWork(t *testing.T, site drill.Site, atOnce, seeds int, workOf func(seed int) drill.Work) {
	first, last := chosenSeeds(t, 1, seeds)
	places := make(chan struct{}, atOnce)
	var playing sync.WaitGroup
	for seed := first; seed <= last; seed++ {
		work := workOf(seed)
		work.Seed = uint64(seed)
		places <- struct{}{}
		playing.Go(func() {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
				r := playWork(t, site, drilledKstate, work)
				t.Log(r.Diary)
				for oracle := range r.Wrong {
					t.Errorf("it violates %s; to play it again, give -drill.seeds %d-%d", oracle, seed, seed)
				}
			})
			<-places
		})
	}
	playing.Wait()
}

func playWork(t *testing.T, site drill.Site, kstate drill.Kstate, work drill.Work) drill.Result {
	patience := state.Patience{StuckAfter: time.Second, SecondLook: 200 * time.Millisecond}
	work.StuckAfter = patience.StuckAfter
	work.Impatient = func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		return kstate(state.WithPatience(ctx, patience), args, stdout, stderr)
	}
	return drill.PlayWork(t, site, kstate, work)
}

func TestEachOracleOfWorkCanFail(t *testing.T) {
	parallelIfFew(t)
	stuckAfter := func(d time.Duration) drill.Kstate {
		return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
			return drilledKstate(state.WithPatience(ctx, state.Patience{StuckAfter: d}), args, stdout, stderr)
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
		"a torn reading":   {drill.WorkIsNoFault, running, lying("audit", exitFound, `{"problems": [{"kind": "partition-not-initialized"}]}`)},
		"a rash remedy":    {drill.WorkIsNoFault, running, lying("audit", exitOK, `{"problems": [], "advice": [{"order": [{"action": "restart"}]}]}`)},
		"endless patience": {drill.StallIsFound, held, stuckAfter(time.Hour)},
		"blind trust":      {drill.StallIsFound, drill.Work{Seed: 1, LeaderDies: true}, lying("check", exitOK, "")},
		"useless advice":   {drill.StallIsEnded, held, lying("controller move", exitOK, "")},
	} {
		playing.Go(func() {
			t.Run(name, func(t *testing.T) {
				if r := playWork(t, drill.OnLab(), c.kstate, c.work); r.Wrong[c.oracle] == "" {
					t.Errorf("it violates only %v\n%s", r.Wrong, r.Diary)
				}
			})
		})
	}
	playing.Wait()
}

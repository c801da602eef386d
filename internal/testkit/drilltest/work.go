package drilltest

import (
	"context"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/drill"
)

// AllJobs lists every kind of routine work.
var AllJobs = append([]drill.Job{drill.Drain, drill.RollingRestart}, drill.RequestJobs...)

// CheckWork plays a round of routine work for each seed from 1 to seeds, unless -drill.seeds selects
// others, and fails the test for each violated oracle. At most atOnce rounds run at the same time.
func CheckWork(t *testing.T, site drill.Site, atOnce, seeds int, workForSeed func(seed int) drill.Work) {
	first, last := selectSeeds(t, 1, seeds)

	slots := make(chan struct{}, atOnce)
	var wg sync.WaitGroup
	for seed := first; seed <= last; seed++ {
		work := workForSeed(seed)
		work.Seed = uint64(seed)

		slots <- struct{}{}
		wg.Go(func() {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { checkWorkRound(t, site, work) })
			<-slots
		})
	}
	wg.Wait()
}

func checkWorkRound(t *testing.T, site drill.Site, work drill.Work) {
	result := PlayWork(t, site, RunKstate, work)
	t.Log(result.Diary)
	for oracle := range result.Violations {
		t.Errorf("the round violates %s; to play it again, use -drill.seeds %d-%d", oracle, work.Seed, work.Seed)
	}
}

// PlayWork is like drill.PlayWork, but derives the impatient kstate from the given one, so that the
// round has to wait only a second for work to count as stuck.
func PlayWork(t *testing.T, site drill.Site, kstate drill.Kstate, work drill.Work) drill.Result {
	shortTimeouts := state.Timeouts{StuckAfter: time.Second, RecheckAfter: 200 * time.Millisecond}
	work.StuckAfter = shortTimeouts.StuckAfter
	work.ImpatientKstate = func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		return kstate(state.WithTimeouts(ctx, shortTimeouts), args, stdout, stderr)
	}
	return drill.PlayWork(t, site, kstate, work)
}

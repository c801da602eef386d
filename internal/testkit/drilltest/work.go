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

var AllJobs = append([]drill.Job{drill.Drain, drill.RollingRestart}, drill.Requests...)

func HoldWork(t *testing.T, site drill.Site, atOnce, seeds int, workOf func(seed int) drill.Work) {
	first, last := chosenSeeds(t, 1, seeds)
	places := make(chan struct{}, atOnce)
	var playing sync.WaitGroup
	for seed := first; seed <= last; seed++ {
		work := workOf(seed)
		work.Seed = uint64(seed)
		places <- struct{}{}
		playing.Go(func() {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
				r := PlayWork(t, site, DrilledKstate, work)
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

func PlayWork(t *testing.T, site drill.Site, kstate drill.Kstate, work drill.Work) drill.Result {
	patience := state.Timeouts{StuckAfter: time.Second, RecheckAfter: 200 * time.Millisecond}
	work.StuckAfter = patience.StuckAfter
	work.Impatient = func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		return kstate(state.WithTimeouts(ctx, patience), args, stdout, stderr)
	}
	return drill.PlayWork(t, site, kstate, work)
}

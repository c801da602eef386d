package drilltest

import (
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
)

var (
	drillLines  = flag.String("drill", "", "play these rounds of the drill, separated by semicolons, and show their diaries")
	drillSeeds  = flag.String("drill.seeds", "", "play the rounds of the seeds FIRST-LAST")
	drillShrink = flag.Bool("drill.shrink", true, "shrink the first round that is wrong")
)

func DrilledKstate(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return clitest.Execute(ctx, args, strings.NewReader(""), stdout, stderr)
}

type Driller struct {
	Kstate  drill.Kstate
	Site    drill.Site
	AtOnce  int
	Package string // with its build tags, for the command that plays a round again
}

// Hold fails unless the rounds of these seeds, or those that the flags name, are all right.
func (d Driller) Hold(t *testing.T, first, last int) {
	plans := chosenPlans(t, first, last)
	results := d.play(t, plans)
	var wrong []int
	atRisk := 0
	withClaims := 0
	for i, r := range results {
		if r.AtRisk {
			atRisk++
		}
		if r.Claims > 0 {
			withClaims++
		}
		if *drillLines != "" || len(r.Wrong) > 0 && (wrong == nil || testing.Verbose()) {
			t.Logf("the diary of %v\n%s", plans[i], r.Diary)
		}
		for _, oracle := range slices.Sorted(maps.Keys(r.Wrong)) {
			t.Errorf("'%v' violates %s: %s", plans[i], oracle, r.Wrong[oracle])
		}
		if len(r.Wrong) > 0 {
			wrong = append(wrong, i)
		}
	}
	t.Logf("%d rounds, %d wrong, %d with records at risk, %d with a claim of safety", len(plans), len(wrong), atRisk, withClaims)
	if *drillLines+*drillSeeds == "" && atRisk < len(plans)/5 {
		t.Error("less than a fifth of the rounds have put records at risk")
	}
	if *drillLines+*drillSeeds == "" && withClaims*2 < len(plans) {
		t.Error("fewer than half of the rounds have tested a claim of safety")
	}
	if wrong != nil {
		small := plans[wrong[0]]
		if *drillShrink {
			small = d.Shrink(t, small, results[wrong[0]])
		}
		t.Logf("to play it again:\ngo test %s -v -run '^%s$' -drill '%v'", d.Package, t.Name(), small)
	}
}

func chosenPlans(t *testing.T, first, last int) (plans []drill.Plan) {
	if *drillLines != "" {
		for line := range strings.SplitSeq(*drillLines, ";") {
			plans = append(plans, DrillPlan(t, line))
		}
		return plans
	}
	first, last = chosenSeeds(t, first, last)
	for seed := first; seed <= last; seed++ {
		plans = append(plans, drill.Draw(uint64(seed)))
	}
	return plans
}

// chosenSeeds are those of the flag, if it is given.
func chosenSeeds(t *testing.T, first, last int) (int, int) {
	if *drillSeeds != "" {
		if _, err := fmt.Sscanf(*drillSeeds, "%d-%d", &first, &last); err != nil || last < first {
			t.Fatalf("-drill.seeds %s is not FIRST-LAST", *drillSeeds)
		}
	}
	return first, last
}

func DrillPlan(t *testing.T, line string) drill.Plan {
	t.Helper()
	plan, err := drill.Parse(line)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// play does not use t.Parallel, which has the limit of the other tests.
func (d Driller) play(t *testing.T, plans []drill.Plan) []drill.Result {
	results := make([]drill.Result, len(plans))
	places := make(chan struct{}, d.AtOnce)
	var playing sync.WaitGroup
	for i, plan := range plans {
		places <- struct{}{}
		playing.Go(func() {
			t.Run("round", func(t *testing.T) { results[i] = drill.Play(t, d.Site, d.Kstate, plan) })
			<-places
		})
	}
	playing.Wait()
	return results
}

// Shrink keeps to one oracle, so that it does not end at another fault.
func (d Driller) Shrink(t *testing.T, plan drill.Plan, failed drill.Result) drill.Plan {
	oracle := slices.Min(slices.Collect(maps.Keys(failed.Wrong)))
	return drill.Shrink(plan, func(plans []drill.Plan) int {
		for from := 0; from < len(plans); from += d.AtOnce {
			results := d.play(t, plans[from:min(from+d.AtOnce, len(plans))])
			if i := slices.IndexFunc(results, func(r drill.Result) bool { return r.Wrong[oracle] != "" }); i >= 0 {
				return from + i
			}
		}
		return -1
	})
}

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
	linesFlag  = flag.String("drill", "", "play these rounds of the drill, separated by semicolons, and show their diaries")
	seedsFlag  = flag.String("drill.seeds", "", "play the rounds of the seeds FIRST-LAST")
	shrinkFlag = flag.Bool("drill.shrink", true, "shrink the first round that fails")
)

// RunKstate runs the real kstate in this process, with empty standard input. It is a drill.Kstate.
func RunKstate(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return clitest.Execute(ctx, args, strings.NewReader(""), stdout, stderr)
}

// A Runner plays rounds of the drill as subtests.
type Runner struct {
	Kstate      drill.Kstate
	Site        drill.Site
	Parallelism int // how many rounds may run at the same time

	// Package is the test's package and build tags, for printing a command that replays a round.
	Package string
}

// CheckSeeds plays the rounds of the seeds first to last, unless the flags select others, and fails the test
// for each violated oracle. It shrinks the first failed round and logs a command that replays it.
func (d Runner) CheckSeeds(t *testing.T, first, last int) {
	first, last = selectSeeds(t, first, last)
	var plans []drill.Plan
	for seed := first; seed <= last; seed++ {
		plans = append(plans, drill.RandomPlan(uint64(seed)))
	}

	results := d.CheckPlans(t, plans)
	if *linesFlag == "" && *seedsFlag == "" {
		checkDifficulty(t, results)
	}
}

// CheckPlans is like CheckSeeds, for the given plans. It returns the results.
func (d Runner) CheckPlans(t *testing.T, plans []drill.Plan) []drill.Result {
	if *linesFlag != "" {
		plans = nil
		for line := range strings.SplitSeq(*linesFlag, ";") {
			plans = append(plans, MustParsePlan(t, line))
		}
	}
	results := d.Play(t, plans)

	firstFailure := slices.IndexFunc(results, hasViolations)
	for i, result := range results {
		showDiary := *linesFlag != "" || i == firstFailure || (hasViolations(result) && testing.Verbose())
		if showDiary {
			t.Logf("the diary of %v\n%s", plans[i], result.Diary)
		}
		for _, oracle := range slices.Sorted(maps.Keys(result.Violations)) {
			t.Errorf("'%v' violates %s: %s", plans[i], oracle, result.Violations[oracle])
		}
	}
	t.Log(tallyOf(results))

	if firstFailure >= 0 {
		plan := plans[firstFailure]
		if *shrinkFlag {
			plan = d.Shrink(t, plan, results[firstFailure])
		}
		t.Logf("to play it again:\ngo test %s -v -run '^%s$' -drill '%v'", d.Package, t.Name(), plan)
	}
	return results
}

func hasViolations(result drill.Result) bool { return len(result.Violations) > 0 }

// A tally counts rounds.
type tally struct {
	rounds, wrong, atRisk, withClaims, excused int
	byExcuse                                   map[drill.Excuse]int
}

func tallyOf(results []drill.Result) tally {
	counts := tally{rounds: len(results), byExcuse: map[drill.Excuse]int{}}
	for _, result := range results {
		if hasViolations(result) {
			counts.wrong++
		}
		if result.AtRisk {
			counts.atRisk++
		}
		if result.ClaimsTested > 0 {
			counts.withClaims++
		}
		if len(result.Excuses) > 0 {
			counts.excused++
		}
		for _, excuse := range result.Excuses {
			counts.byExcuse[excuse]++
		}
	}
	return counts
}

func (c tally) String() string {
	return fmt.Sprintf("%d rounds, %d wrong, %d with records at risk, %d with a claim of safety, %d with an excuse %v",
		c.rounds, c.wrong, c.atRisk, c.withClaims, c.excused, c.byExcuse)
}

// checkDifficulty checks that random rounds were hard enough to prove something.
func checkDifficulty(t *testing.T, results []drill.Result) {
	counts := tallyOf(results)
	if counts.atRisk < counts.rounds/5 {
		t.Errorf("%d of %d rounds put records at risk, want at least a fifth", counts.atRisk, counts.rounds)
	}
	if counts.withClaims*2 < counts.rounds {
		t.Errorf("%d of %d rounds tested a claim of safety, want at least half", counts.withClaims, counts.rounds)
	}
}

// selectSeeds returns the range given with -drill.seeds, or else the default range.
func selectSeeds(t *testing.T, defaultFirst, defaultLast int) (first, last int) {
	if *seedsFlag == "" {
		return defaultFirst, defaultLast
	}
	if _, err := fmt.Sscanf(*seedsFlag, "%d-%d", &first, &last); err != nil || last < first {
		t.Fatalf("-drill.seeds %s is not FIRST-LAST", *seedsFlag)
	}
	return first, last
}

// MustParsePlan parses a plan such as "m1=ab | kill:b", and fails the test if it is invalid.
func MustParsePlan(t *testing.T, line string) drill.Plan {
	t.Helper()
	plan, err := drill.Parse(line)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// Play plays each plan in a subtest and returns the results in the same order. It doesn't use
// t.Parallel, whose limit would be too low and is shared with other tests.
func (d Runner) Play(t *testing.T, plans []drill.Plan) []drill.Result {
	results := make([]drill.Result, len(plans))
	slots := make(chan struct{}, d.Parallelism)
	var wg sync.WaitGroup
	for i, plan := range plans {
		slots <- struct{}{}
		wg.Go(func() {
			t.Run("round", func(t *testing.T) { results[i] = drill.Play(t, d.Site, d.Kstate, plan) })
			<-slots
		})
	}
	wg.Wait()
	return results
}

// Shrink reduces a plan that has failed with the given result. The smaller plan must violate the same
// oracle, so that shrinking doesn't end at an unrelated bug.
func (d Runner) Shrink(t *testing.T, plan drill.Plan, failed drill.Result) drill.Plan {
	oracle := slices.Min(slices.Collect(maps.Keys(failed.Violations)))

	// Play the candidates in batches, and stop at the first batch with a failure.
	return drill.Shrink(plan, func(candidates []drill.Plan) int {
		for start := 0; start < len(candidates); start += d.Parallelism {
			batch := candidates[start:min(start+d.Parallelism, len(candidates))]
			for i, result := range d.Play(t, batch) {
				if result.Violations[oracle] != "" {
					return start + i
				}
			}
		}
		return -1
	})
}

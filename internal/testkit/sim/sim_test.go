package sim

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
)

// TestSeedsHold runs the simulation with consecutive seeds. No seed may violate an invariant, and
// together they must exercise the controller's main tasks.
func TestSeedsHold(t *testing.T) {
	seeds := rounds.Of(8, 1000)
	total := NewStats()
	Sweep(t.Context(), Options{Seed: 1}, seeds, runtime.GOMAXPROCS(0), func(outcome Outcome) bool {
		total.Add(outcome.Stats)
		if outcome.Failure != nil {
			t.Error(outcome.Failure)
		}
		return true
	})
	t.Logf("%+v", total)

	if total.Seeds != seeds {
		t.Errorf("got %d seeds, want %d", total.Seeds, seeds)
	}
	checkAtLeast := func(what string, got, want int) {
		if got < want {
			t.Errorf("%s: got %d in %d seeds, want at least %d", what, got, seeds, want)
		}
	}
	checkAtLeast("steps", total.Steps, 1)
	checkAtLeast("failovers", total.Failovers, seeds)
	checkAtLeast("topic deletions", total.Deletions, 1)
	checkAtLeast("offline elections", total.Elections["offline"], 1)
	checkAtLeast("ZooKeeper transactions", int(total.Transactions), 1)

	// Only a full sweep has enough seeds to inject every kind of fault.
	if rounds.All() {
		for _, fault := range Faults {
			checkAtLeast("fault "+string(fault), total.Faults[string(fault)], 1)
		}
	}
}

// traceHash returns a hash of everything that happens in count consecutive seeds.
func traceHash(firstSeed uint64, count int) string {
	hash := sha256.New()
	for i := range uint64(count) {
		Play(Options{Seed: firstSeed + i, Trace: hash})
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}

// The trace must be identical in a second run, and in another process with only one processor.
func TestSameSeedGivesSameTrace(t *testing.T) {
	seeds := rounds.Of(5, 20)
	if os.Getenv("KSTATE_SIM_HASH") != "" {
		// This is the child process, started below.
		fmt.Printf("hash %s\n", traceHash(1, seeds))
		return
	}

	want := traceHash(1, seeds)
	if got := traceHash(1, seeds); got != want {
		t.Errorf("second run of %d seeds: got hash %s, want %s", seeds, got, want)
	}

	child := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$", "-test.count=1")
	child.Env = append(os.Environ(), "KSTATE_SIM_HASH=1", "GOMAXPROCS=1")
	out, err := child.CombinedOutput()
	if err != nil {
		t.Fatalf("child process: %v\n%s", err, out)
	}
	if !strings.Contains(string(out), "hash "+want+"\n") {
		t.Errorf("child process: got %q, want hash %s", out, want)
	}
}

func TestDifferentSeedsGiveDifferentTraces(t *testing.T) {
	if traceHash(1, 1) == traceHash(2, 1) {
		t.Error("seeds 1 and 2 have the same trace")
	}
}

// The simulation must catch each deliberate bug, with a check that is meant for it.
func TestPlantedBugsAreFound(t *testing.T) {
	const maxSeeds = 1000
	wantChecks := map[Plant][]string{ // see docs/dev/sim.md for the names of the checks
		FenceSkipped:          {"SIM1", "SIM2"},
		DeadMemberKept:        {"SIM5"},
		MarkerFirst:           {"SIM9"},
		StartedWithoutOffline: {"SIM6"},
		BadVersionIgnored:     {"SIM5", "INV28"},
	}
	for _, bug := range Plants {
		t.Run(string(bug), func(t *testing.T) {
			var failure *Failure
			Sweep(t.Context(), Options{Seed: 1, Plant: bug}, maxSeeds, runtime.GOMAXPROCS(0), func(outcome Outcome) bool {
				failure = outcome.Failure
				return failure == nil // stop at the first failure
			})
			if failure == nil {
				t.Fatalf("the bug was not found in %d seeds", maxSeeds)
			}

			violation := failure.What[0]
			t.Logf("seed %d: %s", failure.Seed, violation)
			reportedIt := func(check string) bool { return strings.Contains(violation, check+":") }
			if !slices.ContainsFunc(wantChecks[bug], reportedIt) {
				t.Errorf("got violation %q, want one from %v", violation, wantChecks[bug])
			}
		})
	}
}

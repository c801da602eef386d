package cli

import (
	"bufio"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/debug/journal"
	"kstate/internal/testkit/sim"
	"kstate/internal/util/progress"
	"kstate/model"
)

const (
	defaultSeeds = 100
	maxSeeds     = 10_000_000
	maxWorkers   = 1024

	// maxTraces is the number of failed seeds for which a trace is written.
	maxTraces = 5
)

func simCommand() *cobra.Command {
	var bugs []string
	for _, plant := range sim.Plants {
		bugs = append(bugs, string(plant))
	}

	return withFlags(&cobra.Command{
		Use:    "sim",
		Hidden: true, // it tests kstate itself, and says nothing about a cluster
		Short:  "Test the controller on random clusters with faults, in simulated time",
		Long:   `Each seed generates a cluster and a series of faults. Once the faults stop, the cluster must settle into a healthy state. A failing seed writes a trace and a journal. docs/dev/sim.md lists the faults and checks.`,
		Annotations: exitCodeHelp{
			exitOK:    "all seeds passed",
			exitFound: "a seed failed",
		}.annotations(),
		RunE: handler(runSim),
	},
		intFlag("seeds", "N", 1, maxSeeds, "run N seeds (default 100)"),
		nonNegativeFlag("from", "SEED", "first seed (default 1)"),
		nonNegativeFlag("seed", "SEED", "run only this seed and write its trace"),
		intFlag("max-steps", "N", 1, unbounded, fmt.Sprintf("fail a seed that has not settled after this many steps (default %d)", sim.DefaultSteps)),
		choiceFlag("plant", "BUG", bugs, "plant a bug to check that it is caught: "+strings.Join(bugs, ", ")),
		dirFlag("traces", "DIR", "directory for traces and journals (default: the current directory)"),
		intFlag("workers", "N", 1, maxWorkers, "seeds to run in parallel (default: the number of processors)"),
		jsonFlags(),
		boolFlag("dashboard", "with --seed, open a controller in the dashboard, shortly before the step that failed"),
		nonNegativeFlag("at", "STEP", "with --dashboard, pause at this controller step"),
		nonNegativeFlag("controller", "ID", "with --dashboard, open this controller (1000, 1001, ...)"),
		dashboardFlags())
}

func nonNegativeFlag(name, placeholder, usage string) flags {
	return intFlag(name, placeholder, 0, unbounded, usage)
}

func runSim(inv *invocation) error {
	switch {
	case inv.has("seed") && inv.hasAny("seeds", "from"):
		return inv.usageErrorf("--seed plays one seed; omit --seeds and --from")
	case inv.has("dashboard") && !inv.has("seed"):
		return inv.usageErrorf("--dashboard needs --seed")
	case !inv.has("dashboard") && inv.hasAny("at", "controller", "headless"):
		return inv.usageErrorf("--at, --controller and --headless need --dashboard")
	}

	firstSeed := inv.number("from", 1)
	seeds := inv.number("seeds", defaultSeeds)
	if inv.has("seed") {
		firstSeed = inv.number("seed", firstSeed)
		seeds = 1
	}
	opt := sim.Options{
		Seed:  uint64(firstSeed),
		Steps: inv.number("max-steps", 0), // 0 selects sim.DefaultSteps
		Plant: sim.Plant(inv.text("plant")),
	}
	if inv.has("dashboard") {
		return showSeed(inv, opt)
	}

	report, err := runSeeds(inv, opt, seeds)
	if err != nil {
		return err
	}
	if inv.has("json") {
		err = writeJSON(inv.console.out, report)
	} else {
		_, err = fmt.Fprintf(inv.console.out, "%s%d failed, in %.1f s\n", report.Figures, len(report.Failures), report.Seconds)
	}

	switch {
	case err != nil:
		return err
	case report.Figures.Seeds < seeds:
		return fmt.Errorf("interrupted after %d of %d seeds", report.Figures.Seeds, seeds)
	case len(report.Failures) > 0:
		return &exitCodeError{code: exitFound}
	}
	return nil
}

// simReport is the --json output of kstate sim.
type simReport struct {
	From     uint64        `json:"from"`
	Plant    sim.Plant     `json:"plant,omitempty"`
	Seconds  float64       `json:"seconds"`
	Figures  sim.Stats     `json:"figures"`
	Failures []sim.Failure `json:"failures"`
}

// runSeeds plays the given number of seeds, starting with opt.Seed. It stops early if a trace can't
// be written.
func runSeeds(inv *invocation, opt sim.Options, seeds int) (simReport, error) {
	report := simReport{From: opt.Seed, Plant: opt.Plant, Figures: sim.NewStats(), Failures: []sim.Failure{}}
	start := time.Now()
	task := progress.Begin(inv.ctx, "playing", "seed")
	defer task.End()
	task.Set(0, seeds)

	var err error
	workers := inv.number("workers", runtime.GOMAXPROCS(0))
	sim.Sweep(inv.ctx, opt, seeds, workers, func(outcome sim.Outcome) (keepGoing bool) {
		task.Add(1)
		err = report.add(inv, opt, outcome)
		return err == nil
	})

	report.Seconds = math.Round(time.Since(start).Seconds()*1000) / 1000 // to milliseconds
	return report, err
}

// add records the outcome of one seed, and prints a failure at once. It writes a trace for the
// first few failures and for the seed in --seed.
func (r *simReport) add(inv *invocation, opt sim.Options, outcome sim.Outcome) error {
	r.Figures.Add(outcome.Stats)

	needsTrace := inv.has("seed")
	if outcome.Failure != nil {
		r.Failures = append(r.Failures, *outcome.Failure)
		if !inv.has("json") {
			fmt.Fprintln(inv.console.out, outcome.Failure)
		}
		needsTrace = needsTrace || len(r.Failures) <= maxTraces
	}
	if !needsTrace {
		return nil
	}

	if err := traceSeed(inv, opt, outcome); err != nil {
		return fmt.Errorf("the trace of seed %d: %w", outcome.Seed, err)
	}
	return nil
}

// traceSeed plays a seed again and writes everything that happens to a file. If the seed has
// failed, it also writes a journal of the controller that caused the failure.
func traceSeed(inv *invocation, opt sim.Options, outcome sim.Outcome) (err error) {
	opt.Seed = outcome.Seed
	basePath := filepath.Join(inv.text("traces"), fmt.Sprintf("kstate-sim-%d", outcome.Seed))

	file, err := os.Create(basePath + ".txt")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	inv.notify("writing " + file.Name())

	if outcome.Failure != nil {
		journalPath := basePath + ".journal"
		header := journal.Header{Kstate: version(), Mode: model.LabMode, Source: fmt.Sprintf("seed %d", outcome.Seed)}
		opt.Of = outcome.Failure.Controller
		if opt.Journal, err = journal.Create(journal.Options{Path: journalPath, Header: header}); err != nil {
			return err
		}
		inv.notify("writing " + journalPath)
	}

	trace := bufio.NewWriter(file)
	opt.Trace = trace
	sim.Play(opt)
	return errors.Join(trace.Flush(), opt.Journal.Close())
}

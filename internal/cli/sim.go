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

	"kstate/internal/app/sim"
	"kstate/internal/debug/journal"
	"kstate/internal/util/progress"
	"kstate/model"
)

// maxTraces is the number of failed seeds for which a trace is written.
const maxTraces = 5

func simCommand() *cobra.Command {
	var plants []string
	for _, p := range sim.Plants {
		plants = append(plants, string(p))
	}
	return withFlags(&cobra.Command{
		Use:    "sim",
		Hidden: true, // it tests kstate, and says nothing about a cluster
		Short:  "Test the controller on random clusters with faults, in simulated time",
		Long:   `Each seed generates a cluster and a series of faults. Once the faults stop, the cluster must settle into a healthy state. A failing seed writes a trace and a journal. docs/dev/sim.md lists the faults and checks.`,
		Annotations: exitCodeHelp{
			exitOK:    "all seeds passed",
			exitFound: "a seed failed",
		}.annotations(),
		RunE: handler(runSim),
	}, intFlag("seeds", "N", 1, 10_000_000, "run N seeds (default 100)"),
		nonNegativeFlag("from", "SEED", "first seed (default 1)"),
		nonNegativeFlag("seed", "SEED", "run only this seed and write its trace"),
		intFlag("max-steps", "N", 1, unbounded, fmt.Sprintf("fail a seed that has not settled after this many steps (default %d)", sim.DefaultSteps)),
		choiceFlag("plant", "BUG", plants, "plant a bug to check that it is caught: "+strings.Join(plants, ", ")),
		dirFlag("traces", "DIR", "directory for traces and journals (default: the current directory)"),
		intFlag("workers", "N", 1, 1024, "seeds to run in parallel (default: the number of processors)"),
		jsonFlags(),
		boolFlag("dashboard", "with --seed, open a controller in the dashboard, shortly before the step that failed"),
		nonNegativeFlag("at", "STEP", "with --dashboard, pause at this controller step"),
		nonNegativeFlag("controller", "ID", "with --dashboard, open this controller (1000, 1001, ...)"),
		dashboardFlags())
}

func nonNegativeFlag(name, kind, usage string) flags { return intFlag(name, kind, 0, unbounded, usage) }

func runSim(inv *invocation) error {
	switch {
	case inv.has("seed") && (inv.has("seeds") || inv.has("from")):
		return inv.usageErrorf("--seed plays one seed; omit --seeds and --from")
	case inv.has("dashboard") && !inv.has("seed"):
		return inv.usageErrorf("--dashboard needs --seed")
	case !inv.has("dashboard") && (inv.has("at") || inv.has("controller") || inv.has("headless")):
		return inv.usageErrorf("--at, --controller and --headless need --dashboard")
	}
	opt := sim.Options{Seed: uint64(inv.number("seed", inv.number("from", 1))), Steps: inv.number("max-steps", 0), Plant: sim.Plant(inv.text("plant"))}
	if inv.has("dashboard") {
		return showSeed(inv, opt)
	}
	seeds := inv.number("seeds", 100)
	if inv.has("seed") {
		seeds = 1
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

// runSeeds plays seeds, and tells of those that fail as they do.
func runSeeds(inv *invocation, opt sim.Options, seeds int) (r simReport, err error) {
	r = simReport{From: opt.Seed, Plant: opt.Plant, Figures: sim.NewStats(), Failures: []sim.Failure{}}
	began, task := time.Now(), progress.Begin(inv.ctx, "playing", "seed")
	defer task.End()
	task.Set(0, seeds)
	sim.Sweep(inv.ctx, opt, seeds, inv.number("workers", runtime.GOMAXPROCS(0)), func(o sim.Outcome) bool {
		task.Add(1)
		r.Figures.Add(o.Stats)
		if o.Failure != nil {
			if r.Failures = append(r.Failures, *o.Failure); !inv.has("json") {
				fmt.Fprintln(inv.console.out, o.Failure)
			}
		}
		if o.Failure != nil && len(r.Failures) <= maxTraces || inv.has("seed") {
			if err = traceSeed(inv, opt, o); err != nil {
				err = fmt.Errorf("the trace of seed %d: %w", o.Seed, err)
			}
		}
		return err == nil
	})
	r.Seconds = math.Round(time.Since(began).Seconds()*1000) / 1000
	return r, err
}

// traceSeed plays a seed again and writes everything that happens to a file. If the seed has
// failed, it also records the controller that caused the failure.
func traceSeed(inv *invocation, opt sim.Options, o sim.Outcome) (err error) {
	opt.Seed = o.Seed
	name := filepath.Join(inv.text("traces"), fmt.Sprintf("kstate-sim-%d", o.Seed))
	file, err := os.Create(name + ".txt")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	inv.notify("writing " + file.Name())
	if o.Failure != nil {
		opt.Of = o.Failure.Controller
		opt.Journal, err = journal.Create(journal.Options{Path: name + ".journal",
			Header: journal.Header{Kstate: version(), Mode: model.LabMode, Source: fmt.Sprintf("seed %d", o.Seed)}})
		if err != nil {
			return err
		}
		inv.notify("writing " + name + ".journal")
	}
	lines := bufio.NewWriter(file)
	opt.Trace = lines
	sim.Play(opt)
	return errors.Join(lines.Flush(), opt.Journal.Close())
}

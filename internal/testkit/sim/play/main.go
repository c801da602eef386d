package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"kstate/internal/debug/journal"
	"kstate/internal/testkit/sim"
	"kstate/model/frame"
)

// maxTraces is the number of failed seeds for which a trace is written.
const maxTraces = 5

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, os.Args[1:], os.Stdout)
	stop()

	if err != nil && !errors.Is(err, pflag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "play:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, out io.Writer) error {
	p := &player{out: out}
	if err := p.parseFlags(args); err != nil {
		return err
	}

	if p.dashboard {
		return p.showSeed(ctx)
	}
	return p.playSeeds(ctx)
}

// A player holds the command line, and the place for the output.
type player struct {
	flags *pflag.FlagSet
	out   io.Writer

	opt      sim.Options // for the first seed
	seeds    int
	workers  int
	traceDir string

	dashboard  bool
	controller int32
	pauseAt    int
}

func (p *player) parseFlags(args []string) error {
	flags := pflag.NewFlagSet("play", pflag.ContinueOnError)
	p.flags = flags

	flags.IntVar(&p.seeds, "seeds", 100, "play `N` seeds")
	flags.Uint64Var(&p.opt.Seed, "from", 1, "begin with this `SEED`")
	onlySeed := flags.Uint64("seed", 0, "play only this `SEED`, and write its trace")
	flags.IntVar(&p.opt.Steps, "max-steps", sim.DefaultSteps, "fail a seed that has not settled after `N` steps")
	plant := flags.String("plant", "", fmt.Sprint("plant a `BUG` to check that it is caught: ", sim.Plants))
	flags.StringVar(&p.traceDir, "traces", ".", "write traces and journals to this `DIR`")
	flags.IntVar(&p.workers, "workers", runtime.GOMAXPROCS(0), "play `N` seeds in parallel")
	flags.BoolVar(&p.dashboard, "dashboard", false, "with --seed, open a controller shortly before the failure")
	flags.IntVar(&p.pauseAt, "at", 1, "with --dashboard, pause at this `STEP` of the controller")
	flags.Int32Var(&p.controller, "controller", sim.FirstControllerID, "with --dashboard, open this `ID`")
	if err := flags.Parse(args); err != nil {
		return err
	}

	p.opt.Plant = sim.Plant(*plant)
	if flags.Changed("seed") {
		p.opt.Seed = *onlySeed
		p.seeds = 1
	}
	return p.checkFlags()
}

func (p *player) checkFlags() error {
	has := p.flags.Changed
	switch {
	case p.flags.NArg() > 0:
		return fmt.Errorf("unexpected argument %q", p.flags.Arg(0))
	case p.seeds < 1:
		return errors.New("--seeds must be at least 1")
	case has("plant") && !slices.Contains(sim.Plants, p.opt.Plant):
		return fmt.Errorf("--plant must be one of %v", sim.Plants)
	case has("seed") && (has("seeds") || has("from")):
		return errors.New("--seed plays one seed; omit --seeds and --from")
	case p.dashboard && !has("seed"):
		return errors.New("--dashboard needs --seed")
	case !p.dashboard && (has("at") || has("controller")):
		return errors.New("--at and --controller need --dashboard")
	}
	return nil
}

// playSeeds prints each failure at once, and the statistics at the end. It writes a trace for the
// first few failures and for the seed in --seed, and stops early if it can't.
func (p *player) playSeeds(ctx context.Context) error {
	start := time.Now()
	stats := sim.NewStats()
	failures := 0

	var traceErr error
	sim.Sweep(ctx, p.opt, p.seeds, p.workers, func(outcome sim.Outcome) (keepGoing bool) {
		stats.Add(outcome.Stats)
		if outcome.Failure != nil {
			failures++
			fmt.Fprintln(p.out, outcome.Failure)
		}

		isEarlyFailure := outcome.Failure != nil && failures <= maxTraces
		if isEarlyFailure || p.flags.Changed("seed") {
			traceErr = p.traceSeed(outcome)
		}
		return traceErr == nil
	})
	fmt.Fprintf(p.out, "%s%d failed, in %.1f s\n", stats, failures, time.Since(start).Seconds())

	switch {
	case traceErr != nil:
		return traceErr
	case stats.Seeds < p.seeds:
		return fmt.Errorf("interrupted after %d of %d seeds", stats.Seeds, p.seeds)
	case failures > 0:
		return fmt.Errorf("%d of %d seeds failed", failures, p.seeds)
	}
	return nil
}

// traceSeed plays a seed again and writes everything that happens to a file. If the seed has
// failed, it also writes a journal of the controller that caused the failure.
func (p *player) traceSeed(outcome sim.Outcome) (err error) {
	opt := p.opt
	opt.Seed = outcome.Seed
	basePath := filepath.Join(p.traceDir, fmt.Sprintf("kstate-sim-%d", outcome.Seed))

	file, err := os.Create(basePath + ".txt")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	fmt.Fprintln(p.out, "writing", file.Name())

	if outcome.Failure != nil {
		journalPath := basePath + ".journal"
		header := journal.Header{Kstate: "sim", Mode: frame.LabMode, Source: fmt.Sprintf("seed %d", outcome.Seed)}
		opt.Of = outcome.Failure.Controller
		if opt.Journal, err = journal.Create(journal.Options{Path: journalPath, Header: header}); err != nil {
			return err
		}
		fmt.Fprintln(p.out, "writing", journalPath)
	}

	trace := bufio.NewWriter(file)
	opt.Trace = trace
	sim.Play(opt)
	return errors.Join(trace.Flush(), opt.Journal.Close())
}

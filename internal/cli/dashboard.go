package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"slices"
	"syscall"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/ui"
)

// dashboardFlags are the flags of all commands with a dashboard.
func dashboardFlags() flags {
	return slices.Concat(
		boolFlag("headless", "run without a terminal"),
		repeated(stringFlag("break", "CONDITION", "set a breakpoint, such as state=OfflinePartition or method=onPartitionDeletion")),
		fileFlag("breakpoints", "FILE", "load breakpoints from this file and save changes to it"),
		intFlag("history-size", "MB", 1, 1<<20, fmt.Sprintf("memory limit for the history (default %d, or %d in a replay)", historyMB, replayMB)),
		boolFlag("no-color", "disable colour (same as setting NO_COLOR)"),
		choiceFlag("colors", "PALETTE", ui.Palettes, "colour palette: normal, red-green or blue-yellow (the last two are for colour blindness)"),
		choiceFlag("background", "SHADE", []string{"dark", "light"}, "terminal background: dark or light (default: auto-detect)"),
		boolFlag("ascii", "use only ASCII characters (the default if the terminal cannot draw the symbols)"),
		boolFlag("no-mouse", "don't capture the mouse"),
		boolFlag("no-motion", "disable animation in the state graphs"))
}

const historyMB, replayMB = 128, 512

// timeOptions reads the flags for looking back. saved is the default of --breakpoints, or empty.
func timeOptions(inv *invocation, megabytes int, saved string) (opt app.TimeOptions, err error) {
	if inv.has("headless") {
		if inv.has("break") || inv.has("breakpoints") {
			err = inv.usageErrorf("breakpoints need the dashboard, because there is no other way to continue")
		}
		return opt, err
	}
	opt = app.TimeOptions{HistoryBytes: int64(inv.number("history-size", megabytes)) << 20, Breakpoints: &debugger.Breakpoints{}}
	if saved = cmp.Or(inv.text("breakpoints"), saved); saved != "" {
		if err := opt.Breakpoints.PersistTo(saved); err != nil {
			return opt, err
		}
	}
	for _, when := range inv.flagValues["break"] {
		if err := opt.Breakpoints.Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: when}}); err != nil {
			return opt, inv.usageErrorf("--break %s: %v", when, err)
		}
	}
	return opt, nil
}

// runInChild runs a command with a dashboard in a child process, so that the terminal stays
// usable if that crashes or is killed. If ended is false, this process has to run it.
func runInChild(inv *invocation) (ended bool, err error) {
	if inv.command.Flags().Lookup("headless") == nil || inv.has("headless") || inv.has("json") || !term.IsTerminal(inv.console.out) {
		return false, nil
	}
	code, ended, err := ui.RunInChild()
	if ended && err == nil {
		err = &exitCodeError{code: code}
	}
	return ended, err
}

// requireTerminal refuses a dashboard that nobody could see. Call it before anything starts: a
// controller without a screen can't be stopped with a key.
func requireTerminal(inv *invocation) error {
	if inv.has("headless") || term.IsTerminal(inv.console.out) {
		return nil
	}
	hint := ""
	if commandName(inv.command) == "lab" {
		hint = ", or run kstate without arguments to print the demos"
	}
	return inv.usageErrorf("standard output is not a terminal; pass --headless to run without one%s", hint)
}

// showDashboard runs the dashboard until the operator or a signal ends it. Ctrl-C is a key there.
func showDashboard(inv *invocation, s app.Screen) error {
	ctx, stop := signal.NotifyContext(context.WithoutCancel(inv.ctx), syscall.SIGTERM)
	defer stop()
	return runDashboard(ctx, inv, s)
}

// runDashboard runs the dashboard until the operator quits or ctx ends.
func runDashboard(ctx context.Context, inv *invocation, s app.Screen) error {
	inv.statusLine.Close()
	inv.workingTask.End()
	err := ui.Run(ctx, ui.Options{Frames: s.Frames, Do: s.Do, NoColor: inv.has("no-color"), Palette: inv.text("colors"), Background: inv.text("background"),
		ASCII: inv.has("ascii") || term.OnlyASCII(), NoMouse: inv.has("no-mouse"), NoMotion: inv.has("no-motion"),
		ClusterFlags: liveClusterArguments(inv)})
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// openStateChangeLog opens the file in --state-change-log to append to it. The name - stands for standard
// output.
func openStateChangeLog(inv *invocation) (io.Writer, func() error, error) {
	switch path := inv.text("state-change-log"); {
	case path == "":
		return nil, func() error { return nil }, nil
	case path == "-" && !inv.has("headless"):
		return nil, nil, inv.usageErrorf("--state-change-log -: the dashboard already uses standard output; pass a file, or --headless")
	case path == "-":
		return inv.console.out, func() error { return nil }, nil
	default:
		f, err := userfile.OpenLog(path)
		if err != nil {
			return nil, nil, fmt.Errorf("--state-change-log: %w", err)
		}
		return f, f.Close, nil
	}
}

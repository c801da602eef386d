package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
	"kstate/model/command"
	"kstate/ui"
)

var (
	headlessFlag = boolFlag("headless", "run without a terminal")
	breakFlag    = repeated(stringFlag("break", "CONDITION",
		"set a breakpoint, such as state=OfflinePartition or method=onPartitionDeletion"))
	breakpointsFlag = fileFlag("breakpoints", "FILE", "load breakpoints from this file and save changes to it")
	noColorFlag     = boolFlag("no-color", "disable colour (same as setting NO_COLOR)")
	colorsFlag      = choiceFlag("colors", "PALETTE", ui.Palettes,
		"colour palette: normal, red-green or blue-yellow (the last two are for colour blindness)")
	backgroundFlag = choiceFlag("background", "SHADE", []string{"dark", "light"},
		"terminal background: dark or light (default: auto-detect)")
	asciiFlag = boolFlag("ascii",
		"use only ASCII characters (the default if the terminal cannot draw the symbols)")
	noMouseFlag  = boolFlag("no-mouse", "don't capture the mouse")
	noMotionFlag = boolFlag("no-motion", "disable animation in the state graphs")
)

// The defaults of --history-size, for a live dashboard and for a replay.
const (
	liveHistoryMB   = 128
	replayHistoryMB = 512
)

var (
	historySizeFlag = megabytesFlag("history-size",
		fmt.Sprintf("memory limit for the history (default %d, or %d in a replay)", liveHistoryMB, replayHistoryMB)).
		withDefault(liveHistoryMB)
	replayHistorySizeFlag = historySizeFlag.withDefault(replayHistoryMB)
)

// dashboardFlags are the flags of all commands with a dashboard.
var dashboardFlags = flags{
	headlessFlag, breakFlag, breakpointsFlag, historySizeFlag, noColorFlag, colorsFlag, backgroundFlag, asciiFlag,
	noMouseFlag, noMotionFlag,
}

// noBreakpointFile tells historyOptions to save breakpoints only if --breakpoints names a file.
const noBreakpointFile = ""

// historyOptions reads the flags for the dashboard's history and breakpoints. sizeFlag is the command's
// variant of --history-size, and defaultFile is the default of --breakpoints.
func historyOptions(inv *invocation, sizeFlag *flagHandle[megabytes], defaultFile string) (app.TimeOptions, error) {
	if inv.has(headlessFlag) {
		if inv.hasAny(breakFlag, breakpointsFlag) {
			return app.TimeOptions{}, inv.usageErrorf("breakpoints need the dashboard, because there is no other way to continue")
		}
		return app.TimeOptions{}, nil
	}

	opt := app.TimeOptions{
		HistoryBytes: inv.get(sizeFlag).inBytes(),
		Breakpoints:  &debugger.Breakpoints{},
	}
	if file := cmp.Or(inv.get(breakpointsFlag), defaultFile); file != "" {
		if err := opt.Breakpoints.PersistTo(file); err != nil {
			return opt, err
		}
	}
	for _, condition := range inv.get(breakFlag) {
		request := command.SetBreakpoint{Breakpoint: command.Breakpoint{When: condition}}
		if err := opt.Breakpoints.Set(request); err != nil {
			return opt, inv.usageErrorf("--break %s: %v", condition, err)
		}
	}
	return opt, nil
}

// runInChild runs a command that opens the dashboard in a child process, so that the terminal stays
// usable if the child crashes or is killed. If ran is false, this process has to run the command.
func runInChild(inv *invocation) (ran bool, err error) {
	opensDashboard := inv.accepts(headlessFlag) && !inv.hasAny(headlessFlag, jsonFlag) &&
		term.IsTerminal(inv.console.out)
	if !opensDashboard {
		return false, nil
	}

	code, ran, err := ui.RunInChild()
	if ran && err == nil {
		return true, &exitCodeError{code: code}
	}
	return ran, err
}

// requireTerminal returns an error if nobody could see the dashboard. Call it before anything
// starts, because a controller without a screen can't be stopped with a key.
func requireTerminal(inv *invocation) error {
	if inv.has(headlessFlag) || term.IsTerminal(inv.console.out) {
		return nil
	}

	hint := ""
	if commandName(inv.command) == "lab" {
		hint = ", or run kstate without arguments to print the demos"
	}
	return inv.usageErrorf("standard output is not a terminal; pass --headless to run without one%s", hint)
}

// dashboardContext returns a context that ends with SIGTERM or SIGHUP. It ignores the end of inv.ctx,
// because the dashboard treats Ctrl-C as an ordinary key.
func dashboardContext(inv *invocation) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(context.WithoutCancel(inv.ctx), term.StopSignals()...)
}

// showDashboard runs the dashboard until the operator quits or a signal stops it.
func showDashboard(inv *invocation, screen app.Screen) error {
	ctx, stop := dashboardContext(inv)
	defer stop()
	return showDashboardUntil(ctx, inv, screen)
}

// showDashboardUntil runs the dashboard until the operator quits or ctx ends.
func showDashboardUntil(ctx context.Context, inv *invocation, screen app.Screen) error {
	inv.statusLine.Close()
	inv.workingTask.End()

	err := ui.Run(ctx, ui.Options{
		Frames:       screen.Frames,
		Submit:       screen.Submit,
		NoColor:      inv.has(noColorFlag),
		Palette:      inv.get(colorsFlag),
		Background:   inv.get(backgroundFlag),
		ASCII:        inv.has(asciiFlag) || term.OnlyASCII(),
		NoMouse:      inv.has(noMouseFlag),
		NoMotion:     inv.has(noMotionFlag),
		ClusterFlags: dashboardArguments(inv),
	})
	if errors.Is(err, context.Canceled) || errors.Is(err, ui.ErrHangup) {
		return nil
	}
	return err
}

// openStateChangeLog opens the file in --state-change-log for appending. The name - stands for
// standard output. Without the flag, log is nil, but closeLog can still be called.
func openStateChangeLog(inv *invocation) (log io.Writer, closeLog func() error, err error) {
	nothingToClose := func() error { return nil }

	path := inv.get(stateChangeLogFlag)
	switch {
	case path == "":
		return nil, nothingToClose, nil
	case path == "-" && !inv.has(headlessFlag):
		return nil, nil, inv.usageErrorf("--state-change-log -: the dashboard already uses standard output; pass a file, or --headless")
	case path == "-":
		return inv.console.out, nothingToClose, nil
	}

	file, err := userfile.OpenLog(path)
	if err != nil {
		return nil, nil, fmt.Errorf("--state-change-log: %w", err)
	}
	return file, file.Close, nil
}

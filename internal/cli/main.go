package cli

import (
	"context"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
	"kstate/ui"
)

// Main runs kstate with the process's arguments and returns the exit code. builtFrom is the commit
// that the binary was built from, and may be empty.
func Main(builtFrom string) int {
	commit = builtFrom
	abortOnCrash()
	adoptZone()

	// The first process of a container can't die of a signal, so a crash would exit with 2 despite
	// abortOnCrash. A child process does the work instead.
	if os.Getpid() == 1 {
		code, ranInChild, err := ui.RunInChild()
		if ranInChild && err != nil {
			return reportError(err, os.Stderr)
		}
		if ranInChild {
			return code
		}
	}
	return runProcess()
}

// Run runs the command given by args in the current process and returns its exit code. Unlike Main,
// it doesn't handle signals.
func Run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	return run(ctx, args, console{in: in, out: out, err: errs})
}

// A console holds a command's standard input, output and error streams.
type console struct {
	in       io.Reader
	out, err io.Writer
}

// printOnlyCommands have nothing to clean up after a signal, so they install no handler. A handler
// would cost two more threads and an eighth of their running time.
var printOnlyCommands = []string{"version", "help"}

// signalGracePeriod is how long a command may keep running after a signal. Some commands only
// compute, and don't notice that their context has ended.
const signalGracePeriod = time.Minute

// runProcess runs this process's command line with signal handling, and returns the exit code.
func runProcess() int {
	args := os.Args[1:]
	streams := console{in: os.Stdin, out: os.Stdout, err: os.Stderr}
	if len(args) > 0 && slices.Contains(printOnlyCommands, args[0]) {
		return run(context.Background(), args, streams)
	}

	signalled, stop := signal.NotifyContext(context.Background(), append(term.StopSignals(), os.Interrupt)...)
	defer stop()

	ctx, cancel := context.WithCancelCause(context.Background())
	context.AfterFunc(signalled, func() {
		// The signal may also have ended a reader of the output, such as tee. Writing to it must not
		// kill the command while it cleans up.
		signal.Ignore(syscall.SIGPIPE)
		cancel(context.Cause(signalled))
		time.AfterFunc(signalGracePeriod, func() { os.Exit(exitError) })
	})

	defer userfile.RemoveTempFiles()
	return run(ctx, args, streams)
}

// run runs the command line in args and returns the exit code.
func run(ctx context.Context, args []string, streams console) int {
	if len(args) == 0 && !term.IsInteractive(streams.out) {
		return reportError(printDemos(ctx, streams.out), streams.err)
	}

	root := commands()
	if isCompletionRequest(args) {
		registerCompletions(root)
	}
	root.SetIn(streams.in)
	root.SetOut(streams.out)
	root.SetErr(streams.err)

	normalized := normalizeArgs(root, args)
	defaultsToLab := len(normalized) > len(args) && normalized[0] == "lab"
	if defaultsToLab {
		if err := checkZooKeeperHasCommand(args); err != nil {
			return reportError(err, streams.err)
		}
	}

	root.SetArgs(normalized)
	executed, err := root.ExecuteContextC(ctx)
	if err != nil {
		return reportCommandFailure(executed, normalized, streams, err)
	}
	return exitOK
}

// reportCommandFailure prints a command's error and returns the exit code. If a program reads the
// output, the error is also written to standard output, in the format that the program expects.
func reportCommandFailure(c *cobra.Command, args []string, streams console, err error) int {
	isCheck := commandName(c) == "check"
	switch {
	case wantsJSON(args) || commandName(c) == "watch":
		err = writeJSONFailure(streams.out, c, err)
	case isCheck:
		err = writeMonitorFailure(streams.out, args, err)
	}
	code := reportError(err, streams.err)

	// Nagios's exit codes apply even if --json has overridden the output format.
	if isCheck && !isBareExitCode(err) && rawChoice(args, formatFlag) == formatNagios {
		return int(nagiosUnknown)
	}
	return code
}

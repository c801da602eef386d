package cli

import (
	"cmp"
	"context"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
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
	if os.Getpid() == 1 { // in a container: this process can't die of a signal, so a crash would exit with 2 after all
		if code, ended, err := ui.RunInChild(); ended {
			return cmp.Or(reportError(err, os.Stderr), code)
		}
	}
	return runProcess()
}

// Run runs the command given by args in the current process and returns its exit code. Unlike Main,
// it doesn't handle signals.
func Run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	return run(ctx, args, console{in, out, errs})
}

// runProcess runs the command line of this process and returns the exit code.
func runProcess() int {
	args, c := os.Args[1:], console{os.Stdin, os.Stdout, os.Stderr}
	if len(args) > 0 && slices.Contains(printOnlyCommands, args[0]) {
		return run(context.Background(), args, c)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, func() { time.AfterFunc(time.Minute, func() { os.Exit(exitError) }) }) // some commands only compute
	defer stop()
	defer userfile.RemoveTempFiles()
	return run(ctx, args, c)
}

// printOnlyCommands are commands that have nothing to clean up after a signal. To catch one takes two more threads, and
// an eighth of their time.
var printOnlyCommands = []string{"version", "help"}

// A console holds a command's standard input, output and error streams.
type console struct {
	in       io.Reader
	out, err io.Writer
}

// run runs the command line in args and returns the exit code.
func run(ctx context.Context, args []string, c console) int {
	if len(args) == 0 && !term.IsInteractive(c.out) {
		return reportError(printDemos(ctx, c.out), c.err)
	}
	root := commands()
	if len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		registerCompletions(root)
	}
	root.SetIn(c.in)
	root.SetOut(c.out)
	root.SetErr(c.err)
	completed := normalizeArgs(root, args)
	if len(completed) > len(args) && completed[0] == "lab" {
		if err := checkZooKeeperHasCommand(args); err != nil {
			return reportError(err, c.err)
		}
	}
	root.SetArgs(completed)
	ran, err := root.ExecuteContextC(ctx)
	switch {
	case err == nil:
		return exitOK
	case wantsJSON(args) || commandName(ran) == "watch":
		err = writeFailure(c.out, ran, err)
	case commandName(ran) == "check":
		err = writeMonitorFailure(c.out, args, err)
	}
	code := reportError(err, c.err)
	if commandName(ran) == "check" && !isBareExitCode(err) && rawFlag(args, "format") == formatNagios { // with --json
		return int(nagiosUnknown)
	}
	return code
}

// beforeDoubleDash is the part of a command line that may have flags.
func beforeDoubleDash(args []string) []string {
	if i := slices.Index(args, "--"); i >= 0 {
		return args[:i]
	}
	return args
}

// rawFlag finds a flag's values in a command line that may be invalid, and joins them with commas, in lower case.
// The parser can't do that: it stops at the first bad flag.
func rawFlag(args []string, name string) string {
	var values []string
	for i, arg := range beforeDoubleDash(args) {
		if value, ok := strings.CutPrefix(arg, "--"+name+"="); ok {
			values = append(values, trimComma(value))
		} else if arg == "--"+name && i+1 < len(args) {
			values = append(values, trimComma(args[i+1]))
		}
	}
	return strings.ToLower(strings.Join(slices.Compact(values), ","))
}

// normalizeArgs fills in what a command line leaves out. Without a command, it adds "lab".
// As with kubectl, flags may come before the command. --context alone opens its cluster. --help and --version win over everything else.
func normalizeArgs(root *cobra.Command, args []string) []string {
	if len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		return args // a shell asks for completions
	}
	args = moveCommandFirst(root, args)
	flags := beforeDoubleDash(args)
	switch {
	case slices.Contains(flags, "--help"), slices.Contains(flags, "-h"):
		asked, _, _ := root.Find(flags) // the root if there is no such command
		return append([]string{"help"}, strings.Fields(commandName(asked))...)
	case slices.Contains(flags, "--version") && wantsJSON(args):
		return []string{"version", "--json"}
	case slices.Contains(flags, "--version"):
		return []string{"version"}
	case len(args) > 0 && (args[0] == "--context" || strings.HasPrefix(args[0], "--context=")):
		if named, _, _ := root.Find(args); named == root {
			return append([]string{"observe"}, args...)
		}
	case len(args) == 0, strings.HasPrefix(args[0], "-"):
		return append([]string{"lab"}, args...)
	}
	return moveDashedTopicsLast(root, topicActionToCommand(args))
}

// moveCommandFirst moves a command in front of the flags that precede it.
func moveCommandFirst(root *cobra.Command, args []string) []string {
	for i, arg := range beforeDoubleDash(args) {
		if strings.HasPrefix(arg, "-") || (i > 0 && takesValue(root, args[i-1])) {
			continue
		}
		c, rest, _ := root.Find(args[i:])
		if i == 0 || c == root {
			break
		}
		if file, err := os.Stat(arg); err == nil && !file.IsDir() { // it may be a scenario for the lab
			break
		}
		return slices.Concat(strings.Fields(commandName(c)), args[:i], rest)
	}
	return args
}

// takesValue reports whether arg is a flag whose value is the next argument, in c or in any of its subcommands.
func takesValue(c *cobra.Command, arg string) bool {
	name, isFlag := strings.CutPrefix(arg, "--")
	if f := c.Flags().Lookup(name); isFlag && f != nil {
		return f.NoOptDefVal == ""
	}
	return slices.ContainsFunc(c.Commands(), func(sub *cobra.Command) bool { return takesValue(sub, arg) })
}

// moveDashedTopicsLast puts a topic that begins with a dash behind "--", where it is not taken for flags. kstate has no
// flags with one dash, but what looks like one that lacks a dash is left for the error about it.
func moveDashedTopicsLast(root *cobra.Command, args []string) []string {
	c, _, _ := root.Find(args)
	if !strings.Contains(c.Use, "TOPIC") || slices.Contains(args, "--") || c.Flags().Lookup("yes") != nil { // a change must not take -y for a topic
		return args
	}
	var others, names []string
	for i, arg := range args {
		isValue := i > 0 && takesValue(c, args[i-1])
		hasFormat := arg == "-o" && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-")
		isOutputFlag := hasFormat || arg == "-ojson" // explainFlagError explains it
		name, dash := strings.CutPrefix(arg, "-")
		looksLikeName := dash && name != "" && name[0] != '-' && !strings.Contains(name, "=") && c.Flags().Lookup(name) == nil
		if looksLikeName && !isValue && !isOutputFlag {
			names = append(names, arg)
		} else {
			others = append(others, arg)
		}
	}
	if names == nil {
		return args
	}
	return slices.Concat(others, []string{"--"}, names)
}

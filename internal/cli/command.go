package cli

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/util/progress"
	"kstate/internal/util/term"
	"kstate/zkwatch"
)

// withFlags adds flags to a command. The help lists them in this order; see helpTopics for the shared ones.
func withFlags(c *cobra.Command, groups ...flags) *cobra.Command {
	c.Flags().SortFlags = false
	for _, f := range slices.Concat(groups...) {
		c.Flags().AddFlag(f)
	}
	return c
}

// registerCompletions tells cobra how to complete the flags of a command and its subcommands. Cobra keeps
// them in a global map for good, so call it only when a shell asks.
func registerCompletions(c *cobra.Command) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if v, ok := f.Value.(*flagValue); ok && v.complete != nil {
			if err := c.RegisterFlagCompletionFunc(f.Name, v.complete); err != nil {
				panic(err) // the same flag was used for two commands
			}
		}
	})
	for _, sub := range c.Commands() {
		registerCompletions(sub)
	}
}

// handler makes a RunE for cobra. The command accepts arguments only if its Use names some.
func handler(run func(*invocation) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		inv := newInvocation(c, args)
		if err := inv.validateCommandLine(); err != nil {
			return inv.withSourceHint(err)
		}
		inv.resolveFormat()
		if ended, err := runInChild(inv); ended {
			return err
		}
		inv.showProgress()
		defer inv.workingTask.End()
		defer inv.statusLine.Close()
		inv.warnUnknownOverrides()
		inv.warnAboutZone()
		if !inv.has("json") || printsJSONLines(c) {
			return inv.execute(run)
		}
		document := &jsonDocument{out: inv.console.out}
		inv.console.out = document
		return document.finish(inv.execute(run))
	}
}

// execute completes the connection flags, and runs the command.
func (inv *invocation) execute(run func(*invocation) error) error {
	if err := doUntilInterrupted(inv, inv.addDefaults); err != nil { // it reads files, which may be pipes
		return err
	}
	err := inv.withOrigins(inv.withSourceHint(run(inv)))
	if err == nil && len(inv.doubts) > 0 {
		return &exitCodeError{code: exitUnknown}
	}
	return err
}

// newGroup is a command like "topics", which needs a second word.
func newGroup(name, short string, commands ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: name, Short: short, Args: cobra.ArbitraryArgs, RunE: unknownCommandError, SuggestionsMinimumDistance: 2}
	c.FParseErrWhitelist.UnknownFlags = true // report the wrong command, not its flags
	c.AddCommand(commands...)
	return c
}

// commandName is a command's name without "kstate", for example "topics list".
func commandName(c *cobra.Command) string {
	return strings.TrimPrefix(strings.TrimPrefix(c.CommandPath(), "kstate"), " ")
}

// An invocation holds the parsed command line and other state for one run of a command.
type invocation struct {
	ctx          context.Context
	console      console
	command      *cobra.Command
	args         []string
	flagValues   map[string][]string // values by flag name, in their order
	doubts       []string            // why what was read may not be the cluster as it is; see openDataDir and doubt
	doubtPrinted bool                // doubt has printed a reason
	fileCache    connectionFileCache
	statusLine   *term.StatusLine // nil without a terminal
	workingTask  *progress.Task   // see showProgress; may be nil

	briefPlan bool // --dry-run was not typed, but follows from --out, so a terminal does not get the whole plan

	failedAttempt atomic.Pointer[zkwatch.State] // to connect; nil while there is a connection

	flagOrigins       map[string]string // for each flag in given that was not typed, where it is from
	addressInSettings bool              // --zookeeper is from zookeeper.connect
	context           contextInUse      // zero if there is none
	readOnlyContext   string            // the context that forbids all writes; it may be one that is not in use
	readOnlyByEnv     bool              // by KSTATE_READ_ONLY
}

func newInvocation(c *cobra.Command, args []string) *invocation {
	inv := &invocation{ctx: c.Context(), console: console{c.InOrStdin(), c.OutOrStdout(), c.ErrOrStderr()}, command: c, args: args,
		flagValues: map[string][]string{}, flagOrigins: map[string]string{}}
	c.Flags().Visit(func(f *pflag.Flag) {
		if v, ok := f.Value.(*flagValue); ok { // cobra itself adds --help
			inv.flagValues[f.Name] = v.values
		}
	})
	return inv
}

// validateCommandLine finds mistakes that cobra doesn't check.
func (inv *invocation) validateCommandLine() error {
	c := inv.command
	var twice string
	c.Flags().Visit(func(f *pflag.Flag) {
		if v, ok := f.Value.(*flagValue); ok && len(v.values) > 1 && !v.repeatable {
			twice = f.Name
		}
	})
	switch {
	case twice != "":
		return inv.usageErrorf("--%s was specified twice", twice)
	case !strings.Contains(c.Use, " ") && len(inv.args) > 0 && inv.has("override"): // it may be part of a password
		return inv.usageErrorf("%s takes no arguments. Write --override KEY=VALUE, in quotes if it has spaces", commandName(c))
	case !strings.Contains(c.Use, " ") && len(inv.args) > 0:
		if meant := suggestForStrategy(c, inv.args[0]); meant != "" {
			return inv.usageErrorf("%s takes no arguments; did you mean %s?", commandName(c), meant)
		}
		return inv.usageErrorf("%s takes no arguments, but got %q", commandName(c), inv.args[0])
	case c.ValidArgs != nil:
		for _, arg := range inv.args {
			if !slices.Contains(c.ValidArgs, arg) {
				return inv.usageErrorf("%q is not one of %s", arg, strings.Join(c.ValidArgs, ", "))
			}
		}
	}
	return nil
}

// has reports whether a flag was given.
func (inv *invocation) has(name string) bool { return len(inv.flagValues[name]) > 0 }

// text is the last value of a flag, or "".
func (inv *invocation) text(name string) string {
	if v := inv.flagValues[name]; len(v) > 0 {
		return v[len(v)-1]
	}
	return ""
}

// number is the value of a number flag, or byDefault.
func (inv *invocation) number(name string, byDefault int) int {
	if n, err := strconv.Atoi(inv.text(name)); err == nil { // the flag has already checked its value
		return n
	}
	return byDefault
}

// limit is the value of --limit. Its default depends on whether a person reads the output.
func (inv *invocation) limit(onTerminal, elsewhere int) int {
	if term.NewPrinter(inv.console.out).OnTerminal() {
		return inv.number("limit", onTerminal)
	}
	return inv.number("limit", elsewhere)
}

// usageErrorf is a usage error of this command.
func (inv *invocation) usageErrorf(format string, args ...any) error {
	return usageErrorf(inv.command, format, args...)
}

// takesArguments reports whether a command's Use line names arguments, as in "describe [TOPIC...]".
func takesArguments(c *cobra.Command) bool { return strings.Contains(c.Use, " ") }

package cli

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/util/progress"
	"kstate/internal/util/term"
	"kstate/zkwatch"
)

// An invocation holds the parsed command line and other state for one run of a command.
//
// Commands read their flags from it by their handles, as in inv.has(jsonFlag) or inv.get(topicFlag).
// Besides the command line, a connection flag can come from the environment or a saved context.
type invocation struct {
	ctx     context.Context
	console console

	// The command line.
	command    *cobra.Command
	args       []string
	flagValues map[string][]string // by flag name, in the order given

	// briefPlan is set if --dry-run is only implied by --out. A terminal then gets the short form
	// of the plan.
	briefPlan bool

	// The sources of the connection flags. addDefaults sets these fields.
	flagOrigins       map[string]string // for each flag that isn't on the command line, its source
	addressInSettings bool              // --zookeeper was taken from zookeeper.connect
	savedContext      contextInUse      // zero if no context is used
	fileCache         connectionFileCache

	// The reasons to forbid all writes. See checkWritable.
	readOnlyContext string // the name of a read-only context, which need not be the one in use
	readOnlyByEnv   bool   // KSTATE_READ_ONLY is true

	// doubts lists the reasons why the data that was read may not show the cluster as it is.
	// doubtPrinted is set once reportDoubt has printed one of them.
	doubts       []string
	doubtPrinted bool
	queryFailure string // the doubt that brokers could not be queried, if there is one

	// The progress display. See showProgress.
	statusLine  *term.StatusLine // nil without a terminal
	workingTask *progress.Task   // may be nil

	// failedAttempt is the last failed attempt to connect to ZooKeeper, or nil while connected.
	failedAttempt atomic.Pointer[zkwatch.State]
}

func newInvocation(c *cobra.Command, args []string) *invocation {
	inv := &invocation{
		ctx:         c.Context(),
		console:     console{in: c.InOrStdin(), out: c.OutOrStdout(), err: c.ErrOrStderr()},
		command:     c,
		args:        args,
		flagValues:  map[string][]string{},
		flagOrigins: map[string]string{},
	}
	c.Flags().Visit(func(f *pflag.Flag) {
		if v, ok := f.Value.(*flagValue); ok { // cobra's own --help has another type
			inv.flagValues[f.Name] = v.values
		}
	})
	return inv
}

// validateCommandLine returns a usage error for the mistakes that cobra doesn't detect.
func (inv *invocation) validateCommandLine() error {
	c := inv.command
	if name := duplicateFlag(c); name != "" {
		return inv.usageErrorf("--%s was specified twice", name)
	}

	if !takesArguments(c) && len(inv.args) > 0 {
		// The stray argument may be part of a password in --override, so it must not be printed.
		if inv.has(overrideFlag) {
			return inv.usageErrorf("%s takes no arguments. Write --override KEY=VALUE, in quotes if it has spaces", commandName(c))
		}
		return inv.usageErrorf("%s takes no arguments, but got %q", commandName(c), inv.args[0])
	}

	for _, arg := range inv.args {
		if c.ValidArgs != nil && !slices.Contains(c.ValidArgs, arg) {
			return inv.usageErrorf("%q is not one of %s", arg, strings.Join(c.ValidArgs, ", "))
		}
	}
	return inv.checkQueryFlags()
}

// duplicateFlag returns the name of a flag that was repeated although it takes one value, or "".
func duplicateFlag(c *cobra.Command) string {
	var name string
	c.Flags().Visit(func(f *pflag.Flag) {
		if v, ok := f.Value.(*flagValue); ok && len(v.values) > 1 && !v.repeatable {
			name = f.Name
		}
	})
	return name
}

// accepts reports whether the command acts on a flag, whether or not the flag is set.
func (inv *invocation) accepts(f anyFlag) bool { return usesFlag(inv.command, f) }

// has reports whether a flag is set, by the command line or by another source.
func (inv *invocation) has(f anyFlag) bool { return len(inv.rawValues(f)) > 0 }

// hasAny reports whether at least one of the flags is set.
func (inv *invocation) hasAny(list ...anyFlag) bool { return slices.ContainsFunc(list, inv.has) }

// get returns a flag's value, or the default of f if the flag isn't set.
func (inv *invocation) get[T any](f *flagHandle[T]) T {
	switch {
	case inv.has(f):
		return f.parse(inv.rawValues(f))
	case f.onTerminal != nil && term.NewPrinter(inv.console.out).OnTerminal():
		return *f.onTerminal
	}
	return f.byDefault
}

// rawValues returns a flag's values as text, in the order given.
func (inv *invocation) rawValues(f anyFlag) []string { return inv.flagValues[f.Name()] }

// set replaces a flag's values with ones that come from elsewhere, such as the arguments. They must be valid.
func (inv *invocation) set(f anyFlag, values ...string) { inv.flagValues[f.Name()] = values }

// enable sets a boolean flag that other flags imply.
func (inv *invocation) enable(f *flagHandle[bool]) { inv.set(f, "true") }

// usageErrorf returns a usage error for this command.
func (inv *invocation) usageErrorf(format string, args ...any) error {
	return commandUsageErrorf(inv.command, format, args...)
}

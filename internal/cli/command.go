package cli

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// This file connects kstate's commands to cobra. A command's constructor declares its help and
// flags with withFlags, and wraps a function of an invocation with handler or queryHandler. The
// wrapper does the work that all commands share.

// A commandFunc does the work of one command.
type commandFunc func(*invocation) error

// A cobraFunc is the type of cobra.Command.RunE.
type cobraFunc = func(c *cobra.Command, args []string) error

// handler adapts run to cobra. It validates the command line and sets up the output before it calls
// run. The command accepts arguments only if its Use line names some.
func handler(run commandFunc) cobraFunc {
	return func(c *cobra.Command, args []string) error {
		inv := newInvocation(c, args)
		if err := inv.validateCommandLine(); err != nil {
			return inv.withHint(err)
		}
		inv.resolveFormat()

		if ranInChild, err := runInChild(inv); ranInChild {
			return err
		}

		inv.showProgress()
		defer inv.workingTask.End()
		defer inv.statusLine.Close()
		inv.warnUnknownOverrides()
		inv.warnAboutZone()

		if !inv.has(jsonFlag) || printsJSONLines(c) {
			return inv.execute(run)
		}

		// The output is a single JSON object, to which an error may have to be added.
		document := &jsonDocument{out: inv.console.out}
		inv.console.out = document
		err := inv.execute(run)
		return document.finish(err)
	}
}

// queryHandler is like handler, for a command that only prints a result. Such a command has nothing
// to clean up, so Ctrl-C ends it at once, even in the middle of a computation.
func queryHandler(run commandFunc) cobraFunc {
	return handler(func(inv *invocation) error {
		setGCPercent(queryGCPercent)
		return doUntilInterrupted(inv, func() error { return run(inv) })
	})
}

// execute fills in the connection flags that the command line omits, and calls run. If run succeeds
// on data that is in doubt, the exit code is exitUnknown.
func (inv *invocation) execute(run commandFunc) error {
	// addDefaults reads files, which can block if they are pipes.
	if err := doUntilInterrupted(inv, inv.addDefaults); err != nil {
		return err
	}

	err := run(inv)
	err = inv.withHint(err)
	err = inv.withOrigins(err)
	if err == nil && len(inv.doubts) > 0 {
		return &exitCodeError{code: exitUnknown}
	}
	return err
}

// withFlags adds flags to a command and returns it. The help lists the flags in the given order,
// except for the shared ones, which helpTopics explains.
func withFlags(c *cobra.Command, groups ...flagGroup) *cobra.Command {
	c.Flags().SortFlags = false
	for _, f := range newPFlags(groups...) {
		c.Flags().AddFlag(f)
	}
	addUnusedFlags(c)
	return c
}

// addUnusedFlags lets a command that reads a cluster take the flags for the brokers, even if it has no use
// for them. One shell alias then works with every command.
func addUnusedFlags(c *cobra.Command) {
	readsCluster := usesFlag(c, zookeeperOnlyFlag)
	if !readsCluster || usesFlag(c, askBrokersFlag) {
		return
	}

	for _, f := range newPFlags(brokerQueryFlags) {
		if !usesFlagNamed(c, f.Name) {
			f.Hidden = true
			valueOf(f).isUnused = true
			c.Flags().AddFlag(f)
		}
	}
}

// lookupFlag returns the command's own variant of a flag, or nil.
func lookupFlag(c *cobra.Command, f anyFlag) *pflag.Flag { return c.Flags().Lookup(f.Name()) }

// takesFlag reports whether a command has a flag, even one that it ignores.
func takesFlag(c *cobra.Command, f anyFlag) bool { return lookupFlag(c, f) != nil }

// usesFlag reports whether a command has a flag, and acts on it.
func usesFlag(c *cobra.Command, f anyFlag) bool { return usesFlagNamed(c, f.Name()) }

// usesFlagNamed is usesFlag for a name that is only known at run time.
func usesFlagNamed(c *cobra.Command, name string) bool {
	f := c.Flags().Lookup(name)
	return f != nil && !isUnusedFlag(f)
}

func isUnusedFlag(f *pflag.Flag) bool {
	v, ok := f.Value.(*flagValue) // cobra's own --help has another type
	return ok && v.isUnused
}

// newGroup returns a command such as "topics", which needs a subcommand.
func newGroup(name, short string, subcommands ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{
		Use:                        name,
		Short:                      short,
		Args:                       cobra.ArbitraryArgs,
		RunE:                       unknownCommandError,
		SuggestionsMinimumDistance: 2,
		DisableFlagParsing:         true, // the flags help to tell which subcommand was meant
	}
	c.AddCommand(subcommands...)
	return c
}

// registerCompletions tells cobra how to complete the flags of a command and its subcommands. Cobra
// keeps the functions in a global map forever, so call it only when a shell asks for completions.
func registerCompletions(c *cobra.Command) {
	for _, f := range flagsOf(c) {
		v, ok := f.Value.(*flagValue)
		if !ok || v.complete == nil {
			continue
		}
		if err := c.RegisterFlagCompletionFunc(f.Name, v.complete); err != nil {
			panic(err) // the same flag was used for two commands
		}
	}

	for _, sub := range c.Commands() {
		registerCompletions(sub)
	}
}

// commandName returns a command's path without "kstate", such as "topics list".
func commandName(c *cobra.Command) string {
	return strings.TrimPrefix(strings.TrimPrefix(c.CommandPath(), "kstate"), " ")
}

// changesCluster reports whether a command makes a change, which it then asks the user to confirm.
func changesCluster(c *cobra.Command) bool { return takesFlag(c, yesFlag) }

// takesArguments reports whether a command's Use line names arguments, as in "describe [TOPIC...]".
// A group checks its arguments itself.
func takesArguments(c *cobra.Command) bool { return strings.Contains(c.Use, " ") || c.HasSubCommands() }

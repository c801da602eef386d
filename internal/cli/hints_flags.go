package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/util/shell"
)

// People paste the command line that a hint suggests. So it repeats the flags that were typed: without
// --dry-run it would make the change, and without --zookeeper it might reach another cluster.

// A typedFlag is a flag on a command line that kstate has rejected.
type typedFlag struct {
	name  string     // without dashes
	words shell.Args // the flag and its value, without secrets
}

// typedFlags returns the flags on the command line.
func (inv *invocation) typedFlags() (typed []typedFlag) {
	inv.command.Flags().Visit(func(f *pflag.Flag) {
		typed = append(typed, typedFlag{name: f.Name, words: repeatFlag(f)})
	})
	return typed
}

// splitArguments separates the flags from the other words of a command line that no command has parsed.
func splitArguments(root *cobra.Command, args []string) (words []string, typed []typedFlag) {
	for len(args) > 0 {
		arg := args[0]
		args = args[1:]
		if arg == "--" {
			return append(words, args...), typed
		}
		if !strings.HasPrefix(arg, "-") {
			words = append(words, arg)
			continue
		}

		spelling, value, hasValue := strings.Cut(longForm(arg), "=")
		known := findFlag(root, spelling)
		if !hasValue && len(args) > 0 && mayTakeAsValue(known, args[0]) {
			value = args[0]
			hasValue = true
			args = args[1:]
		}

		flag := typedFlag{name: strings.TrimLeft(spelling, "-"), words: shell.Literals(spelling)}
		if hasValue {
			flag.words = flagWithValue(spelling, known, value)
		}
		typed = append(typed, flag)
	}
	return words, typed
}

// mayTakeAsValue reports whether arg may be the value of the flag before it, which is nil if it is unknown.
func mayTakeAsValue(f *pflag.Flag, arg string) bool {
	if f == nil {
		return !strings.HasPrefix(arg, "-")
	}
	return f.NoOptDefVal == ""
}

// flagWithValue returns a flag with its value, unless that may be secret. known is nil for an unknown flag.
func flagWithValue(spelling string, known *pflag.Flag, value string) shell.Args {
	switch {
	case known == nil:
		return shell.Args{shell.Literal(spelling), shell.Unquoted("...")}
	case known.NoOptDefVal != "": // as in --dry-run=true
		return shell.Literals(spelling + "=" + value)
	}
	return shell.Option(spelling, withoutSecret(known.Name, value))
}

// withTypedFlags returns the command lines as alternatives, each followed by the flags. It leaves out a flag
// that a command lacks, unless the command makes a change: the flag may be a misspelled --dry-run.
func withTypedFlags(root *cobra.Command, lines []string, typed []typedFlag) string {
	lines = slices.Clone(lines)
	for i, line := range lines {
		words := strings.Fields(line)
		c, _, _ := root.Find(words[1:])

		for _, flag := range typed {
			fits := c.Flags().Lookup(flag.name) != nil || changesCluster(c) || c.HasSubCommands()
			if fits && !slices.Contains(words, "--"+flag.name) {
				lines[i] += " " + flag.words.String()
			}
		}
	}
	return joinSuggestions(lines)
}

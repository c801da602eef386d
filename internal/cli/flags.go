package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// This file has what the constructors of flags share. Modifiers such as repeated take the result of
// one constructor:
//
//	repeated(stringFlag("override", "KEY=VALUE", "set a broker config"))

// flags is a list of command-line flags. Flag constructors return lists, so that single flags and
// groups of flags can be combined in the same way.
type flags []*pflag.Flag

func newFlag(name, usage string, v flagValue) flags {
	return flags{{Name: name, Usage: usage, Value: &v}}
}

// repeated allows a flag to be given more than once.
func repeated(f flags) flags {
	f[0].Usage += "; may be repeated"
	valueOf(f[0]).repeatable = true
	return f
}

// commaSeparated allows a flag to be repeated, and to have several values with commas between them.
func commaSeparated(f flags) flags {
	f[0].Usage += "; takes a comma-separated list"
	v := valueOf(f[0])
	v.repeatable = true
	v.commaSeparated = true
	return f
}

// withNormalizer makes a flag rewrite its value before checking it.
func withNormalizer(f flags, normalize func(string) string) flags {
	valueOf(f[0]).normalize = normalize
	return f
}

// withCompletion sets the function that completes a flag's values in a shell.
func withCompletion(f flags, complete cobra.CompletionFunc) flags {
	valueOf(f[0]).complete = complete
	return f
}

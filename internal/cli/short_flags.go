package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// Short flags are expanded before the command line is parsed. The parser's own shorthands would
// read a long flag that lacks a dash, such as -zookeeper, as -z with the value "ookeeper".

// longFlags maps each short flag to the flag that it stands for.
var longFlags = map[string]string{
	"-z": "--zookeeper",
	"-y": "--yes",
	"-o": "--format",

	"--output": "--format", // kubectl's long form of -o
}

// longForm returns arg with its short flag spelled out, or arg itself if it has none.
func longForm(arg string) string {
	if arg == "-ojson" {
		return "--format=json"
	}

	name, _, _ := strings.Cut(arg, "=")
	if long, ok := longFlags[name]; ok {
		return long + arg[len(name):]
	}
	return arg
}

// expandShortFlags spells out the short flags that c has. It leaves the others as they were typed,
// so that an error names what the user wrote.
func expandShortFlags(c *cobra.Command, args []string) []string {
	expanded := slices.Clone(args)
	for i, arg := range beforeDoubleDash(args) {
		if isFlagValue(c, args, i) {
			continue
		}

		long := longForm(arg)
		name, _, _ := strings.Cut(strings.TrimPrefix(long, "--"), "=")
		if c.Flags().Lookup(name) != nil {
			expanded[i] = long
		}
	}
	return expanded
}

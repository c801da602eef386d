package cli

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// This file works on the raw arguments, before or without cobra's parser. It rewrites the forms
// that kstate accepts and cobra doesn't, and finds flags in a command line that may be invalid.

// normalizeArgs rewrites a command line into the form that cobra expects:
//
//   - As with kubectl, flags may come before the command.
//   - --help and --version take precedence over everything else.
//   - Without a command, a leading --context means "observe". Any other leading flag, or an empty
//     command line, means "lab".
//   - The actions of kafka-topics become subcommands, and topic names may begin with a dash.
func normalizeArgs(root *cobra.Command, args []string) []string {
	if isCompletionRequest(args) {
		return args
	}

	args = moveCommandFirst(root, args)
	flagArgs := beforeDoubleDash(args)
	switch {
	case slices.Contains(flagArgs, "--help"), slices.Contains(flagArgs, "-h"):
		subject, _, _ := root.Find(flagArgs) // the root if there is no such command
		return append([]string{"help"}, strings.Fields(commandName(subject))...)
	case slices.Contains(flagArgs, "--version") && wantsJSON(args):
		return []string{"version", "--json"}
	case slices.Contains(flagArgs, "--version"):
		return []string{"version"}
	case len(args) > 0 && (args[0] == "--context" || strings.HasPrefix(args[0], "--context=")):
		if named, _, _ := root.Find(args); named == root {
			return append([]string{"observe"}, args...)
		}
	case len(args) == 0, strings.HasPrefix(args[0], "-"):
		return append([]string{"lab"}, args...)
	}

	args = topicActionToCommand(args)
	return moveDashedTopicsLast(root, args)
}

// isCompletionRequest reports whether a shell is asking for completions.
func isCompletionRequest(args []string) bool {
	return len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd)
}

// moveCommandFirst moves a command in front of the flags that precede it. For example,
// "--json topics list" becomes "topics list --json".
func moveCommandFirst(root *cobra.Command, args []string) []string {
	for i, arg := range beforeDoubleDash(args) {
		isFlagValue := i > 0 && takesValue(root, args[i-1])
		if strings.HasPrefix(arg, "-") || isFlagValue {
			continue
		}

		// Only the first word that isn't part of a flag can be the command.
		c, rest, _ := root.Find(args[i:])
		if i == 0 || c == root {
			return args
		}

		// A file with the name of a command may be a scenario for the lab.
		if file, err := os.Stat(arg); err == nil && !file.IsDir() {
			return args
		}
		return slices.Concat(strings.Fields(commandName(c)), args[:i], rest)
	}
	return args
}

// moveDashedTopicsLast moves topic names that begin with a dash behind "--", so that they aren't
// parsed as flags. This is safe because kstate has no flags with a single dash.
func moveDashedTopicsLast(root *cobra.Command, args []string) []string {
	c, _, _ := root.Find(args)
	takesTopics := strings.Contains(c.Use, "TOPIC")
	changesCluster := c.Flags().Lookup("yes") != nil // such a command must not mistake -y for a topic
	if !takesTopics || changesCluster || slices.Contains(args, "--") {
		return args
	}

	var topics, others []string
	for i, arg := range args {
		if isDashedTopic(c, args, i) {
			topics = append(topics, arg)
		} else {
			others = append(others, arg)
		}
	}
	if len(topics) == 0 {
		return args
	}
	return slices.Concat(others, []string{"--"}, topics)
}

// isDashedTopic reports whether args[i] looks like a topic name that begins with a dash. A likely
// mistake in a flag, such as -json or kubectl's -o json, is left for explainFlagError.
func isDashedTopic(c *cobra.Command, args []string, i int) bool {
	name, hasDash := strings.CutPrefix(args[i], "-")
	if !hasDash || name == "" {
		return false
	}

	looksLikeFlag := name[0] == '-' || strings.Contains(name, "=") || c.Flags().Lookup(name) != nil
	isFlagValue := i > 0 && takesValue(c, args[i-1])
	precedesWord := i+1 < len(args) && !strings.HasPrefix(args[i+1], "-")
	isKubectlOutput := name == "ojson" || (name == "o" && precedesWord)
	return !looksLikeFlag && !isFlagValue && !isKubectlOutput
}

// takesValue reports whether arg is a flag whose value is the next argument, in c or in any of its
// subcommands.
func takesValue(c *cobra.Command, arg string) bool {
	name, isFlag := strings.CutPrefix(arg, "--")
	if f := c.Flags().Lookup(name); isFlag && f != nil {
		return f.NoOptDefVal == ""
	}
	return slices.ContainsFunc(c.Commands(), func(sub *cobra.Command) bool { return takesValue(sub, arg) })
}

// rawFlag returns a flag's values, joined with commas. Unlike the parser, which stops at the first
// bad flag, it also works on an invalid command line.
func rawFlag(args []string, name string) string {
	var values []string
	for i, arg := range beforeDoubleDash(args) {
		if value, ok := strings.CutPrefix(arg, "--"+name+"="); ok {
			values = append(values, trimComma(value))
		} else if arg == "--"+name && i+1 < len(args) {
			values = append(values, trimComma(args[i+1]))
		}
	}
	return strings.Join(slices.Compact(values), ",")
}

// rawChoice is rawFlag for a flag whose values are keywords, which may be typed in any case.
func rawChoice(args []string, name string) string { return strings.ToLower(rawFlag(args, name)) }

// beforeDoubleDash returns the arguments before "--", which are the only ones that can be flags.
func beforeDoubleDash(args []string) []string {
	if i := slices.Index(args, "--"); i >= 0 {
		return args[:i]
	}
	return args
}

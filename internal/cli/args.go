package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/model"
)

// This file works on the raw arguments, before or without cobra's parser. It rewrites the forms
// that kstate accepts and cobra doesn't, and finds flags in a command line that may be invalid.

// normalizeArgs rewrites a command line into the form that cobra expects:
//
//   - As with kubectl, flags may come before the command.
//   - --help and --version take precedence over everything else.
//   - Without a command, a leading --context means "observe". Any other leading flag, or an empty
//     command line, means "lab".
//   - The actions of kafka-topics become subcommands, and so does a kind of subject that is implied.
//   - Short flags are spelled out, and topic names may begin with a dash.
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
	case len(args) > 0 && isSpellingOf(contextFlag, args[0]):
		if named, _, _ := root.Find(args); named == root {
			args = append([]string{"observe"}, args...)
		}
	case len(args) == 0, strings.HasPrefix(args[0], "-"):
		args = append([]string{"lab"}, args...)
	}

	args = topicActionToCommand(args)
	args = spellOutSubcommand(root, args)

	c, _, _ := root.Find(args)
	args = expandShortFlags(c, args)
	return moveDashedTopicsLast(c, args)
}

// isSpellingOf reports whether arg is the flag f, with or without its value.
func isSpellingOf(f anyFlag, arg string) bool {
	spelling, _, _ := strings.Cut(arg, "=")
	return spelling == "--"+f.Name()
}

// isCompletionRequest reports whether a shell is asking for completions.
func isCompletionRequest(args []string) bool {
	return len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd)
}

// moveCommandFirst moves a command in front of the flags that precede it. For example,
// "--json topics list" becomes "topics list --json".
func moveCommandFirst(root *cobra.Command, args []string) []string {
	i := firstWord(root, args)
	if i <= 0 {
		return args
	}
	c, rest, _ := root.Find(args[i:])
	if c == root {
		return args
	}
	return slices.Concat(strings.Fields(commandName(c)), args[:i], rest)
}

// spellOutSubcommand adds a subcommand that the group's first argument implies. For example,
// "why topic/orders" becomes "why topic orders", and "history orders-0" becomes
// "history partition orders-0".
func spellOutSubcommand(root *cobra.Command, args []string) []string {
	group, rest, _ := root.Find(args)
	i := firstWord(group, rest)

	// The subcommands of the other groups are verbs, which must not be guessed.
	hasNouns := group.Name() == "why" || group.Name() == "history"
	if !hasNouns || i < 0 {
		return args
	}

	kind, name, hasKind := strings.Cut(rest[i], "/")
	if c := subcommandFor(group, kind); hasKind && c != nil {
		return slices.Concat([]string{group.Name(), c.Name()}, rest[:i], []string{name}, rest[i+1:])
	}
	if group.Name() == "history" && subjectKindOf(rest[i]) == model.PartitionSubject {
		return slices.Concat([]string{"history", "partition"}, rest)
	}
	return args
}

// firstWord returns the index of the first argument that is neither a flag of c nor a flag's value,
// or -1.
func firstWord(c *cobra.Command, args []string) int {
	for i, arg := range beforeDoubleDash(args) {
		if !strings.HasPrefix(arg, "-") && !isFlagValue(c, args, i) {
			return i
		}
	}
	return -1
}

// moveDashedTopicsLast moves topic names that begin with a dash behind "--", so that they aren't
// parsed as flags. c's short flags must have been expanded.
func moveDashedTopicsLast(c *cobra.Command, args []string) []string {
	takesTopics := strings.Contains(c.Use, "TOPIC")

	// A change must not mistake -f for a topic.
	if !takesTopics || changesCluster(c) || slices.Contains(args, "--") {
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
// mistake in a flag, such as -json, is left for explainFlagError.
func isDashedTopic(c *cobra.Command, args []string, i int) bool {
	name, hasDash := strings.CutPrefix(args[i], "-")
	if !hasDash || name == "" {
		return false
	}

	looksLikeFlag := name[0] == '-' || strings.Contains(name, "=") || c.Flags().Lookup(name) != nil
	isShortFlag := longForm(args[i]) != args[i]
	return !looksLikeFlag && !isShortFlag && !isFlagValue(c, args, i)
}

// isFlagValue reports whether args[i] is the value of the flag before it.
func isFlagValue(c *cobra.Command, args []string, i int) bool {
	if i == 0 {
		return false
	}
	f := findFlag(c, longForm(args[i-1]))
	return f != nil && f.NoOptDefVal == ""
}

// findFlag returns the flag that arg names in c or in any of its subcommands, or nil.
func findFlag(c *cobra.Command, arg string) *pflag.Flag {
	name, isFlag := strings.CutPrefix(arg, "--")
	if !isFlag {
		return nil
	}

	for _, command := range append([]*cobra.Command{c}, leafCommands(c)...) {
		if f := command.Flags().Lookup(name); f != nil {
			return f
		}
	}
	return nil
}

// rawFlag returns a flag's values, joined with commas. Unlike the parser, which stops at the first
// bad flag, it also works on an invalid command line.
func rawFlag(args []string, f anyFlag) string {
	spelling := "--" + f.Name()
	var values []string
	for i, arg := range beforeDoubleDash(args) {
		if value, ok := strings.CutPrefix(arg, spelling+"="); ok {
			values = append(values, trimComma(value))
		} else if arg == spelling && i+1 < len(args) {
			values = append(values, trimComma(args[i+1]))
		}
	}
	return strings.Join(slices.Compact(values), ",")
}

// rawChoice is rawFlag for a flag whose values are keywords, which may be typed in any case.
func rawChoice(args []string, f anyFlag) string { return strings.ToLower(rawFlag(args, f)) }

// beforeDoubleDash returns the arguments before "--", which are the only ones that can be flags.
func beforeDoubleDash(args []string) []string {
	if i := slices.Index(args, "--"); i >= 0 {
		return args[:i]
	}
	return args
}

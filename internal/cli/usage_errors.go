package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/util/spell"
)

// This file builds the errors for a bad flag, with a suggestion if there is one.

// commandUsageErrorf returns a usage error that ends with c's synopsis and a pointer to its help. Errors
// among the arguments are formatted with errorText.
func commandUsageErrorf(c *cobra.Command, format string, args ...any) error {
	for i, arg := range args {
		if err, ok := arg.(error); ok {
			args[i] = errorText(err)
		}
	}
	return &usageError{
		text: fmt.Sprintf(format, args...),
		help: fmt.Sprintf("Usage: %s\nHelp: kstate help %s\n", c.UseLine(), commandName(c)),
	}
}

// explainFlagError turns an error of the flag parser into a usage error. For an unknown flag, it
// doesn't repeat what follows a "=", because that may be a password.
func explainFlagError(c *cobra.Command, err error) error {
	if e, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		if e.GetFlag().Name == formatFlag.Name() && takesFlag(c, outFlag) { // the user may have typed -o FILE
			return commandUsageErrorf(c, "--format %v. To write a file, pass --out", e.Unwrap())
		}
		return commandUsageErrorf(c, "--%s %v", e.GetFlag().Name, e.Unwrap())
	}
	if e, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		return commandUsageErrorf(c, "--%s needs a value: %s", e.GetFlag().Name, e.GetFlag().Value.Type())
	}

	flag, _, _ := strings.Cut(unknownFlagIn(err), "=")
	if alternative := alternativeToFlag(c, flag); alternative != "" {
		return commandUsageErrorf(c, "%s has no flag %s: %s", commandName(c), flag, alternative)
	}
	if suggestion := suggestForFlag(c, flag); suggestion != "" {
		return commandUsageErrorf(c, "%s has no flag %s; did you mean %s?", commandName(c), flag, suggestion)
	}
	return commandUsageErrorf(c, "%s has no flag %s", commandName(c), flag)
}

// unknownFlagIn returns the flag that the parser did not recognize, with its dashes, or "".
func unknownFlagIn(err error) string {
	if e, ok := errors.AsType[*pflag.InvalidSyntaxError](err); ok {
		return e.GetSpecifiedFlag()
	}
	if e, ok := errors.AsType[*pflag.NotExistError](err); ok {
		if short := e.GetSpecifiedShortnames(); short != "" {
			return "-" + short
		}
		return "--" + e.GetSpecifiedName()
	}
	return ""
}

// flagSynonyms has the names that other tools use for a flag's job, keyed by the flag's name.
var flagSynonyms = map[string][]string{
	zookeeperFlag.Name():         {"zk", "server", "host", "address", "connect", "url"},
	bootstrapServerFlag.Name():   {"broker-list"},
	contextFlag.Name():           {"cluster", "n", "namespace"},
	propertiesFlag.Name():        {"config"},
	commandConfigFlag.Name():     {"config"},
	treeFlag.Name():              {"file"},
	outFlag.Name():               {"o", "output"},
	reassignmentFileFlag.Name():  {"f", "file", "filename", "plan"},
	electionFileFlag.Name():      {"f", "file", "filename"},
	yesFlag.Name():               {"force"},
	dryRunFlag.Name():            {"preview", "plan", "validate-only", "check", "noop"},
	fromFlag.Name():              {"since", "start", "after"},
	toFlag.Name():                {"until", "end", "before"},
	topicFlag.Name():             {"name"},
	whereFlag.Name():             {"filter", "selector"},
	replicationFactorFlag.Name(): {"rf", "replicas"},
	listFlag.Name():              {"status", "progress", "get", "ls", "show"},
	cancelFlag.Name():            {"cancel", "stop", "abort", "undelete", "undo", "revert"},
}

// maxSuggestions is the most flags or commands that a hint names. A longer list would not help.
const maxSuggestions = 4

// suggestForFlag returns what the user may have meant by an unknown flag, or "".
func suggestForFlag(c *cobra.Command, unknown string) string {
	name := strings.ToLower(strings.TrimLeft(unknown, "-"))
	if name == "" {
		return ""
	}
	if strategy := strategyFlagFor(c, name); strategy != "" {
		return strategy
	}
	if similar := similarFlags(c, name); len(similar) > 0 {
		return "--" + strings.Join(similar, " or --")
	}
	return joinSuggestions(commandsForFlag(c, name))
}

// commandsForFlag returns the command lines that may do the job of a flag that c lacks. None of them
// changes the cluster: that a command has a flag of this name is too little reason to run it.
func commandsForFlag(c *cobra.Command, name string) (lines []string) {
	if group := c.Parent(); group != nil && group.HasParent() {
		for _, sibling := range group.Commands() {
			if sibling.Flags().Lookup(name) != nil && !changesCluster(sibling) {
				lines = append(lines, sibling.CommandPath()+" --"+name)
			}
		}
	}

	// The lab is the default command, so its flags may have been meant for any other.
	isDefault := c.Name() == "lab"
	if len(lines) > 0 || (changesCluster(c) && !isDefault) {
		return lines
	}

	// The flag may be the name of a command, as --watch is.
	letters := map[string]string{"w": "watch", "v": "version"}
	for _, named := range commandsCalled(c.Root(), cmp.Or(letters[name], name)) {
		if describe := subcommandFor(named, "describe"); describe != nil {
			named = describe
		}

		group := named.Parent()
		isRelated := !group.HasParent() || group == c.Parent() || group.Name() == "why" || standsFor(name, group)
		if named != c && (isDefault || (isRelated && !changesCluster(named))) {
			lines = append(lines, named.CommandPath())
		}
	}
	return lines
}

// alternativeToFlag returns advice for a flag that users may expect but c lacks, or "".
func alternativeToFlag(c *cobra.Command, flag string) string {
	meansAll := slices.Contains([]string{"-A", "--all", "--all-namespaces", "--all-topics"}, flag)
	needsName := takesArguments(c) && c.Name() != "describe"
	readsWholeCluster := takesFlag(c, zookeeperFlag) && !changesCluster(c) && !needsName
	if meansAll && readsWholeCluster && !takesFlag(c, allFlag) {
		return "leave it out, because the whole cluster is the default"
	}

	group, _, _ := strings.Cut(commandName(c), " ")
	return cmp.Or(
		flagAlternatives[commandName(c)][flag],
		flagAlternatives[group][flag],
		flagAlternatives[anyCommand][flag])
}

// joinSuggestions returns "a or b", or "" if there are too many to help.
func joinSuggestions(suggestions []string) string {
	if len(suggestions) > maxSuggestions {
		return ""
	}
	return strings.Join(suggestions, " or ")
}

// similarFlags returns the names of c's flags that resemble an unknown flag. A prefix only ever gets
// a hint: accepting it would let a new flag change what a script does.
func similarFlags(c *cobra.Command, name string) []string {
	var known []string
	for _, f := range flagsOf(c) {
		known = append(known, f.Name)
	}
	those := func(matches func(flag string) bool) []string {
		return slices.DeleteFunc(slices.Clone(known), func(flag string) bool { return !matches(flag) })
	}

	if corrected := spell.Meant(name, known); corrected != "" {
		return []string{corrected}
	}
	if equivalents := flagsCalled(c, name); len(equivalents) > 0 {
		return equivalents
	}

	// --zoo is --zookeeper, and not each of the flags that begin with that.
	completions := those(func(flag string) bool { return strings.HasPrefix(flag, name) })
	shortest := slices.DeleteFunc(slices.Clone(completions), func(flag string) bool {
		return slices.ContainsFunc(completions, func(other string) bool { return strings.HasPrefix(flag, other+"-") })
	})
	if len(shortest) > 0 && len(shortest) <= maxSuggestions {
		return shortest
	}

	// The name may have a word too many or too few, as in --broker-id or --min-isr.
	overlapping := those(func(flag string) bool {
		return strings.Contains("-"+name+"-", "-"+flag+"-") || strings.Contains("-"+flag+"-", "-"+name+"-")
	})
	return overlapping[:min(len(overlapping), maxSuggestions)]
}

// flagsCalled returns the names of c's flags that a word is the name or a synonym of.
func flagsCalled(c *cobra.Command, word string) (names []string) {
	for _, f := range flagsOf(c) {
		if f.Name == word || slices.Contains(flagSynonyms[f.Name], word) {
			names = append(names, f.Name)
		}
	}
	return names
}

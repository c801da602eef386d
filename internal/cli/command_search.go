package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/util/shell"
	"kstate/model"
)

// This file finds the commands that a word may stand for. The results only appear in hints.

// synonyms has the words that other tools use for a command's job, keyed by the command's name.
var synonyms = map[string][]string{
	"lab":      {"demo", "simulate"},
	"observe":  {"dashboard", "ui", "tui", "top", "shell", "connect"},
	"state":    {"status", "info", "cluster", "broker", "node", "pod", "partition", "metadata"},
	"audit":    {"diagnose", "doctor"},
	"check":    {"health", "healthcheck", "status", "ping", "ruok", "metric", "wait"},
	"why":      {"explain", "debug"},
	"watch":    {"event", "follow", "tail", "log"},
	"export":   {"dump", "backup", "snapshot"},
	"replay":   {"log"},
	"elect":    {"election", "leader"},
	"reassign": {"reassignment", "move", "apply", "decommission"},
	"migrate":  {"migration", "kraft"},

	"topics list":     {"get", "ls"},
	"topics describe": {"show", "get", "info", "desc"},
	"topics create":   {"add", "new"},
	"topics alter":    {"edit", "update", "scale", "extend", "add-partitions"},
	"topics delete":   {"rm", "remove", "drop"},
	"context list":    {"get", "ls"},
	"context show":    {"describe", "current", "view"},
	"context save":    {"add", "create", "set"},
	"context delete":  {"rm", "remove"},
	"elect preview":   {"plan"},
	"elect run":       {"execute", "start", "trigger"},
	"elect balance":   {"rebalance"},
	"elect drain":     {"cordon", "demote"},
	"elect restore":   {"uncordon", "undrain", "undo"},
	"controller move": {"resign", "restart", "elect", "failover", "step-down", "set", "change", "switch"},
	"migrate back":    {"rollback", "undo"},
	"why leadership":  {"leader"},
}

// commandsMeantBy returns the commands that an unknown subcommand may stand for. A match within the
// group beats one elsewhere, and a name or synonym beats a typo.
func commandsMeantBy(group *cobra.Command, word string) []*cobra.Command {
	if c := subcommandFor(group, word); c != nil && c.HasSubCommands() {
		return []*cobra.Command{c}
	}
	if called := commandsCalled(group, word); len(called) > 0 {
		return called
	}
	if misspelled := commandsSpelledLike(group, word); len(misspelled) > 0 {
		return misspelled
	}

	// "controller status" is about the controller, whatever else has a status.
	if namesakes := namesakesOf(group); len(namesakes) > 0 {
		return namesakes
	}
	return commandsCalled(group.Root(), word)
}

// namesakesOf returns the commands that share a group's name, such as "why controller".
func namesakesOf(group *cobra.Command) []*cobra.Command {
	hasOtherName := func(c *cobra.Command) bool { return c.Name() != group.Name() }
	return slices.DeleteFunc(leafCommands(group.Root()), hasOtherName)
}

// commandsAbout returns the commands below a group that change nothing, and have the word in their summary.
func commandsAbout(group *cobra.Command, word string) []*cobra.Command {
	const shortestWord = 4 // anything shorter is more likely "the" or "and"

	return slices.DeleteFunc(leafCommands(group), func(c *cobra.Command) bool {
		isMentioned := strings.Contains(strings.ToLower(" "+c.Short), " "+strings.ToLower(word))
		return len(word) < shortestWord || !isMentioned || changesCluster(c)
	})
}

// commandsCalled returns the commands below a group, at any depth, that a word stands for.
func commandsCalled(group *cobra.Command, word string) (found []*cobra.Command) {
	for _, c := range group.Commands() {
		if standsFor(word, c) {
			found = append(found, c)
		} else {
			found = append(found, commandsCalled(c, word)...)
		}
	}
	return found
}

// commandsSpelledLike returns the subcommands whose names are similar to word. Without one, it looks
// a level deeper.
func commandsSpelledLike(group *cobra.Command, word string) (found []*cobra.Command) {
	similar := group.SuggestionsFor(word)
	for _, c := range group.Commands() {
		isOpposite := word == "un"+c.Name()
		if slices.Contains(similar, c.Name()) && !isOpposite {
			found = append(found, c)
		} else if len(similar) == 0 {
			found = append(found, commandsSpelledLike(c, word)...)
		}
	}
	return found
}

// standsFor reports whether a word is a command's name or one of its synonyms, in the singular or the
// plural.
func standsFor(word string, c *cobra.Command) bool {
	singular := func(s string) string { return strings.TrimSuffix(strings.ToLower(s), "s") }
	isWord := func(name string) bool { return singular(name) == singular(word) }
	return isWord(c.Name()) || slices.ContainsFunc(synonyms[commandName(c)], isWord)
}

// subcommandFor returns the first subcommand that a word stands for, or nil.
func subcommandFor(group *cobra.Command, word string) *cobra.Command {
	for _, c := range group.Commands() {
		if standsFor(word, c) {
			return c
		}
	}
	return nil
}

// leafCommands returns the commands at or below c that have no subcommands.
func leafCommands(c *cobra.Command) (list []*cobra.Command) {
	if !c.HasSubCommands() {
		return []*cobra.Command{c}
	}
	for _, sub := range c.Commands() {
		list = append(list, leafCommands(sub)...)
	}
	return list
}

// commandLines returns a command line for each candidate.
func commandLines(candidates []*cobra.Command, rest []string) (lines []string) {
	for _, c := range candidates {
		lines = append(lines, commandLine(c, rest))
	}
	return lines
}

// commandLine returns c's path, followed by the words in rest that are its subcommand and its argument.
func commandLine(c *cobra.Command, rest []string) string {
	if len(rest) == 0 {
		return c.CommandPath()
	}

	// "get topic orders" asks for one topic, and "get topics" for the list.
	for _, sub := range c.Commands() {
		if standsFor(rest[0], sub) && (len(rest) == 1 || takesArguments(sub)) {
			return commandLine(sub, rest[1:])
		}
	}
	if sub := subcommandFor(c, rest[0]); sub != nil {
		return sub.CommandPath()
	}

	if len(rest) == 1 && fitsArgument(c, rest[0]) {
		return c.CommandPath() + " " + shell.Word(rest[0])
	}
	return strings.TrimSuffix(c.UseLine(), " [flags]")
}

// fitsArgument reports whether a word is of the kind that c takes as its first argument.
func fitsArgument(c *cobra.Command, word string) bool {
	_, placeholders, _ := strings.Cut(c.Use, " ")
	first, _, _ := strings.Cut(strings.TrimLeft(placeholders, "["), " ")
	kind := subjectKindOf(word)

	switch strings.TrimRight(first, "[,.]") {
	case "":
		return c.Name() == "why"
	case "BROKER":
		return kind == model.BrokerSubject
	case "TOPIC-PARTITION":
		return kind == model.PartitionSubject
	case "TOPIC-PARTITION@BROKER":
		return kind == model.ReplicaSubject
	case "FILE":
		return strings.Contains(word, ".")
	}

	// These words are unlikely to be names.
	return kind != model.BrokerSubject && !slices.Contains([]string{"", "list", "all"}, word)
}

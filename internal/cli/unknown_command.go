package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/util/shell"
)

// This file builds the error for an unknown command. It names the command or the other tool that does
// what the user probably wants.

// synonyms has the words that other tools use for a command's job, keyed by the command's name.
var synonyms = map[string][]string{
	"lab":      {"demo", "simulate"},
	"observe":  {"dashboard", "ui", "tui", "top"},
	"state":    {"status", "info", "cluster", "broker", "node", "partition"},
	"audit":    {"diagnose", "doctor"},
	"check":    {"health", "status"},
	"why":      {"explain"},
	"watch":    {"event", "follow", "tail"},
	"export":   {"dump", "backup", "snapshot"},
	"replay":   {"log"},
	"elect":    {"election", "leader"},
	"reassign": {"reassignment", "move"},
	"migrate":  {"migration", "kraft"},

	"topics list":     {"get", "ls"},
	"topics describe": {"show"},
	"topics create":   {"add"},
	"topics delete":   {"rm", "remove"},
	"context list":    {"get", "ls"},
	"context show":    {"describe", "current"},
	"context save":    {"add", "create", "set"},
	"context delete":  {"rm", "remove"},
	"elect preview":   {"plan"},
	"elect balance":   {"rebalance"},
	"elect drain":     {"cordon", "demote"},
	"elect restore":   {"uncordon", "undrain", "undo"},
	"controller move": {"resign", "restart"},
	"migrate back":    {"rollback"},
	"why leadership":  {"leader"},
}

// unknownCommandError returns the error for a group whose subcommand is missing or unknown.
func unknownCommandError(group *cobra.Command, args []string) error {
	help := "Run kstate help to list all commands.\n"

	var subcommands []string
	for _, c := range group.Commands() {
		subcommands = append(subcommands, commandName(c))
	}
	choices := "Choose one of " + strings.Join(subcommands, ", ")
	if len(args) == 0 {
		return &usageError{text: fmt.Sprintf("%s needs a subcommand. %s", commandName(group), choices), help: help}
	}
	if group.HasParent() {
		help = choices + ".\n" + help
	}

	text := fmt.Sprintf("%q is not a command", strings.TrimSpace(commandName(group)+" "+args[0]))
	if advice := adviseOtherWay(group, args); advice != "" {
		text += ": " + advice
	} else if suggestion := suggestCommand(group, args); suggestion != "" {
		text += "; did you mean " + suggestion + "?"
	}
	return &usageError{text: text, help: help}
}

const (
	znodeAdvice   = "to browse the znodes, run kstate observe and press 6 (Inspect). kstate export saves them to a file"
	contextAdvice = "kstate remembers no current context. Set KSTATE_CONTEXT=%[1]s, or pass --context %[1]s"
)

// adviseOtherWay returns advice for a job that no command of that kind does, or "".
func adviseOtherWay(group *cobra.Command, args []string) string {
	isSelection := func(word string) bool {
		return slices.Contains([]string{"use", "use-context", "switch", "select"}, word)
	}
	if i := slices.IndexFunc(args, isSelection); i >= 0 && (!group.HasParent() || group.Name() == "context") {
		name := "NAME"
		if i+1 < len(args) {
			name = shell.Word(args[i+1])
		}
		return fmt.Sprintf(contextAdvice, name)
	}

	if group.HasParent() {
		return ""
	}
	if slices.ContainsFunc(args[1:], looksLikeZnode) {
		return znodeAdvice
	}
	return adviseForKafkaTool(args[0])
}

// looksLikeZnode reports whether arg is ZooKeeper's root, or a path at which there is no file.
func looksLikeZnode(arg string) bool {
	_, err := os.Stat(arg)
	return arg == "/" || (strings.HasPrefix(arg, "/") && err != nil)
}

// suggestCommand returns what the user probably meant by the unknown subcommand args[0], or "".
func suggestCommand(group *cobra.Command, args []string) string {
	word := args[0]
	if flag := sourceFlagFor(word); flag != "" && !group.HasParent() {
		return auditWith(flag, word)
	}

	return cmp.Or(
		suggestForVerbFirst(group, args),
		suggestForStrategy(group, word),
		commandLines(commandsMeantBy(group, word), args[1:]),
		suggestForName(group, args))
}

// suggestForName returns the command line that would show the thing named args[0], or "" if the group
// has no such subcommand.
func suggestForName(group *cobra.Command, args []string) string {
	c := subcommandFor(group, "describe")
	if subcommands := group.Commands(); len(subcommands) == 1 {
		c = subcommands[0]
	}
	if c == nil || !takesArguments(c) {
		return ""
	}
	return commandLine(c, args)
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
	namesakes := slices.DeleteFunc(commandsCalled(group.Root(), group.Name()), func(c *cobra.Command) bool {
		return c == group || c.Name() != group.Name()
	})
	if len(namesakes) > 0 {
		return namesakes
	}
	return commandsCalled(group.Root(), word)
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
		if slices.Contains(similar, c.Name()) {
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

// commandLines returns a command line for each candidate, as in "kstate a or kstate b".
func commandLines(candidates []*cobra.Command, rest []string) string {
	var lines []string
	for _, c := range candidates {
		lines = append(lines, commandLine(c, rest))
	}
	return joinSuggestions(lines)
}

// commandLine returns c's path, followed by the words in rest that are its subcommand and its first
// argument.
func commandLine(c *cobra.Command, rest []string) string {
	if len(rest) == 0 {
		return c.CommandPath()
	}
	if sub := subcommandFor(c, rest[0]); sub != nil {
		return commandLine(sub, rest[1:])
	}
	if takesArguments(c) && (!c.HasSubCommands() || c.Name() == "why") {
		return c.CommandPath() + " " + shell.Word(rest[0])
	}
	return c.CommandPath()
}

// suggestForVerbFirst returns kstate's command line for words in kubectl's order, such as
// "describe topic orders", or "".
func suggestForVerbFirst(root *cobra.Command, args []string) string {
	if root.HasParent() || len(args) < 2 {
		return ""
	}

	verb, noun := args[0], args[1]
	for _, c := range commandsCalled(root, noun) {
		if sub := subcommandFor(c, verb); sub != nil {
			return commandLine(sub, args[2:])
		}
	}

	// In "drain broker 3" the verb is the command, and the noun only says what its argument is.
	if meant := commandsCalled(root, verb); len(meant) == 1 && len(args) > 2 && !meant[0].HasSubCommands() {
		return commandLine(meant[0], args[2:])
	}

	// In "get brokers" the noun is the command.
	if slices.Contains([]string{"get", "list", "ls", "show", "describe"}, verb) {
		leaves := slices.DeleteFunc(commandsCalled(root, noun), (*cobra.Command).HasSubCommands)
		return commandLines(leaves, args[2:])
	}
	return ""
}

package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/util/shell"
	"kstate/internal/util/spell"
)

// This file builds the errors for an unknown command or a bad flag, with a suggestion if there is one.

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

// unknownCommandError returns the error for a group whose subcommand is missing or unknown.
func unknownCommandError(group *cobra.Command, args []string) error {
	const help = "Run kstate help to list all commands.\n"

	if len(args) == 0 {
		var names []string
		for _, c := range group.Commands() {
			names = append(names, commandName(c))
		}
		text := fmt.Sprintf("%s needs a subcommand. Choose one of %s", commandName(group), strings.Join(names, ", "))
		return &usageError{text: text, help: help}
	}

	text := fmt.Sprintf("%q is not a command", strings.TrimSpace(commandName(group)+" "+args[0]))
	if suggestion := suggestCommand(group, args); suggestion != "" {
		text += "; did you mean " + suggestion + "?"
	}
	return &usageError{text: text, help: help}
}

// suggestCommand returns what the user probably meant by the unknown subcommand args[0], or "".
func suggestCommand(group *cobra.Command, args []string) string {
	word := args[0]
	if similar := group.SuggestionsFor(word); len(similar) > 0 {
		return strings.Join(similar, " or ")
	}
	if suggestion := suggestForVerbFirst(group, args); suggestion != "" {
		return suggestion
	}
	if suggestion := suggestForStrategy(group, word); suggestion != "" {
		return suggestion
	}

	// The word may be an argument whose command was left out.
	if flag := sourceFlagFor(word); flag != "" && !group.HasParent() {
		return auditWith(flag, word)
	}
	if group.Name() == "why" {
		return "kstate why " + subjectKindOf(word).String() + " " + word
	}
	if subcommands := group.Commands(); len(subcommands) == 1 {
		return subcommands[0].CommandPath() + " " + word
	}
	return ""
}

// suggestForVerbFirst returns kstate's command line for words in kubectl's order, such as
// "describe topic orders", or "".
func suggestForVerbFirst(root *cobra.Command, args []string) string {
	if root.HasParent() || len(args) < 2 {
		return ""
	}

	verb, noun := args[0], args[1]
	c := subcommandFor(root, noun)
	if c != nil && c.HasSubCommands() {
		c = subcommandFor(c, verb)
	}
	if c == nil {
		return ""
	}

	if takesArguments(c) && len(args) > 2 {
		return c.CommandPath() + " " + shell.Word(args[2])
	}
	return c.CommandPath()
}

// subcommandFor returns the subcommand that a word stands for, in the singular or the plural, or nil.
func subcommandFor(group *cobra.Command, word string) *cobra.Command {
	isWord := func(name string) bool { return strings.TrimSuffix(name, "s") == strings.TrimSuffix(word, "s") }
	for _, c := range group.Commands() {
		if isWord(c.Name()) || slices.ContainsFunc(c.SuggestFor, isWord) {
			return c
		}
	}
	return nil
}

// explainFlagError turns an error of the flag parser into a usage error. For an unknown flag, it
// doesn't repeat what follows a "=", because that may be a password.
func explainFlagError(c *cobra.Command, err error) error {
	if e, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		return commandUsageErrorf(c, "--%s %v", e.GetFlag().Name, e.Unwrap())
	}
	if e, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		return commandUsageErrorf(c, "--%s needs a value: %s", e.GetFlag().Name, e.GetFlag().Value.Type())
	}

	flag, _, _ := strings.Cut(unknownFlagIn(err), "=")
	group, _, _ := strings.Cut(commandName(c), " ")
	if alternative, ok := flagAlternatives[group][flag]; ok {
		return commandUsageErrorf(c, "%s has no flag %s: %s", commandName(c), flag, alternative)
	}
	if suggestions := suggestFlags(c, flag); len(suggestions) > 0 {
		return commandUsageErrorf(c, "%s has no flag %s; did you mean --%s?", commandName(c), flag, strings.Join(suggestions, " or --"))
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

// foreignFlags maps the flags of tools such as kubectl to the flags that may do their job here.
var foreignFlags = map[string][]string{
	"-o":       {"json", "out"},
	"--output": {"json", "out"},
	"-ojson":   {"json"},
	"-y":       {"yes"},
}

// suggestFlags returns the names of c's flags that the user may have meant by an unknown flag.
func suggestFlags(c *cobra.Command, unknown string) []string {
	var known []string
	for _, f := range flagsOf(c) {
		known = append(known, f.Name)
	}
	if corrected := spell.Meant(strings.TrimLeft(unknown, "-"), known); corrected != "" {
		return []string{corrected}
	}

	var equivalents []string
	for _, name := range foreignFlags[unknown] {
		if slices.Contains(known, name) {
			equivalents = append(equivalents, name)
		}
	}
	return equivalents
}

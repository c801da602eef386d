package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/util/shell"
	"kstate/internal/util/spell"
	"kstate/model/znode"
)

// This file builds the error for an unknown command. It names the command or the other tool that does
// what the user probably wants.

// A slip is the part of a command line that follows a group, and names none of its subcommands.
type slip struct {
	group *cobra.Command
	words []string // the arguments that are neither flags nor their values
	flags []typedFlag
}

func newSlip(group *cobra.Command, args []string) slip {
	words, typed := splitArguments(group.Root(), args)
	return slip{group: group, words: words, flags: typed}
}

// offer returns the command lines as alternatives, with the slip's flags.
func (s slip) offer(lines ...string) string { return withTypedFlags(s.group.Root(), lines, s.flags) }

// unknownCommandError returns the error for a group whose subcommand is missing or unknown.
func unknownCommandError(group *cobra.Command, args []string) error {
	s := newSlip(group, args)
	text := commandName(group) + " needs a subcommand"
	if len(s.words) > 0 {
		text = fmt.Sprintf("%q is not a command", strings.TrimSpace(commandName(group)+" "+s.words[0]))
	}

	if advice := s.adviseOtherWay(); advice != "" {
		text += ": " + advice
	} else if suggestion := s.suggestCommand(); suggestion != "" {
		text += "; did you mean " + suggestion + "?"
	}

	help := "Run kstate help to list all commands.\n"
	if group.HasParent() {
		var subcommands []string
		for _, c := range group.Commands() {
			subcommands = append(subcommands, commandName(c))
		}
		choices := "Choose one of " + strings.Join(subcommands, ", ")
		if len(subcommands) == 1 {
			choices = "The only subcommand is " + subcommands[0]
		}
		help = choices + ".\n" + help
	}
	return &usageError{text: text, help: help}
}

const (
	znodeAdvice   = "to browse the znodes, run kstate observe and press 6 (Inspect). kstate export saves them to a file"
	brokerAdvice  = "kstate doesn't start or stop brokers. Before you stop one, run kstate elect drain ID and kstate check --if-down ID"
	contextAdvice = "kstate remembers no current context. Set KSTATE_CONTEXT=%[1]s, or pass --context %[1]s"
)

// znodeCommands names the commands that do the job of reading or editing a znode or its children.
var znodeCommands = []struct{ path, commands string }{
	{znode.BrokerIDsPath, "kstate state lists the brokers"},
	{znode.TopicsPath, "kstate topics describes, creates and deletes topics"},
	{znode.ControllerPath, "kstate why controller shows the controller, and kstate controller move replaces it"},
	{znode.DeleteTopicsPath, "kstate why TOPIC explains a deletion, and kstate topics delete --cancel cancels it"},
	{znode.ReassignPartitionsPath, "kstate reassign --list shows the reassignments, and --cancel cancels them"},
}

// adviseForZnode returns what to use in place of a command of zkCli for that path.
func adviseForZnode(path string) string {
	for _, known := range znodeCommands {
		if strings.Contains(path+"/", known.path+"/") { // a chroot may precede it
			return znodeAdvice + ". " + known.commands
		}
	}
	return znodeAdvice
}

// adviseOtherWay returns advice for a job that no command of that kind does, or "".
func (s slip) adviseOtherWay() string {
	// If no subcommand can take one of the flags, that is the first obstacle.
	for _, flag := range s.flags {
		isKnown := func(c *cobra.Command) bool { return c.Flags().Lookup(flag.name) != nil }
		advice := flagAlternatives[s.group.Name()]["--"+flag.name]
		if advice != "" && !slices.ContainsFunc(s.group.Commands(), isKnown) {
			return advice
		}
	}

	mentionsContext := func(word string) bool { return strings.Contains(word, "context") }
	isSelection := func(word string) bool {
		return slices.Contains([]string{"use", "use-context", "switch", "select"}, word)
	}

	atTop := !s.group.HasParent()
	if slices.ContainsFunc(s.words, isSelection) && (atTop || s.group.Name() == "context") {
		name := "NAME"
		if last := s.words[len(s.words)-1]; !isSelection(last) && !mentionsContext(last) {
			name = shell.Word(last)
		}
		return fmt.Sprintf(contextAdvice, name)
	}

	if len(s.words) == 0 || slices.ContainsFunc(s.words, mentionsContext) {
		return ""
	}

	startsOrStops := func(word string) bool {
		return slices.Contains([]string{"start", "stop", "restart", "kill", "shutdown", "bounce"}, word)
	}
	znodeIndex := slices.IndexFunc(s.words, looksLikeZnode)
	switch {
	case atTop && znodeIndex > 0:
		return adviseForZnode(s.words[znodeIndex])
	case slices.ContainsFunc(s.words, startsOrStops) && slices.Contains(s.words, "broker"):
		return brokerAdvice
	case !atTop && len(commandsCalled(s.group, s.words[0])) > 0:
		return ""
	case len(s.words) == 1 || len(commandsCalled(s.group, s.words[1])) > 0:
		return adviseForKafkaTool(s.words[0])
	}

	// The tool may be named by both words, as in "delete records", or by the noun, as in "list groups".
	first := s.words[0]
	second := s.words[1]
	return cmp.Or(adviseForKafkaTool(first), adviseForKafkaTool(first+"-"+second), adviseForKafkaTool(second))
}

// looksLikeZnode reports whether arg is ZooKeeper's root, or a path at which there is no file.
func looksLikeZnode(arg string) bool {
	_, err := os.Stat(arg)
	return arg == "/" || (strings.HasPrefix(arg, "/") && err != nil)
}

// suggestCommand returns what the user probably meant, or "".
func (s slip) suggestCommand() string {
	if len(s.words) == 0 {
		return cmp.Or(s.suggestByFlags(), s.offer(commandLines(namesakesOf(s.group), nil)...))
	}

	word := s.words[0]
	if flag := sourceFlagFor(word); flag != nil && !s.group.HasParent() {
		return s.offer(auditWith(flag, word))
	}
	if word == "rollout" && len(s.words) > 1 { // in kubectl, the verb follows
		s.words = s.words[1:]
		return s.suggestCommand()
	}
	s.words = s.withKindsSplitOff()

	return cmp.Or(
		s.suggestCancel(),
		s.suggestForVerbFirst(),
		s.offer(commandsForStrategy(s.group, word)...),
		s.offer(commandLines(s.preferByFlags(commandsMeantBy(s.group, word)), s.words[1:])...),
		s.suggestForCompound(),
		s.suggestForName(),
		s.offer(commandLines(commandsAbout(s.group, word), nil)...))
}

// withKindsSplitOff returns the slip's words, with two words for an argument such as kubectl's topic/orders.
func (s slip) withKindsSplitOff() []string {
	words := []string{s.words[0]}
	for _, word := range s.words[1:] {
		kind, name, hasKind := strings.Cut(word, "/")
		if hasKind && name != "" && len(commandsCalled(s.group.Root(), kind)) > 0 {
			words = append(words, kind, name)
		} else {
			words = append(words, word)
		}
	}
	return words
}

// suggestByFlags returns the subcommands that a flag is named after, or else those that have all the flags.
func (s slip) suggestByFlags() string {
	for i, flag := range s.flags {
		lines := commandsForStrategy(s.group, flag.name)
		if c := subcommandFor(s.group, flag.name); c != nil {
			lines = []string{commandLine(c, nil)}
		}
		if lines != nil {
			s.flags = slices.Concat(s.flags[:i], s.flags[i+1:])
			return s.offer(lines...)
		}
	}

	fitting := s.preferByFlags(s.group.Commands())
	if len(fitting) == len(s.group.Commands()) {
		return ""
	}
	return s.offer(commandLines(fitting, nil)...)
}

// preferByFlags returns the candidates that have all of the slip's flags, or all candidates if none has.
func (s slip) preferByFlags(candidates []*cobra.Command) []*cobra.Command {
	lacksFlag := func(c *cobra.Command) bool {
		isUnknown := func(flag typedFlag) bool { return c.Flags().Lookup(flag.name) == nil }
		return !c.HasSubCommands() && slices.ContainsFunc(s.flags, isUnknown)
	}
	if fitting := slices.DeleteFunc(slices.Clone(candidates), lacksFlag); len(fitting) > 0 {
		return fitting
	}
	return candidates
}

// suggestCancel returns the commands with --cancel if the first word asks to take something back, or "".
func (s slip) suggestCancel() string {
	if !slices.Contains(flagSynonyms[cancelFlag.Name()], s.words[0]) {
		return ""
	}

	// A noun that follows says what to cancel.
	candidates := leafCommands(s.group)
	if len(s.words) > 1 {
		if named := commandsCalled(s.group, s.words[1]); len(named) > 0 {
			candidates = leafCommands(named[0])
		}
	}

	var lines []string
	for _, c := range candidates {
		if takesFlag(c, cancelFlag) {
			lines = append(lines, c.CommandPath()+" --cancel")
		}
	}
	return s.offer(lines...)
}

// suggestForVerbFirst returns kstate's command line for words in kubectl's order, such as
// "describe topic orders", or "".
func (s slip) suggestForVerbFirst() string {
	if s.group.HasParent() || len(s.words) < 2 {
		return ""
	}

	verb := s.words[0]
	noun := s.words[1]
	rest := s.words[2:]
	nouns := commandsCalled(s.group, noun)
	for _, c := range nouns {
		if subcommandFor(c, verb) != nil {
			return s.offer(commandLine(c, slices.Concat([]string{verb}, rest)))
		}
	}

	// In "drain broker 3" the verb is the command, and the noun only says what its argument is.
	verbs := commandsCalled(s.group, verb)
	if len(verbs) == 1 && len(nouns) > 0 && len(rest) > 0 && fitsArgument(verbs[0], rest[0]) {
		return s.offer(commandLine(verbs[0], rest))
	}

	// In "undo drain" both words are verbs of one group.
	if len(nouns) == 1 && nouns[0].Parent().HasParent() {
		if c := subcommandFor(nouns[0].Parent(), verb); c != nil {
			return s.offer(commandLine(c, rest))
		}
	}

	// Otherwise the noun tells what to look at. "delete broker 3" must not suggest deleting a topic.
	isCommand := func(c *cobra.Command) bool {
		return standsFor(verb, c) || spell.Meant(verb, []string{c.Name()}) != ""
	}
	if !slices.ContainsFunc(s.group.Commands(), isCommand) {
		return s.offer(commandLines(slices.DeleteFunc(nouns, (*cobra.Command).HasSubCommands), rest)...)
	}
	return ""
}

// suggestForCompound returns the suggestion for a word such as delete-topic or get-contexts, taken as
// two words, or "".
func (s slip) suggestForCompound() string {
	for i, word := range s.words {
		first, second, isCompound := strings.Cut(word, "-")
		if isCompound && len(commandsCalled(s.group.Root(), second))+len(commandsCalled(s.group.Root(), first)) > 0 {
			s.words = slices.Concat([]string{first, second}, s.words[i+1:])
			return s.suggestCommand()
		}
	}
	return ""
}

// suggestForName returns the command line that would show the thing that the first word names, or "" if
// the group has no such subcommand.
func (s slip) suggestForName() string {
	c := subcommandFor(s.group, "describe")
	if subcommands := s.group.Commands(); len(subcommands) == 1 {
		c = subcommands[0]
	}
	if c == nil || !takesArguments(c) || len(s.words) > 1 {
		return ""
	}
	return s.offer(commandLine(c, s.words))
}

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"kstate/internal/util/shell"
	"kstate/model"
)

// This file has the hints for a name that a command has taken too literally, or has no place for.

// patternCharacters occur in regular expressions, globs and lists, but never in a valid topic name.
const patternCharacters = `*?+|,^$\()[]{}`

const msgNoPatterns = "\nThis command supports no patterns or lists, so %[1]s is one topic's name. To see what it matches:" +
	"\n  kstate topics list --topic %[1]s"

// nameWithKind matches a name such as topic/orders or broker:3, and captures both parts.
var nameWithKind = regexp.MustCompile(`^(topic|partition|replica|broker)s?[-/:=](.+)$`)

// topicHint returns a hint if what was taken for a topic's name looks like a pattern, a flag or a
// subcommand. Otherwise it returns "". err is the command's error.
func (inv *invocation) topicHint(err error) string {
	c := inv.command
	for _, name := range inv.literalTopics() {
		switch {
		case strings.ContainsAny(name, patternCharacters) && c.Name() == "describe":
			return "\nAn argument is one topic's name. For a pattern, pass --topic " + shell.Word(name)
		case strings.ContainsAny(name, patternCharacters):
			return fmt.Sprintf(msgNoPatterns, shell.Word(name))
		case !isNotFound(err):
			continue // the name is valid, and such a topic may well exist
		case strings.HasPrefix(name, "-") && suggestForFlag(c, name) != "":
			return fmt.Sprintf("\n%s was taken as a topic's name. Did you mean %s?", name, suggestForFlag(c, name))
		case nameWithKind.MatchString(name) && !changesCluster(c):
			parts := nameWithKind.FindStringSubmatch(name)
			return fmt.Sprintf("\nDid you mean kstate why %s %s?", parts[1], shell.Word(parts[2]))
		case c.Name() == "describe" && subjectKindOf(name) == model.PartitionSubject:
			return "\nFor one partition, run kstate why " + shell.Word(name)
		case c.HasSubCommands():
			meant := slices.Concat(commandsCalled(c, name), commandsSpelledLike(c, name))
			if len(meant) > 0 {
				return "\nDid you mean " + meant[0].CommandPath() + "?"
			}
		}
	}
	return ""
}

// literalTopics returns the words on the command line that the command takes as names of topics.
func (inv *invocation) literalTopics() (names []string) {
	c := inv.command
	if f := lookupFlag(c, topicFlag); f != nil && f.Value.Type() == "TOPIC" {
		names = inv.rawValues(topicFlag)
	}

	// An argument after --override may be a part of a password, which must not be printed.
	takesTopics := strings.Contains(c.Use, "TOPIC") || c.Name() == "why"
	if takesTopics && inv.accepts(topicFlag) && !inv.has(overrideFlag) {
		names = slices.Concat(names, inv.args)
	}
	return names
}

// strayArgumentHint returns the flags that would take the argument of a command without arguments,
// or "".
func (inv *invocation) strayArgumentHint() string {
	if takesArguments(inv.command) || len(inv.args) == 0 || inv.has(overrideFlag) {
		return ""
	}

	if suggestion := inv.suggestForStray(inv.args[0]); suggestion != "" {
		return "\nDid you mean " + suggestion + "?"
	}
	return ""
}

func (inv *invocation) suggestForStray(word string) string {
	if suggestion := strategyFlagFor(inv.command, word); suggestion != "" {
		return suggestion
	}

	// In "check broker 2" the first word only says what the second is.
	isKind := slices.Contains([]string{"topic", "partition", "replica", "broker"}, strings.TrimSuffix(word, "s"))
	if isKind && len(inv.args) > 1 {
		return inv.flagsForSubject(inv.args[1])
	}

	// The word may be a flag without its dashes, or another command.
	if names := flagsCalled(inv.command, word); len(names) > 0 {
		return "--" + strings.Join(names, " or --")
	}
	if named := commandsCalled(inv.command.Root(), word); len(named) > 0 {
		return inv.offer(commandLines(named, inv.args[1:])...)
	}
	if slices.Contains([]string{".json", ".zip", ".gz"}, filepath.Ext(word)) {
		_, err := os.Stat(word)
		exists := err == nil

		// A file that exists is the input, and must not be offered for overwriting.
		takesFile := func(f *pflag.Flag) bool { return valueOf(f).isPath && !(exists && f.Name == outFlag.Name()) }
		return inv.flagsThat(takesFile, word)
	}

	return inv.flagsForSubject(word)
}

// flagsForSubject returns the flags that select the topic, partition or broker with that name. If the
// command lacks them, it returns the command that explains such a thing, or "".
func (inv *invocation) flagsForSubject(name string) string {
	subject, err := model.ParseSubject(subjectKindOf(name), name)
	isAddressOrPath := strings.ContainsAny(name, `:/\`)
	if err != nil || isAddressOrPath {
		return ""
	}

	topic := "--topic " + shell.Word(subject.Topic)
	takesBrokers := func(f *pflag.Flag) bool { return strings.HasPrefix(f.Value.Type(), "BROKER") }

	switch {
	case subject.Kind == model.TopicSubject && inv.accepts(topicFlag):
		return topic
	case subject.Kind == model.PartitionSubject && inv.accepts(partitionFlag):
		return fmt.Sprintf("%s --partition %d", topic, subject.Partition)
	case subject.Kind == model.BrokerSubject && inv.flagsThat(takesBrokers, name) != "":
		return inv.flagsThat(takesBrokers, name)
	case commandName(inv.command) == "controller move":
		return "kstate controller move, without a broker (Kafka lets the brokers race for the role)"
	case inv.accepts(zookeeperFlag) && !changesCluster(inv.command):
		return inv.offer("kstate why " + shell.Word(name))
	}
	return ""
}

// flagsThat returns those of the command's own flags that are of the wanted kind, each followed by value.
func (inv *invocation) flagsThat(wanted func(*pflag.Flag) bool, value string) string {
	own := flagsOf(inv.command)
	for _, topic := range helpTopics() {
		own, _ = splitShared(own, topic.flags)
	}

	var suggestions []string
	for _, f := range own {
		if f.Name != "help" && wanted(f) { // cobra's own flag has no flagValue
			suggestions = append(suggestions, "--"+f.Name+" "+shell.Word(value))
		}
	}
	return joinSuggestions(suggestions)
}

package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/util/shell"
	"kstate/model"
)

// The subject of kstate why is the thing that it explains, such as the replica orders-0@3. This file
// reads the subject from the command line, where it is either one argument or a flag for each part.

// A subjectPart is a flag that gives one part of a subject's name.
type subjectPart struct {
	flag      anyFlag
	separator string // precedes the flag's value in the name
}

var (
	subjectTopicFlag     = topicFlag.withUsage("the topic (alternative to the argument)")
	subjectPartitionFlag = partitionFlag.withUsage("the partition (alternative to the argument)")
	subjectBrokerFlag    = intFlag("broker", "N", 0, unbounded, "the broker (alternative to the argument)")
)

// subjectParts lists the flags that can replace the argument. For example, --topic orders
// --partition 0 --broker 3 stands for orders-0@3.
var subjectParts = map[model.SubjectKind][]subjectPart{
	model.TopicSubject:     {{subjectTopicFlag, ""}},
	model.PartitionSubject: {{subjectTopicFlag, ""}, {subjectPartitionFlag, "-"}},
	model.ReplicaSubject:   {{subjectTopicFlag, ""}, {subjectPartitionFlag, "-"}, {subjectBrokerFlag, "@"}},
	model.BrokerSubject:    {{subjectBrokerFlag, ""}},
}

func subjectFlags(kind model.SubjectKind) (list flags) {
	for _, part := range subjectParts[kind] {
		list = append(list, part.flag)
	}
	return list
}

// subjectOf returns the subject that is named either by one argument or by all of its flags.
func subjectOf(inv *invocation, kind model.SubjectKind) (model.Subject, error) {
	parts := subjectParts[kind]
	var name string
	var flagNames []string
	partsGiven := 0
	for _, part := range parts {
		flagNames = append(flagNames, "--"+part.flag.Name())
		if inv.has(part.flag) {
			name += part.separator + inv.rawValues(part.flag)[0] // it can't be repeated
			partsGiven++
		}
	}

	// Without a subcommand, kstate why has the flags of every kind, and must not ignore one.
	for _, part := range subjectParts[model.ReplicaSubject] {
		if inv.has(part.flag) && !slices.Contains(flagNames, "--"+part.flag.Name()) {
			const conflict = "--%s is no part of a %s's name. Pass one name, such as orders, orders-0 or orders-0@3"
			return model.Subject{}, inv.usageErrorf(conflict, part.flag.Name(), kind)
		}
	}

	byArgument := len(inv.args) == 1 && partsGiven == 0
	byFlags := len(inv.args) == 0 && partsGiven == len(parts)
	if !byArgument && !byFlags {
		_, placeholder, _ := strings.Cut(inv.command.Use, " ")
		placeholder = cmp.Or(placeholder, "name")
		return model.Subject{}, inv.usageErrorf("which %s? Pass one %s, or %s", kind, placeholder, strings.Join(flagNames, " and "))
	}
	if byArgument {
		name = inv.args[0]
	}

	subject, err := model.ParseSubject(kind, name)
	if err != nil {
		return subject, inv.usageErrorf("%v", err)
	}
	return subject, nil
}

// impliedSubjectKind returns the kind of subject that kstate why has been given without a subcommand,
// by its name or by flags. It returns NoSubject if there is none, or if the subcommand is misspelled.
func impliedSubjectKind(why *cobra.Command, args []string) model.SubjectKind {
	if len(args) > 1 {
		return model.NoSubject
	}
	if len(args) == 1 {
		return subjectKindOf(args[0])
	}

	// The kinds with more parts come first, because they also have the flags of the others.
	isMissing := func(part subjectPart) bool { return !why.Flags().Changed(part.flag.Name()) }
	kinds := []model.SubjectKind{model.ReplicaSubject, model.PartitionSubject, model.TopicSubject, model.BrokerSubject}
	for _, kind := range kinds {
		if !slices.ContainsFunc(subjectParts[kind], isMissing) {
			return kind
		}
	}
	return model.NoSubject
}

// preferExistingTopic returns the topic that the argument names if there is one, and otherwise guess.
// If both exist, the user has to choose.
func preferExistingTopic(inv *invocation, view *model.View, guess model.Subject) (model.Subject, error) {
	name := inv.args[0]
	if !view.KnowsTopic(name) && !view.IsQueued(name) {
		return guess, nil
	}

	guessExists := view.Partition(model.TP(guess.Topic, guess.Partition)) != nil
	if guess.Kind == model.BrokerSubject {
		guessExists = slices.Contains(view.KnownBrokers(), guess.Broker)
	}
	if guessExists {
		const ambiguous = "%[1]s is both a topic and a %[2]s; run kstate why topic %[1]s or kstate why %[2]s %[1]s"
		return guess, inv.usageErrorf(ambiguous, shell.Word(name), guess.Kind)
	}
	return model.Subject{Kind: model.TopicSubject, Topic: name}, nil
}

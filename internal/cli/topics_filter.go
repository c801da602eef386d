package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/source"
	"kstate/internal/query"
	"kstate/internal/util/spell"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file selects the topics and partitions that kstate topics list and kstate topics describe
// show: by name, by the regular expressions in --topic, and by the filter expression in --where.

// topicFilterFlags returns the flags that select topics.
func topicFilterFlags() flags {
	return joinFlags(
		stringFlag("topic", "REGEX", "only topics whose full name matches; separate multiple expressions with commas").withCompletion(completeTopics),
		boolFlag("exclude-internal", "exclude Kafka's internal topics"))
}

// topicFilter builds the filter for topics and partitions from the flags and the arguments.
func topicFilter(inv *invocation) (report.TopicFilter, error) {
	filter := report.TopicFilter{
		ExcludeInternal: inv.has("exclude-internal"),
		Unavailable:     inv.has("unavailable-partitions"),
		UnderReplicated: inv.has("under-replicated-partitions"),
		UnderMinISR:     inv.has("under-min-isr-partitions"),
		AtMinISR:        inv.has("at-min-isr-partitions"),
		WithOverrides:   inv.has("topics-with-overrides"),
	}
	selectsPartitions := filter.Unavailable || filter.UnderReplicated ||
		filter.UnderMinISR || filter.AtMinISR || inv.has("where")
	if filter.WithOverrides && selectsPartitions {
		return filter, inv.usageErrorf("--topics-with-overrides shows no partitions: leave out the flags that choose some")
	}

	var err error
	if inv.has("where") {
		if filter.Where, err = query.Partitions.Compile(inv.text("where")); err != nil {
			return filter, inv.usageErrorf("--where: %v", err)
		}
	}
	filter.Match, err = topicMatcher(inv)
	return filter, err
}

// lookaround matches the start of a lookahead or lookbehind: (?=, (?!, (?<= or (?<!.
var lookaround = regexp.MustCompile(`\(\?<?[=!]`)

const msgNoLookaround = "--topic %s: unlike Java, kstate has no lookahead or lookbehind. To leave out Kafka's own topics, pass --exclude-internal"

// topicMatcher returns a function that accepts the topics in the arguments and those that match
// --topic. It returns nil, which stands for all topics, if there are neither.
func topicMatcher(inv *invocation) (func(topic string) bool, error) {
	names := inv.args
	if !inv.has("topic") {
		if len(names) == 0 {
			return nil, nil
		}
		return func(topic string) bool { return slices.Contains(names, topic) }, nil
	}

	// As in kafka-topics, a comma separates alternatives.
	expression := inv.text("topic")
	pattern, err := compileTopicPattern(strings.ReplaceAll(expression, ",", "|"))
	if err != nil && lookaround.MatchString(expression) {
		return nil, inv.usageErrorf(msgNoLookaround, expression)
	}
	if err != nil {
		return nil, inv.usageErrorf("--topic %s: %v; for example, 'orders.*'", expression, err)
	}
	return func(topic string) bool { return slices.Contains(names, topic) || pattern.MatchString(topic) }, nil
}

// compileTopicPattern compiles a regular expression so that it must match a topic's whole name.
func compileTopicPattern(expression string) (*regexp.Regexp, error) {
	return regexp.Compile("^(?:" + strings.TrimSpace(expression) + ")$")
}

// warnUnmatchedTopics prints a warning for each expression in --topic that matches no topic.
func warnUnmatchedTopics(inv *invocation, loaded *loadedCluster) {
	// If znodes are unreadable, a matching topic may be among them.
	if !inv.has("topic") || source.Unreadable("", loaded.cluster) != nil {
		return
	}

	// The topics that weren't read are needed to suggest a similar name.
	topics := slices.Clone(loaded.unreadTopics)
	for status := range loaded.cluster.Topics() {
		if status.Exists {
			topics = append(topics, status.Name)
		}
	}

	// With brackets or an escape, a comma may be inside an expression, so check the whole value.
	expressions := strings.Split(inv.text("topic"), ",")
	if strings.ContainsAny(inv.text("topic"), `([{\`) {
		expressions = []string{strings.Join(expressions, "|")}
	}

	for _, expression := range expressions {
		pattern, err := compileTopicPattern(expression)
		if expression == "" || err != nil || slices.ContainsFunc(topics, pattern.MatchString) {
			continue
		}
		warning := "no topic matches --topic " + expression
		if similar := spell.Near(expression, topics); len(similar) > 0 {
			warning += "; did you mean " + strings.Join(similar, ", ") + "?"
		}
		inv.notify(warning)
	}
}

// A whereFilter applies --where, and collects the partitions for which the result is undecided
// because some of their state is unknown. The zero value has collected none.
type whereFilter struct {
	matches    func(query.Partition) bool
	whyUnknown func(query.Partition) string // returns "" if the result is certain

	undecided  map[model.TopicPartition]bool
	lastReason string
}

// newWhereFilter wraps matches, which was compiled from expression.
func newWhereFilter(matches func(query.Partition) bool, expression string) whereFilter {
	return whereFilter{
		matches:    matches,
		whyUnknown: query.Partitions.Unknown(expression),
		undecided:  map[model.TopicPartition]bool{},
	}
}

func (w *whereFilter) matchAndRecord(p query.Partition) bool {
	if reason := w.whyUnknown(p); reason != "" {
		w.undecided[p.Name] = true
		w.lastReason = reason
	}
	return w.matches(p)
}

// undecidedError returns an error if the filter was undecided for any partition.
func (w *whereFilter) undecidedError() error {
	if len(w.undecided) == 0 {
		return nil
	}
	count := text.Plural(len(w.undecided), "partition")
	return source.Unknown(fmt.Errorf("--where: cannot tell for %s: %s", count, w.lastReason))
}

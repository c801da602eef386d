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

var (
	topicPatternFlag = topicFlag.withPlaceholder("REGEX").
				withUsage("only topics whose full name matches; separate multiple expressions with commas")

	excludeInternalFlag = boolFlag("exclude-internal", "exclude Kafka's internal topics")
)

// topicFilterFlags select topics.
var topicFilterFlags = flags{topicPatternFlag, excludeInternalFlag}

// The further filters of kstate topics describe.
var (
	unavailableFlag     = boolFlag("unavailable-partitions", "only partitions that are not online")
	underReplicatedFlag = boolFlag("under-replicated-partitions", "only partitions with out-of-sync replicas")
	underMinISRFlag     = boolFlag("under-min-isr-partitions",
		"only online partitions with fewer in-sync replicas than min.insync.replicas")
	atMinISRFlag = boolFlag("at-min-isr-partitions",
		"only online partitions whose ISR size equals min.insync.replicas")
	withOverridesFlag = boolFlag("topics-with-overrides",
		"only topics with config overrides, without their partitions")
	whereFlag = stringFlag("where", "FILTER",
		"only partitions that match a filter such as 'isr<3 broker:2'; see kstate help filters")
)

// topicFilter builds the filter for topics and partitions from the flags and the arguments.
func topicFilter(inv *invocation) (report.TopicFilter, error) {
	filter := report.TopicFilter{
		ExcludeInternal: inv.has(excludeInternalFlag),
		Unavailable:     inv.has(unavailableFlag),
		UnderReplicated: inv.has(underReplicatedFlag),
		UnderMinISR:     inv.has(underMinISRFlag),
		AtMinISR:        inv.has(atMinISRFlag),
		WithOverrides:   inv.has(withOverridesFlag),
	}
	selectsPartitions := filter.Unavailable || filter.UnderReplicated ||
		filter.UnderMinISR || filter.AtMinISR || inv.has(whereFlag)
	if filter.WithOverrides && selectsPartitions {
		return filter, inv.usageErrorf("--topics-with-overrides shows no partitions: leave out the flags that choose some")
	}

	var err error
	if inv.has(whereFlag) {
		if filter.Where, err = query.Partitions.Compile(inv.get(whereFlag)); err != nil {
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
	if !inv.has(topicPatternFlag) {
		if len(names) == 0 {
			return nil, nil
		}
		return func(topic string) bool { return slices.Contains(names, topic) }, nil
	}

	// As in kafka-topics, a comma separates alternatives.
	expression := inv.get(topicPatternFlag)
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
	if !inv.has(topicPatternFlag) || source.Unreadable("", loaded.cluster) != nil {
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
	expressions := strings.Split(inv.get(topicPatternFlag), ",")
	if strings.ContainsAny(inv.get(topicPatternFlag), `([{\`) {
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

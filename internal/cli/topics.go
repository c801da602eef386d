package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/query"
	"kstate/internal/util/spell"
	"kstate/model"
)

// This file has kstate topics list and kstate topics describe. topics_change.go has the subcommands
// that change topics.

// topicFilterFlags returns the flags that select topics.
func topicFilterFlags() flags {
	return slices.Concat(
		withCompletion(stringFlag("topic", "REGEX", "only topics whose full name matches; separate multiple expressions with commas"), completeTopics),
		boolFlag("exclude-internal", "exclude Kafka's internal topics"))
}

func topicsListCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:        "list",
		SuggestFor: []string{"get", "ls"},
		Short:      "List topics, marking any that are being deleted or cannot be read",
		Example:    `  kstate topics list --zookeeper zk1:2181/kafka --topic 'orders.*'`,
		RunE:       queryHandler(listTopics),
	}, znodeFlags(), settingsFlags(), topicFilterFlags(), jsonFlags())
}

func listTopics(inv *invocation) error {
	filter, err := topicFilter(inv)
	if err != nil {
		return err
	}
	loaded, err := loadCluster(inv, source.Extent{Topics: filter.Match, NoStates: true})
	if err != nil {
		return err
	}
	warnUnmatchedTopics(inv, loaded)

	list := report.TopicList(loaded.cluster, filter)
	if inv.has("json") {
		err = report.WriteTopicListJSON(inv.console.out, list)
	} else {
		err = report.WriteTopicList(inv.console.out, list)
	}
	return loaded.finish(err)
}

func topicsDescribeCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "describe [TOPIC...]",
		SuggestFor:        []string{"show"},
		ValidArgsFunction: completeTopics,
		Short:             "Show each partition's leader, replicas, in-sync replicas and state",
		Long:              `The output matches kafka-topics --describe, but also includes each partition's state. If a partition is not online, the output explains why. If you don't name a topic, all topics are described.`,
		Example: `  kstate topics describe orders --zookeeper zk1:2181/kafka
  kstate topics describe --unavailable-partitions --tree tree.json`,
		RunE: queryHandler(describeTopics),
	}, znodeFlags(), settingsFlags(), topicFilterFlags(),
		boolFlag("unavailable-partitions", "only partitions that are not online"),
		boolFlag("under-replicated-partitions", "only partitions with out-of-sync replicas"),
		boolFlag("under-min-isr-partitions", "only online partitions with fewer in-sync replicas than min.insync.replicas"),
		boolFlag("at-min-isr-partitions", "only online partitions whose ISR size equals min.insync.replicas"),
		boolFlag("topics-with-overrides", "only topics with config overrides, without their partitions"),
		stringFlag("where", "FILTER", "only partitions that match a filter such as 'isr<3 broker:2'; see kstate help filters"),
		jsonFlags())
}

func describeTopics(inv *invocation) error {
	filter, err := topicFilter(inv)
	if err != nil {
		return err
	}
	loaded, err := loadCluster(inv, source.Extent{Topics: filter.Match})
	if err != nil {
		return err
	}
	cluster := loaded.cluster

	if len(inv.args) > 0 {
		if err := checkTopicsExist(cluster, inv.args); err != nil {
			return err
		}
	}
	warnUnmatchedTopics(inv, loaded)

	// Some filters depend on min.insync.replicas, which is known only now.
	if filter.UnderMinISR || filter.AtMinISR {
		filter.MinISR = cluster.MinISRs()
		warnMinISRLimits(inv, cluster, filter)
	}
	var where whereFilter
	if filter.Where != nil {
		where = newWhereFilter(filter.Where, inv.text("where"))
		filter.Where = where.matchAndRecord
		filter.MinISR = cluster.MinISRs()
	}

	if inv.has("json") {
		_, err = report.DescribeTopicsJSON(inv.console.out, cluster, filter)
	} else {
		_, err = report.DescribeTopics(inv.console.out, cluster, filter)
	}
	if err := loaded.finish(err); err != nil {
		return err
	}
	return where.undecidedError()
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
	text := inv.text("topic")
	pattern, err := compileTopicPattern(strings.ReplaceAll(text, ",", "|"))
	if err != nil && lookaround.MatchString(text) {
		return nil, inv.usageErrorf("--topic %s: unlike Java, kstate has no lookahead or lookbehind. To leave out Kafka's own topics, pass --exclude-internal", text)
	}
	if err != nil {
		return nil, inv.usageErrorf("--topic %s: %v; for example, 'orders.*'", text, err)
	}
	return func(topic string) bool { return slices.Contains(names, topic) || pattern.MatchString(topic) }, nil
}

// compileTopicPattern compiles a regular expression so that it must match a topic's whole name.
func compileTopicPattern(text string) (*regexp.Regexp, error) {
	return regexp.Compile("^(?:" + strings.TrimSpace(text) + ")$")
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
		text := "no topic matches --topic " + expression
		if similar := spell.Near(expression, topics); len(similar) > 0 {
			text += "; did you mean " + strings.Join(similar, ", ") + "?"
		}
		inv.notify(text)
	}
}

// warnMinISRLimits explains how the filters on min.insync.replicas may differ from those of
// kafka-topics, which gets its data from the brokers.
func warnMinISRLimits(inv *invocation, cluster *state.Cluster, filter report.TopicFilter) {
	var offline, unknownMinISR int
	for topic := range cluster.View().Topics() {
		if filter.Match != nil && !filter.Match(topic.Name) {
			continue
		}
		for _, partition := range topic.Partitions() {
			if partition.IsOffline() {
				offline++
			} else if filter.MinISR.Of(topic.Name, partition) == 0 {
				unknownMinISR++
			}
		}
	}

	if unknownMinISR > 0 {
		// The setting is either in an unreadable znode, or only in the brokers' files.
		missing := cluster.Coverage().Unread().CheckFacts(state.TopicSettings | state.BrokerSettings)
		if missing == nil {
			missing = &state.MissingFacts{Reason: state.NotGiven}
		}
		const defaultMinISR = 1
		assumption := state.EnoughInSync(defaultMinISR, missing)
		inv.notify(fmt.Sprintf("for %s, kstate assumes that %s", model.Plural(unknownMinISR, "partition"), assumption))
	}
	if offline > 0 && filter.UnderMinISR && !filter.Unavailable {
		inv.notify(fmt.Sprintf("not listed: %s without a leader (add --unavailable-partitions)", model.Plural(offline, "partition")))
	}
}

// checkTopicsExist returns an error if one of the named topics doesn't exist.
func checkTopicsExist(cluster *state.Cluster, names []string) error {
	exists := map[string]bool{}
	for status := range cluster.Topics() {
		exists[status.Name] = status.Exists
	}

	var missing []string
	for _, name := range names {
		if !exists[name] {
			missing = append(missing, name)
		}
	}
	if len(missing) == 0 {
		return nil
	}

	// Pasted output of another tool may cover only some of the cluster's topics.
	if cluster.Pasted() {
		return source.Unknown(fmt.Errorf("the paste does not show %s", strings.Join(missing, ", ")))
	}
	return source.Tag(source.ErrNotFound, fmt.Errorf("no such topic: %s", strings.Join(missing, ", ")))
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
	count := model.Plural(len(w.undecided), "partition")
	return source.Unknown(fmt.Errorf("--where: cannot tell for %s: %s", count, w.lastReason))
}

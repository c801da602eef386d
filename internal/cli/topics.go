package cli

import (
	"cmp"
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

// topicFlags select topics.
func topicFlags() flags {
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
		RunE: queryHandler(func(inv *invocation) error {
			filter, err := topicFilter(inv)
			if err != nil {
				return err
			}
			src, err := loadCluster(inv, source.Extent{Topics: filter.Match, NoStates: true})
			if err != nil {
				return err
			}
			warnUnmatchedTopics(inv, src)
			list := report.TopicList(src.cluster, filter)
			if inv.has("json") {
				return src.finish(report.WriteTopicListJSON(inv.console.out, list))
			}
			return src.finish(report.WriteTopicList(inv.console.out, list))
		}),
	}, znodeFlags(), settingsFlags(), topicFlags(), jsonFlags())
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
	}, znodeFlags(), settingsFlags(), topicFlags(),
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
	src, err := loadCluster(inv, source.Extent{Topics: filter.Match})
	if err != nil {
		return err
	}
	if len(inv.args) > 0 {
		if err := checkTopicsExist(src.cluster, inv.args); err != nil {
			return src.finish(err)
		}
	}
	warnUnmatchedTopics(inv, src)
	if filter.UnderMinISR || filter.AtMinISR {
		filter.MinISR = src.cluster.MinISRs()
		warnMinISRLimits(inv, src.cluster, filter)
	}
	describe := report.DescribeTopics
	if inv.has("json") {
		describe = report.DescribeTopicsJSON
	}
	var doubt filterDoubt
	if filter.Where != nil {
		filter.MinISR, filter.Where = src.cluster.MinISRs(), doubt.watch(filter.Where, query.Partitions.Unknown(inv.text("where")))
	}
	_, err = describe(inv.console.out, src.cluster, filter)
	return cmp.Or(src.finish(err), doubt.err())
}

var lookaround = regexp.MustCompile(`\(\?<?[=!]`)

// compileTopicPattern compiles an expression of --topic.
func compileTopicPattern(text string) (*regexp.Regexp, error) {
	return regexp.Compile("^(?:" + strings.TrimSpace(text) + ")$")
}

// warnUnmatchedTopics names each expression of --topic that no topic matches.
func warnUnmatchedTopics(inv *invocation, src *loadedCluster) {
	if !inv.has("topic") || source.Unreadable("", src.cluster) != nil {
		return
	}
	names := slices.Clone(src.unreadTopics)
	for status := range src.cluster.Topics() {
		if status.Exists {
			names = append(names, status.Name)
		}
	}
	parts := strings.Split(inv.text("topic"), ",")
	if strings.ContainsAny(inv.text("topic"), `([{\`) { // a comma may be within an expression
		parts = []string{strings.Join(parts, "|")}
	}
	for _, part := range parts {
		if e, err := compileTopicPattern(part); part == "" || err != nil || slices.ContainsFunc(names, e.MatchString) {
			continue
		}
		text := "no topic matches --topic " + part
		if near := spell.Near(part, names); len(near) > 0 {
			text += "; did you mean " + strings.Join(near, ", ") + "?"
		}
		inv.notify(text)
	}
}

// warnMinISRLimits says where the list differs from that of kafka-topics, which asks the brokers.
func warnMinISRLimits(inv *invocation, s *state.Cluster, f report.TopicFilter) {
	offline, assumed := 0, 0
	for t := range s.View().Topics() {
		if f.Match != nil && !f.Match(t.Name) {
			continue
		}
		for _, p := range t.Partitions() {
			if p.IsOffline() {
				offline++
			} else if f.MinISR.Of(t.Name, p) == 0 {
				assumed++
			}
		}
	}
	if assumed > 0 {
		inv.notify(fmt.Sprintf("for %s, kstate assumes that %s", model.Plural(assumed, "partition"), state.EnoughInSync(1, cmp.Or(s.Coverage().Unread().CheckFacts(state.TopicSettings|state.BrokerSettings), &state.MissingFacts{Reason: state.NotGiven}))))
	}
	if offline > 0 && f.UnderMinISR && !f.Unavailable {
		inv.notify(fmt.Sprintf("not listed: %s without a leader (add --unavailable-partitions)", model.Plural(offline, "partition")))
	}
}

// filterDoubt collects the partitions for which a --where filter can't be evaluated because some of
// their state is unknown.
type filterDoubt struct {
	partitions map[model.TopicPartition]bool
	why        string
}

func (d *filterDoubt) watch(matches func(query.Partition) bool, unknown func(query.Partition) string) func(query.Partition) bool {
	d.partitions = map[model.TopicPartition]bool{}
	return func(p query.Partition) bool {
		if why := unknown(p); why != "" {
			d.partitions[p.Name], d.why = true, why
		}
		return matches(p)
	}
}

func (d *filterDoubt) err() error {
	if len(d.partitions) == 0 {
		return nil
	}
	return source.Unknown(fmt.Errorf("--where: cannot tell for %s: %s", model.Plural(len(d.partitions), "partition"), d.why))
}

// checkTopicsExist returns an error if a topic that was given by name doesn't exist.
func checkTopicsExist(s *state.Cluster, names []string) error {
	there := map[string]bool{}
	for status := range s.Topics() {
		there[status.Name] = status.Exists
	}
	var missing []string
	for _, name := range names {
		if !there[name] {
			missing = append(missing, name)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	if s.Pasted() {
		return source.Unknown(fmt.Errorf("the paste does not show %s", strings.Join(missing, ", ")))
	}
	return source.Tag(source.ErrNotFound, fmt.Errorf("no such topic: %s", strings.Join(missing, ", ")))
}

func topicFilter(inv *invocation) (report.TopicFilter, error) {
	f := report.TopicFilter{ExcludeInternal: inv.has("exclude-internal"), Unavailable: inv.has("unavailable-partitions"),
		UnderReplicated: inv.has("under-replicated-partitions"), UnderMinISR: inv.has("under-min-isr-partitions"), AtMinISR: inv.has("at-min-isr-partitions"),
		WithOverrides: inv.has("topics-with-overrides")}
	if f.WithOverrides && (f.Unavailable || f.UnderReplicated || f.UnderMinISR || f.AtMinISR || inv.has("where")) {
		return f, inv.usageErrorf("--topics-with-overrides shows no partitions: leave out the flags that choose some")
	}
	if text := inv.text("where"); text != "" {
		var err error
		if f.Where, err = query.Partitions.Compile(text); err != nil {
			return f, inv.usageErrorf("--where: %v", err)
		}
	}
	var expression *regexp.Regexp
	if text := inv.text("topic"); text != "" {
		e, err := compileTopicPattern(strings.ReplaceAll(text, ",", "|"))
		if err != nil && lookaround.MatchString(text) {
			return f, inv.usageErrorf("--topic %s: unlike Java, kstate has no lookahead or lookbehind. To leave out Kafka's own topics, pass --exclude-internal", text)
		}
		if err != nil {
			return f, inv.usageErrorf("--topic %s: %v; for example, 'orders.*'", text, err)
		}
		expression = e
	}
	names := inv.args
	if expression != nil || len(names) > 0 {
		f.Match = func(topic string) bool {
			return slices.Contains(names, topic) || expression != nil && expression.MatchString(topic)
		}
	}
	return f, nil
}

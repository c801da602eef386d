package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
)

// This file has kstate topics list and kstate topics describe. topics_filter.go selects what they
// show, and topics_change.go has the subcommands that change topics.

func topicsListCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:     "list",
		Short:   "List topics, marking any that are being deleted or cannot be read",
		Example: `  kstate topics list --zookeeper zk1:2181/kafka --topic 'orders.*'`,
		RunE:    queryHandler(listTopics),
	}, znodeFlags, settingsFlags, topicFilterFlags, jsonFlags)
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
	if inv.has(jsonFlag) {
		err = report.WriteTopicListJSON(inv.console.out, list)
	} else {
		err = report.WriteTopicList(inv.console.out, list)
	}
	return loaded.finish(err)
}

func topicsDescribeCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "describe [TOPIC...]",
		ValidArgsFunction: completeTopics,
		Short:             "Show each partition's leader, replicas, in-sync replicas and state",
		Long:              `The output matches kafka-topics --describe, but also includes each partition's state. If a partition is not online, the output explains why. If you don't name a topic, all topics are described.`,
		Example: `  kstate topics describe orders --zookeeper zk1:2181/kafka
  kstate topics describe --unavailable-partitions --tree tree.json`,
		RunE: queryHandler(describeTopics),
	},
		znodeFlags, settingsFlags, topicFilterFlags, unavailableFlag, underReplicatedFlag, underMinISRFlag,
		atMinISRFlag, withOverridesFlag, whereFlag, jsonFlags)
}

func describeTopics(inv *invocation) error {
	if len(inv.args) > 0 { // no valid topic name has a comma
		inv.args = strings.Split(trimComma(strings.Join(inv.args, ",")), ",")
	}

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

	// Remember the partitions for which --where is undecided, to report them after the output.
	var where whereFilter
	if filter.Where != nil {
		where = newWhereFilter(filter.Where, inv.get(whereFlag))
		filter.Where = where.matchAndRecord
		filter.MinISR = cluster.MinISRs()
	}

	if inv.has(jsonFlag) {
		_, err = report.DescribeTopicsJSON(inv.console.out, cluster, filter)
	} else {
		_, err = report.DescribeTopics(inv.console.out, cluster, filter)
	}
	if err := loaded.finish(err); err != nil {
		return err
	}
	return where.undecidedError()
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
		inv.notify(fmt.Sprintf("for %s, kstate assumes that %s", text.Plural(unknownMinISR, "partition"), assumption))
	}
	if offline > 0 && filter.UnderMinISR && !filter.Unavailable {
		inv.notify(fmt.Sprintf("not listed: %s without a leader (add --unavailable-partitions)",
			text.Plural(offline, "partition")))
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

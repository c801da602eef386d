package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// topicHosts returns the sorted IDs of the brokers that have a replica of the topic.
func (c *knownCluster) topicHosts(topic string) []int32 {
	var ids []int32
	for _, p := range c.view.Topic(topic).Partitions() {
		ids = append(ids, p.Assignment.Replicas...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// pasted reports whether the cluster was reconstructed from the pasted output of a tool such as
// kafka-topics.sh --describe or kcat -L, which shows less than the znodes do.
func (c *knownCluster) pasted() bool { return c.znodes.Pasted() }

// findTopicsWithoutISRs returns the topics for which pasted tool output shows no leader and an
// empty ISR on every partition. It omits a topic if dead brokers could be the reason, because older
// Kafka releases leave dead brokers out of the ISRs they report.
func (c *knownCluster) findTopicsWithoutISRs() map[string]bool {
	if !c.pasted() {
		return nil
	}

	topics := map[string]bool{}
	for t := range c.view.Topics() {
		if t.PartitionCount() == 0 || c.view.IsQueued(t.Name) || hasAnyLeaderOrISR(t) {
			continue
		}

		// If the paste doesn't list the live brokers, a host may only seem to be down. Assume that a
		// single such host is dead, but not that several are.
		down := c.downOf(c.topicHosts(t.Name))
		deathsAreUnlikely := len(down) > 1 && c.view.Unlisted
		if len(down) == 0 || deathsAreUnlikely {
			topics[t.Name] = true
		}
	}
	return topics
}

func hasAnyLeaderOrISR(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.Leader() != model.NoLeader || len(p.ISR()) > 0 {
			return true
		}
	}
	return false
}

// mayBeMoving reports whether a partition that looks under-replicated in pasted tool output may
// really be undergoing a reassignment. It returns true if the ISR is at least as large as the
// topic's usual replication factor. It returns false if the output has topic IDs, because those
// tool versions show reassignments explicitly.
func (c *knownCluster) mayBeMoving(tp model.TopicPartition, p *model.Partition) bool {
	t := c.view.Topic(tp.Topic)
	if !c.pasted() || !p.IsUnderReplicated() || p.Reassigning || !t.ID.IsZero() {
		return false
	}
	return len(p.ISR()) >= c.usualReplicas()[t.Name]
}

// countUsualReplicas estimates each topic's normal replication factor, not counting replicas added
// by a reassignment. The estimate is the length of the shortest replica list, up to usualReplicationFactor.
func (c *knownCluster) countUsualReplicas() map[string]int {
	factors := map[string]int{}
	for t := range c.view.Topics() {
		factor := usualReplicationFactor
		for _, p := range t.Partitions() {
			factor = min(factor, len(p.Assignment.Replicas))
		}
		factors[t.Name] = factor
	}
	return factors
}

// similarNamesInPaste returns existing names to suggest when s isn't found in pasted tool output. Unlike
// knownCluster.similarNames, it suggests brokers even if they aren't known to be up.
func (c *knownCluster) similarNamesInPaste(s model.Subject) (names []string) {
	if s.Kind != model.BrokerSubject {
		return c.similarNames(s)
	}
	for _, b := range c.znodes.Brokers() {
		names = append(names, fmt.Sprint(b.ID))
	}
	return names
}

// deletionTask returns the entry for the topic's deletion in the controller's pending work.
func (c *knownCluster) deletionTask(topic string) state.Task {
	return c.znodes.Backlog().Task(state.TaskID{Kind: state.DeleteTopic, Topic: topic})
}

// MarkerHasChildren reports whether the topic's deletion request znode (its marker) has children.
// Kafka doesn't delete them, so it can't remove the request.
func (c *knownCluster) MarkerHasChildren(topic string) bool {
	return c.countChildren(model.DeleteTopicPath(topic)) > 0
}

// markerAccess describes the operations that the ACL on /admin/delete_topics denies to the brokers,
// or returns "" if it denies none. The boolean result reports whether the denial is certain. It is
// false if access depends on the brokers' identity, which is unknown.
func (c *knownCluster) markerAccess() (text string, certain bool) {
	access := c.znodes.MarkerAccess()

	var consequence string
	switch {
	case access.NoCreate && access.NoDelete:
		consequence = "they cannot request or finish a topic deletion"
	case access.NoCreate:
		consequence = "they cannot request a topic deletion"
	case access.NoDelete:
		consequence = "the controller cannot finish a topic deletion"
	default:
		return "", false
	}

	if access.Sure {
		return "the brokers have no permission to write to " + model.DeleteTopicsPath + ", so " + consequence, true
	}
	owners := model.Printable(strings.Join(access.Owners, ", "))
	text = "only " + owners + " may write to " + model.DeleteTopicsPath +
		"; unless the brokers authenticate as that identity, " + consequence
	return text, false
}

// markerEvidence returns evidence showing whether the topic has a deletion request.
func (c *knownCluster) markerEvidence(topic string) model.Evidence {
	ifMissing := "no deletion is pending"
	if c.view.IsQueued(topic) {
		ifMissing = "the request is gone, but the controller will still delete the topic"
	} else if !c.deleteEnabled() {
		ifMissing = "if there was a request, the controller has removed it"
	}
	return c.citeZnode(model.DeleteTopicPath(topic), "the deletion request", ifMissing)
}

// An internalTopic describes how clients depend on one of Kafka's internal topics. Each client's ID
// hashes to a partition, whose leader is that client's coordinator.
type internalTopic struct {
	factor   string // the name of the broker config that sets the topic's replication factor
	optional bool   // many clusters never need the topic

	// Phrases for findings.
	client  string // the kind of client, in the singular
	stalled string // what happens to clients that have no coordinator
	deleted string // what happens if the topic is deleted
	damaged string // what happens if the topic loses records
}

var internalTopics = map[string]internalTopic{
	model.GroupMetadataTopic: {
		factor:  config.OffsetsFactor,
		client:  "consumer group",
		stalled: "cannot make progress on any topic",
		deleted: "every consumer group will lose its committed offsets",
		damaged: "consumer groups will lose committed offsets",
	},
	model.TransactionStateTopic: {
		factor:   config.TransactionsFactor,
		optional: true,
		client:   "transactional producer",
		stalled:  "cannot begin or end transactions, which also blocks read_committed consumers",
		deleted:  "open transactions will never end, blocking read_committed consumers",
		damaged:  "transactions may hang",
	},
}

// defaultInternalFactor is Kafka's default replication factor for both internal topics.
const defaultInternalFactor = 3

// share describes the proportion of clients that a number of t's partitions serve, such as "about
// 20% of the consumer groups".
func (it internalTopic) share(partitions int, t *model.Topic) string {
	if partitions == t.PartitionCount() {
		return "all " + it.client + "s"
	}
	percent := max(100*partitions/t.PartitionCount(), 1)
	return fmt.Sprintf("about %d%% of the %ss", percent, it.client)
}

// withoutCoordinator returns the partitions of an internal topic that can't accept writes because
// they have no leader or too few in-sync replicas. Other obstacles have findings of their own.
func (c *knownCluster) withoutCoordinator(topic string) (partitions []int32) {
	if !model.IsInternalTopic(topic) || c.view.IsQueued(topic) {
		return nil
	}

	for n, p := range c.view.Topic(topic).Partitions() {
		obstacle := c.writeObstacle(model.TP(topic, n), p)
		if obstacle == state.Leaderless || obstacle == state.TooFewInSync {
			partitions = append(partitions, n)
		}
	}
	return partitions
}

// internalFactor returns the replication factor that the brokers use to create an internal topic,
// and reports whether it is known.
func (c *knownCluster) internalFactor(topic string) (factor int, known bool) {
	setting, isSet := c.brokerConfigs().Lookup(internalTopics[topic].factor)
	if !isSet {
		// The default is certain only if kstate has seen the brokers' whole config.
		return defaultInternalFactor, c.brokerConfigs().Complete()
	}

	factor, err := strconv.Atoi(strings.TrimSpace(setting.Text))
	return factor, err == nil
}

// skewExtremes returns the two brokers most affected by uneven preferred leadership. The first
// would lose the most preferred leaderships if the replicas were reordered, and the second would
// gain the most. If reordering wouldn't help, it returns the brokers that currently have the most
// and the fewest.
func (c *knownCluster) skewExtremes() (most, fewest model.BrokerLeaders) {
	skew := c.skew()
	byExcess := func(a, b model.BrokerLeaders) int {
		if skew.Reordering {
			return cmp.Compare(a.Before-a.After, b.Before-b.After)
		}
		return cmp.Compare(a.Before, b.Before)
	}
	return slices.MaxFunc(skew.Brokers, byExcess), slices.MinFunc(skew.Brokers, byExcess)
}

// skewText describes the two brokers from skewExtremes.
func (c *knownCluster) skewText() string {
	most, fewest := c.skewExtremes()
	return fmt.Sprintf("broker %d is preferred for %s and broker %d for %d",
		most.Broker, model.Plural(most.Before, "partition"), fewest.Broker, fewest.Before)
}

// TopicsWithoutID returns the sorted names of the readable topics that have no topic ID. It also
// reports whether any topic does have one.
func (c *knownCluster) TopicsWithoutID() (names []string, othersHaveID bool) {
	for t := range c.view.Topics() {
		if t.Unreadable != "" {
			continue
		}
		if t.ID.IsZero() {
			names = append(names, t.Name)
		} else {
			othersHaveID = true
		}
	}
	return names, othersHaveID
}

// describeUnreadable describes what is wrong with the znode at path. It returns the decoding error, without the path,
// if there is one. Otherwise it returns the given reason, which callers take from the model.View.
func (c *knownCluster) describeUnreadable(path, reason string) string {
	if znodeErr, ok := c.znodes.ZnodeError(path); ok && !znodeErr.Refused {
		return znodeErr.Short()
	}
	return model.Printable(reason)
}

// A dirFailure is a log directory failure notification that the controller hasn't read yet.
type dirFailure struct {
	path   string // of the notification's znode
	broker int32
}

// dirFailures returns the pending notifications that can be decoded.
func (c *knownCluster) dirFailures() (failures []dirFailure) {
	for _, z := range c.znodesOf(model.LogDirEventZnode) {
		if id, ok, err := model.DecodeLogDirEvent(z.Path, z.Data); err == nil && ok {
			failures = append(failures, dirFailure{path: z.Path, broker: id})
		}
	}
	return failures
}

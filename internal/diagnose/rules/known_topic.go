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

func (c *knownCluster) hosts(name string) []int32 {
	var out []int32
	for _, p := range c.view.Topic(name).Partitions() {
		out = append(out, p.Assignment.Replicas...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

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
		bare := t.PartitionCount() > 0 && !c.view.IsQueued(t.Name)
		for _, p := range t.Partitions() {
			bare = bare && p.Leader() == model.NoLeader && len(p.ISR()) == 0
		}
		if !bare {
			continue
		}
		if absent := c.downOf(c.hosts(t.Name)); len(absent) == 0 || len(absent) > 1 && c.view.Unlisted {
			topics[t.Name] = true
		}
	}
	return topics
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
// by a reassignment.
func (c *knownCluster) countUsualReplicas() map[string]int {
	usual := map[string]int{}
	for t := range c.view.Topics() {
		usual[t.Name] = usualFactor
		for _, p := range t.Partitions() {
			usual[t.Name] = min(usual[t.Name], len(p.Assignment.Replicas))
		}
	}
	return usual
}

// nearInPaste returns existing names to suggest when s isn't found in pasted tool output. Unlike
// knownCluster.near, it suggests brokers even if they aren't known to be up.
func (c *knownCluster) nearInPaste(s model.Subject) (names []string) {
	if s.Kind != model.BrokerSubject {
		return c.near(s)
	}
	for _, b := range c.znodes.Brokers() {
		names = append(names, fmt.Sprint(b.ID))
	}
	return names
}

func (c *knownCluster) deletionTask(topic string) state.Task {
	return c.znodes.Backlog().Task(state.TaskID{Kind: state.DeleteTopic, Topic: topic})
}

// MarkerHasChildren reports whether the topic's deletion request znode has children. Kafka doesn't
// delete them, so it can't remove the request.
func (c *knownCluster) MarkerHasChildren(topic string) bool {
	return c.children(model.DeleteTopicPath(topic)) > 0
}

// markerAccess describes the operations that the ACL on /admin/delete_topics denies to the brokers,
// or returns "" if it denies none. The boolean result reports whether the denial is certain. It is
// false if access depends on the brokers' identity, which is unknown.
func (c *knownCluster) markerAccess() (text string, sure bool) {
	m := c.znodes.MarkerAccess()
	switch {
	case m.NoCreate && m.NoDelete:
		text = "they cannot request or finish a topic deletion"
	case m.NoCreate:
		text = "they cannot request a topic deletion"
	case m.NoDelete:
		text = "the controller cannot finish a topic deletion"
	default:
		return "", false
	}
	if m.Sure {
		return "the brokers have no permission to write to " + model.DeleteTopicsPath + ", so " + text, true
	}
	return "only " + model.Printable(strings.Join(m.Owners, ", ")) + " may write to " + model.DeleteTopicsPath + "; unless the brokers authenticate as that identity, " + text, false
}

// An internalTopic describes how clients depend on one of Kafka's internal topics. Each client's ID
// hashes to a partition, whose leader is that client's coordinator.
type internalTopic struct {
	client   string // in the singular
	factor   string // the setting for its number of replicas
	stalled  string // what clients do without a coordinator
	deleted  string // what follows from its deletion
	damaged  string // what follows if it loses records
	optional bool   // many clusters never need it
}

var internalTopics = map[string]internalTopic{
	model.GroupMetadataTopic: {
		client: "consumer group", factor: config.OffsetsFactor,
		stalled: "cannot make progress on any topic",
		deleted: "every consumer group will lose its committed offsets",
		damaged: "consumer groups will lose committed offsets",
	},
	model.TransactionStateTopic: {
		client: "transactional producer", factor: config.TransactionsFactor, optional: true,
		stalled: "cannot begin or end transactions, which also blocks read_committed consumers",
		deleted: "open transactions will never end, blocking read_committed consumers",
		damaged: "transactions may hang",
	},
}

// defaultInternalFactor is Kafka's default for both topics.
const defaultInternalFactor = 3

// share describes the proportion of clients that n partitions of t serve, such as "about 20% of the
// consumer groups".
func (own internalTopic) share(n int, t *model.Topic) string {
	if n == t.PartitionCount() {
		return "all " + own.client + "s"
	}
	return fmt.Sprintf("about %d%% of the %ss", max(100*n/t.PartitionCount(), 1), own.client)
}

// withoutCoordinator returns the partitions of an internal topic that can't accept writes because
// they have no leader or too few in-sync replicas.
func (c *knownCluster) withoutCoordinator(topic string) (list []int32) {
	if !model.IsInternalTopic(topic) || c.view.IsQueued(topic) {
		return nil
	}
	for n, p := range c.view.Topic(topic).Partitions() {
		if o := c.obstacle(model.TP(topic, n), p); o == state.Leaderless || o == state.TooFewInSync { // the others have findings of their own
			list = append(list, n)
		}
	}
	return list
}

// internalFactor returns the replication factor that the brokers use to create an internal topic,
// and reports whether it is known.
func (c *knownCluster) internalFactor(topic string) (n int, known bool) {
	v, given := c.given().Lookup(internalTopics[topic].factor)
	if !given {
		return defaultInternalFactor, c.given().Complete()
	}
	n, err := strconv.Atoi(strings.TrimSpace(v.Text))
	return n, err == nil
}

// skewExtremes returns the two brokers most affected by uneven preferred leadership. The first
// would lose the most preferred leaderships if the replicas were reordered, and the second would
// gain the most. If reordering wouldn't help, it returns the brokers that currently have the most
// and the fewest.
func (c *knownCluster) skewExtremes() (most, fewest model.BrokerLeaders) {
	byExcess := func(a, b model.BrokerLeaders) int {
		if c.skew().Reordering {
			return cmp.Compare(a.Before-a.After, b.Before-b.After)
		}
		return cmp.Compare(a.Before, b.Before)
	}
	return slices.MaxFunc(c.skew().Brokers, byExcess), slices.MinFunc(c.skew().Brokers, byExcess)
}

func (c *knownCluster) skewText() string {
	most, fewest := c.skewExtremes()
	return fmt.Sprintf("broker %d is preferred for %s "+
		"and broker %d for %d", most.Broker, model.Plural(most.Before, "partition"), fewest.Broker, fewest.Before)
}

// TopicsWithoutID returns the sorted names of the readable topics that have no topic ID. It also
// reports whether any topic does have one.
func (c *knownCluster) TopicsWithoutID() (names []string, others bool) {
	for t := range c.view.Topics() {
		switch {
		case t.Unreadable != "":
		case t.ID.IsZero():
			names = append(names, t.Name)
		default:
			others = true
		}
	}
	return names, others
}

// markerEvidence returns evidence showing whether the named topic has a deletion request.
func (c *knownCluster) markerEvidence(name string) model.Evidence {
	missing := "no deletion is pending"
	if c.view.IsQueued(name) {
		missing = "the request is gone, but the controller will still delete the topic"
	} else if !c.deleteEnabled() {
		missing = "if there was a request, the controller has removed it"
	}
	return c.at(model.DeleteTopicPath(name), "the deletion request", missing)
}

// unreadable describes what is wrong with the znode at path. It returns the decoding error, without the path,
// if there is one. Otherwise it returns the given reason, which callers take from the model.View.
func (c *knownCluster) unreadable(path, why string) string {
	if bad, ok := c.znodes.ZnodeError(path); ok && !bad.Refused {
		return bad.Short()
	}
	return model.Printable(why)
}

// A dirFailure is a log directory failure notification that the controller hasn't read yet.
type dirFailure struct {
	path   string
	broker int32
}

func (c *knownCluster) dirFailures() []dirFailure {
	var out []dirFailure
	for _, z := range c.znodesOf(model.LogDirEventZnode) {
		if id, ok, err := model.DecodeLogDirEvent(z.Path, z.Data); err == nil && ok {
			out = append(out, dirFailure{z.Path, id})
		}
	}
	return out
}

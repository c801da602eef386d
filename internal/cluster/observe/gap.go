package observe

// This file handles the gap that a lost connection leaves. After a reconnect, the changes that
// ZooKeeper reports are held back until everything has been read again. Applying only some of them
// would show a state that the cluster was never in.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// beginGap reports that the ZooKeeper connection was lost and records this in the history. The
// error gives the cause and may be nil.
func (o *Observer) beginGap(now int64, why error) {
	o.conn.noteLost(&o.out, now, why)

	// Date the note at the start of the outage, unless that would put the history out of order.
	at := max(o.conn.outage.since, o.recorder.lastAt)
	o.record(history.Record{At: at, Input: &model.Remarked{Text: "the connection to ZooKeeper was lost"}})
}

// endGap applies all the changes that were missed while disconnected. They appear in the log as a
// single event with one timestamp.
func (o *Observer) endGap(now int64) {
	gap := o.conn.outage
	message := fmt.Sprintf("connected again; between %s and %s, %s",
		timeOfDay(gap.since), timeOfDay(now), o.describeMissed(gap.missed))
	o.remark(&model.Remarked{Text: text.Printable(message)})

	// The events for these changes say that they happened at some point since the gap began.
	o.out.gapSince = gap.since
	for i := range gap.missed {
		o.applyZnode(&gap.missed[i], now)
	}
}

func timeOfDay(unixMillis int64) string { return time.UnixMilli(unixMillis).Format(time.TimeOnly) }

// describeMissed summarizes the changes that were missed while disconnected, as in "broker 2 went
// down, the state of 40 partitions changed". It must be called before they are applied.
func (o *Observer) describeMissed(changes []zkwatch.Change) string {
	// A znode can appear more than once if the connection was lost again. Only its last change counts.
	newest := map[string]*zkwatch.Change{}
	for i := range changes {
		newest[changes[i].Path] = &changes[i]
	}

	var summary gapSummary
	for i := range changes {
		if c := &changes[i]; newest[c.Path] == c {
			summary.add(c, o.tree.Znode(c.Path))
		}
	}
	return summary.String()
}

// maxNamedTopics limits the number of topics that a gapSummary mentions by name.
const maxNamedTopics = 5

// A gapSummary sorts missed changes by how much the operator needs to hear about them.
type gapSummary struct {
	brokerClauses     []string // about brokers and the controller
	topicClauses      []string
	changedPartitions int
	otherZnodes       int // mentioned only if nothing else has changed
}

// add includes the change c, given the znode as it was before the gap.
func (s *gapSummary) add(c *zkwatch.Change, was model.Znode) {
	ref := znode.ParsePath(c.Path)
	created := !c.Deleted && c.Stat.Czxid != was.Stat.Czxid
	recreated := created && !was.Missing

	switch {
	case ref.Kind == znode.BrokerKind && c.Deleted:
		s.brokerClauses = append(s.brokerClauses, fmt.Sprintf("broker %d went down", ref.Broker))
	case ref.Kind == znode.BrokerKind && was.Missing:
		s.brokerClauses = append(s.brokerClauses, fmt.Sprintf("broker %d came up", ref.Broker))
	case ref.Kind == znode.BrokerKind && recreated:
		s.brokerClauses = append(s.brokerClauses, fmt.Sprintf("broker %d registered again", ref.Broker))

	case ref.Kind == znode.ControllerEpochKind && (c.Deleted || recreated):
		// Kafka doesn't delete this znode, so this is the most important news and comes first.
		clause := c.Path + " was removed (ZooKeeper may have lost its data)"
		s.brokerClauses = slices.Insert(s.brokerClauses, 0, clause)
	case ref.Kind == znode.ControllerEpochKind:
		s.brokerClauses = append(s.brokerClauses, "a controller was elected")

	case ref.Kind == znode.TopicKind && c.Deleted:
		s.topicClauses = append(s.topicClauses, "topic "+ref.Topic+" was deleted")
	case ref.Kind == znode.TopicKind && created:
		s.topicClauses = append(s.topicClauses, "topic "+ref.Topic+" was created")

	case ref.Kind == znode.PartitionStateKind && !c.Deleted && !created:
		s.changedPartitions++
	default:
		s.otherZnodes++
	}
}

func (s *gapSummary) String() string {
	clauses := slices.Clone(s.brokerClauses)
	if len(s.topicClauses) > 0 {
		clauses = append(clauses, text.FirstOf(s.topicClauses, maxNamedTopics, ", "))
	}
	if s.changedPartitions > 0 {
		clauses = append(clauses, "the state of "+text.Plural(s.changedPartitions, "partition")+" changed")
	}

	switch {
	case len(clauses) > 0:
		return strings.Join(clauses, ", ")
	case s.otherZnodes > 0:
		return text.Plural(s.otherZnodes, "znode") + " changed"
	}
	return "no lasting change was made"
}

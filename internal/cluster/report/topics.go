package report

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/query"
	"kstate/internal/util/term"
	"kstate/model"
)

// A TopicFilter selects the topics to list or describe and the partitions to include in a description.
type TopicFilter struct {
	Match           func(topic string) bool // nil for all
	ExcludeInternal bool
	Unavailable     bool // only partitions that are not OnlinePartition
	UnderReplicated bool // only partitions with fewer in-sync replicas than replicas
	UnderMinISR     bool // only partitions that are online, with fewer in-sync replicas than they need
	AtMinISR        bool // the same, with just as many
	WithOverrides   bool // only topics with settings of their own, and none of their partitions
	// Where selects among the remaining partitions; nil for all.
	Where  func(query.Partition) bool
	MinISR *model.MinISR // for Where, UnderMinISR and AtMinISR; where it is not known, the last two take 1
}

func (f TopicFilter) topic(name string) bool {
	return (f.Match == nil || f.Match(name)) && !(f.ExcludeInternal && model.IsInternalTopic(name))
}

func (f TopicFilter) narrows() bool { return f.byHealth() || f.Where != nil }

func (f TopicFilter) byHealth() bool {
	return f.Unavailable || f.UnderReplicated || f.UnderMinISR || f.AtMinISR
}

// partition reports whether p passes the filter. p must satisfy f.Where. If f has several health
// conditions, matching any one of them is enough, as in kafka-topics.sh.
func (f TopicFilter) partition(topic state.TopicStatus, n int32, p *model.Partition) bool {
	if f.Where != nil && !f.Where(query.Partition{Partition: p, Name: model.TP(topic.Name, n), Deleting: topic.Deleting, MinISR: f.MinISR}) {
		return false
	}
	if !f.byHealth() {
		return !f.WithOverrides
	}
	if (f.UnderMinISR || f.AtMinISR) && p.IsOnline() && !topic.Deleting {
		if spare := len(p.ISR()) - max(f.MinISR.Of(topic.Name, p), 1); f.UnderMinISR && spare < 0 || f.AtMinISR && spare == 0 {
			return true
		}
	}
	return f.Unavailable && p.State != model.OnlinePartition && !p.IsUnknown() || f.UnderReplicated && underReplicated(p)
}

// underReplicated reports whether p is under-replicated. Like kafka-topics.sh, it also considers
// offline partitions.
func underReplicated(p *model.Partition) bool {
	return p.Leadership == nil || len(p.Leadership.ISR) < len(p.SyncReplicas()) || p.IsUnderReplicated()
}

// A TopicSummary describes a topic in the output of `kstate topics list`.
type TopicSummary struct {
	Topic             string `json:"topic"`
	TopicID           string `json:"topic_id,omitempty"`
	Readable          bool   `json:"readable"`
	Partitions        *int   `json:"partitions"`         // null if the topic's znode can't be read, or a paste has only some
	ReplicationFactor *int   `json:"replication_factor"` // of its first partition; null if there is none
	Internal          bool   `json:"internal"`
	Deleting          bool   `json:"deleting"`
}

// TopicList returns the topics that have a znode and match f, sorted by name.
func TopicList(s *state.Cluster, f TopicFilter) []TopicSummary {
	list := []TopicSummary{}
	for status := range s.Topics() {
		if status.Exists && f.topic(status.Name) {
			list = append(list, topicSummary(s, status))
		}
	}
	return list
}

func topicSummary(s *state.Cluster, status state.TopicStatus) TopicSummary {
	t := s.View().Topic(status.Name)
	sum := TopicSummary{Topic: t.Name, Readable: status.Why == "", Internal: model.IsInternalTopic(t.Name), Deleting: status.Deleting}
	if !t.ID.IsZero() {
		sum.TopicID = t.ID.String()
	}
	if sum.Readable && hasAllPartitions(s) {
		n := t.PartitionCount()
		sum.Partitions = &n
	}
	for _, p := range t.Partitions() {
		n := len(p.Assignment.Replicas)
		sum.ReplicationFactor = &n
		break
	}
	return sum
}

func hasAllPartitions(s *state.Cluster) bool { return !s.Pasted() || s.Config().Paste.Partitions }

// configsOf returns a topic's config overrides, or nil if the cluster was read from pasted output
// that omits them.
func configsOf(s *state.Cluster, topic string) map[string]string {
	if _, shown := s.Znode(model.TopicConfigPath(topic)); s.Pasted() && !shown {
		return nil
	}
	return s.Configs(topic)
}

// WriteTopicListJSON writes list to w in the form {"topics": [...]}.
func WriteTopicListJSON(w io.Writer, list []TopicSummary) error {
	o := &jsonStream{w: bufio.NewWriter(w)}
	o.raw(`{"topics": [`)
	for i := range list {
		if i > 0 {
			o.raw(",")
		}
		o.raw("\n  ")
		o.rawBytes(encodeJSON(list[i]))
	}
	o.raw("]}\n")
	return o.flush()
}

// WriteTopicList writes one topic name per line, flagging topics that are marked for deletion or unreadable.
func WriteTopicList(w io.Writer, list []TopicSummary) error {
	out := bufio.NewWriter(w)
	for _, t := range list {
		fmt.Fprint(out, model.Printable(t.Topic))
		if t.Deleting {
			fmt.Fprint(out, " - marked for deletion")
		}
		if !t.Readable {
			fmt.Fprint(out, " - unreadable")
		}
		fmt.Fprintln(out)
	}
	return out.Flush()
}

// chosen calls yield for each topic that has a znode and matches the filter. If the filter selects
// partitions, topics with no matching partition are skipped.
func (f TopicFilter) chosen(s *state.Cluster, yield func(state.TopicStatus, *model.Topic) bool) {
	for status := range s.Topics() {
		if !status.Exists || !f.topic(status.Name) || f.WithOverrides && len(s.Configs(status.Name)) == 0 {
			continue
		}
		t := s.View().Topic(status.Name)
		if f.narrows() && !f.anyPartition(status, t) {
			continue
		}
		if !yield(status, t) {
			return
		}
	}
}

func (f TopicFilter) anyPartition(status state.TopicStatus, t *model.Topic) bool {
	for n, p := range t.Partitions() {
		if f.partition(status, n, p) {
			return true
		}
	}
	return false
}

// DescribeTopicsJSON writes the topics that match f in the form {"topics": [...]} and returns how
// many it wrote. Each entry has the topic's summary, its config, any deletion blockers and its
// partitions, which use the same format as State.
func DescribeTopicsJSON(w io.Writer, s *state.Cluster, f TopicFilter) (int, error) {
	o := &jsonStream{w: bufio.NewWriterSize(w, 1<<16)}
	o.raw(`{"topics": [`)
	written, least := 0, s.MinISR()
	f.chosen(s, func(status state.TopicStatus, t *model.Topic) bool {
		if written++; written > 1 {
			o.raw(",")
		}
		o.topicHead(s, status)
		o.raw(", ")
		o.field("health", s.TopicHealth(t, least))
		topic := encodeJSON(t.Name)
		o.arrayField("partitions", func(next func()) {
			for n, p := range t.Partitions() {
				if f.partition(status, n, p) {
					next()
					o.partition(topic, n, p, s.Why(model.TP(t.Name, n)), s.Pasted())
				}
			}
		})
		o.raw("}")
		return o.err == nil
	})
	o.raw("]}\n")
	return written, o.flush()
}

func (o *jsonStream) topicHead(s *state.Cluster, status state.TopicStatus) {
	sum := topicSummary(s, status)
	o.raw("\n {")
	o.field("topic", sum.Topic)
	if sum.TopicID != "" {
		o.raw(", ")
		o.field("topic_id", sum.TopicID)
	}
	for _, f := range []struct {
		name string
		v    any
	}{{"readable", sum.Readable}, {"partition_count", sum.Partitions}, {"replication_factor", sum.ReplicationFactor},
		{"internal", sum.Internal}, {"configs", configsOf(s, status.Name)}, {"deleting", sum.Deleting}} {
		o.raw(", ")
		o.field(f.name, f.v)
	}
	if status.Why != "" {
		o.raw(", ")
		o.field("error", status.Why)
	}
	if status.Deleting {
		td := topicDeletion(s, status.Name)
		o.raw(", ")
		o.field("ineligible_reasons", td.IneligibleReasons)
		o.raw(", ")
		o.field("blocked_by", td.BlockedBy)
	}
}

// DescribeTopics writes the topics that match f in the tab-separated format of kafka-topics
// --describe and returns how many it wrote. It adds each partition's state and, if the partition is
// not online, the reason.
func DescribeTopics(w io.Writer, s *state.Cluster, f TopicFilter) (int, error) {
	out := term.NewPrinter(w)
	written, least := 0, s.MinISR()
	f.chosen(s, func(status state.TopicStatus, t *model.Topic) bool {
		written++
		if !f.narrows() {
			out.Fields(append(describeHead(s, status), healthFields(s.TopicHealth(t, least))...)...)
		}
		for n, p := range t.Partitions() {
			if f.partition(status, n, p) {
				out.Fields(describePartition(s, t.Name, n, p)...)
			}
		}
		return true
	})
	return written, out.Flush()
}

func describeHead(s *state.Cluster, status state.TopicStatus) []term.Span {
	sum := topicSummary(s, status)
	fields := term.Heading.Each("Topic: " + sum.Topic)
	if sum.TopicID != "" {
		fields = append(fields, term.Faint.Of("TopicId: "+sum.TopicID))
	}
	if !sum.Readable {
		return append(fields, term.Bad.Of("Unreadable: "+status.Why))
	}
	factor := 0
	if sum.ReplicationFactor != nil {
		factor = *sum.ReplicationFactor
	}
	if sum.Partitions != nil {
		fields = append(fields, term.Plain.Sprintf("PartitionCount: %d", *sum.Partitions), term.Plain.Sprintf("ReplicationFactor: %d", factor))
	}
	if configs := configsOf(s, sum.Topic); configs != nil {
		fields = append(fields, term.Plain.Of("Configs: "+joinConfigs(configs)))
	}
	if status.Deleting {
		fields = append(fields, term.Warn.Of("MarkedForDeletion: true"))
		if td := topicDeletion(s, sum.Topic); td.State == DeletionWaiting {
			fields = append(fields, term.Warn.Of("BlockedBy: "+strings.Join(td.BlockedBy, ",")))
		}
	}
	return fields
}

// healthFields returns an output field for each nonzero count in h.
func healthFields(h model.Health) (fields []term.Span) {
	for _, c := range []namedCount{{"Offline", h.Offline, term.Bad}, {"UnderReplicated", h.UnderReplicated, term.Warn},
		{"UnderMinIsr", h.UnderMinISR, term.Bad}, {"NotPreferred", h.NotPreferred, term.Plain}} {
		if c.count > 0 {
			fields = append(fields, c.style.Sprintf("%s: %d", c.name, c.count))
		}
	}
	return fields
}

func joinConfigs(configs map[string]string) string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(configs)) {
		parts = append(parts, k+"="+configs[k])
	}
	return strings.Join(parts, ",")
}

// describePartition returns the fields of a partition's line in a topic description. The first
// field is empty to indent the line.
func describePartition(s *state.Cluster, topic string, n int32, p *model.Partition) []term.Span {
	leader, isr := term.Plain.Of("Leader: "+model.LeaderName(p.Leader())), term.Plain.Of("Isr: "+model.JoinIDs(p.ISR()))
	condition := term.Good.Of("State: " + state.PartitionStateName(p))
	switch {
	case p.IsUnknown():
		condition.Style = term.Warn
	case p.IsUnseen():
		leader.Text, isr.Text, condition.Style = "Leader: "+model.UnknownCell, "Isr: "+model.UnknownCell, term.Warn
	case p.IsOffline():
		leader.Style, condition.Style = term.Bad, term.Removed
	case p.IsUnderReplicated():
		isr.Style = term.Warn
	}
	fields := []term.Span{{}, term.Faint.Of("Topic: " + topic), term.Plain.Sprintf("Partition: %d", n), leader, term.Plain.Of("Replicas: " + model.JoinIDs(p.Assignment.Replicas)), isr}
	if p.Assignment.IsBeingReassigned() {
		fields = append(fields, term.Plain.Each("Adding Replicas: "+model.JoinIDs(p.Assignment.Adding), "Removing Replicas: "+model.JoinIDs(p.Assignment.Removing))...)
	}
	if observers := slices.DeleteFunc(slices.Clone(p.Assignment.Replicas), func(id int32) bool { return !p.IsObserver(id) }); len(observers) > 0 {
		fields = append(fields, term.Plain.Of("Observers: "+model.JoinIDs(observers)))
	}
	if why := s.Why(model.TP(topic, n)); len(why) > 0 {
		condition.Text += " (" + whyText(why) + ")"
	}
	return append(fields, condition)
}

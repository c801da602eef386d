package report

import (
	"io"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// DescribeTopicsJSON writes the topics that match f in the form {"topics": [...]} and returns how
// many it wrote. Each entry has the topic's summary, its config, any deletion blockers and its
// partitions, which use the same format as State.
func DescribeTopicsJSON(w io.Writer, s *state.Cluster, f TopicFilter) (int, error) {
	o := newJSONStream(w)
	minISR := s.MinISR()
	written := 0

	o.raw(`{"topics": [`)
	for status, t := range f.topicsToDescribe(s) {
		if written > 0 {
			o.raw(",")
		}
		written++

		o.raw("\n {")
		writeTopicFields(o, s, status)
		o.nextField("health", s.TopicHealth(t, minISR))
		encodedTopic := encodeJSON(t.Name)
		o.arrayField("partitions", func(next func()) {
			for n, p := range t.Partitions() {
				if f.matchesPartition(status, n, p) {
					next()
					writePartition(o, s, encodedTopic, model.TP(t.Name, n), p)
				}
			}
		})
		o.raw("}")

		if o.err != nil {
			break
		}
	}
	o.raw("]}\n")
	return written, o.flush()
}

// writeTopicFields writes the JSON fields that describe a topic as a whole.
func writeTopicFields(o *jsonStream, s *state.Cluster, status state.TopicStatus) {
	summary := summarizeTopic(s, status)
	o.field("topic", summary.Topic)
	if summary.TopicID != "" {
		o.nextField("topic_id", summary.TopicID)
	}
	o.nextField("readable", summary.Readable)
	o.nextField("partition_count", summary.Partitions)
	o.nextField("replication_factor", summary.ReplicationFactor)
	o.nextField("internal", summary.Internal)
	o.nextField("configs", configsOf(s, status.Name))
	o.nextField("deleting", summary.Deleting)

	if status.Why != "" {
		o.nextField("error", status.Why)
	}
	if status.Deleting {
		deletion := describeTopicDeletion(s, status.Name)
		o.nextField("ineligible_reasons", deletion.IneligibleReasons)
		o.nextField("blocked_by", deletion.BlockedBy)
	}
}

// configsOf returns a topic's config overrides, or nil if the cluster was read from pasted output
// that omits them.
func configsOf(s *state.Cluster, topic string) map[string]string {
	if _, shown := s.Znode(znode.TopicConfigPath(topic)); s.Pasted() && !shown {
		return nil
	}
	return s.Configs(topic)
}

// DescribeTopics writes the topics that match f in the tab-separated format of kafka-topics
// --describe and returns how many it wrote. It adds each partition's state and, if the partition is
// not online, the reason.
func DescribeTopics(w io.Writer, s *state.Cluster, f TopicFilter) (int, error) {
	out := term.NewPrinter(w)
	minISR := s.MinISR()
	written := 0

	for status, t := range f.topicsToDescribe(s) {
		written++
		if !f.selectsPartitions() {
			heading := append(topicFields(s, status), healthFields(s.TopicHealth(t, minISR))...)
			out.Fields(heading...)
		}
		for n, p := range t.Partitions() {
			if f.matchesPartition(status, n, p) {
				out.Fields(partitionFields(s, model.TP(t.Name, n), p)...)
			}
		}
	}
	return written, out.Flush()
}

// topicFields returns the fields of the first line in a topic's description.
func topicFields(s *state.Cluster, status state.TopicStatus) []term.Span {
	summary := summarizeTopic(s, status)
	fields := term.Heading.Each("Topic: " + summary.Topic)
	if summary.TopicID != "" {
		fields = append(fields, term.Faint.Of("TopicId: "+summary.TopicID))
	}
	if !summary.Readable {
		return append(fields, term.Bad.Of("Unreadable: "+status.Why))
	}

	if summary.Partitions != nil {
		replicationFactor := 0
		if summary.ReplicationFactor != nil {
			replicationFactor = *summary.ReplicationFactor
		}
		fields = append(fields,
			term.Plain.Sprintf("PartitionCount: %d", *summary.Partitions),
			term.Plain.Sprintf("ReplicationFactor: %d", replicationFactor))
	}
	if configs := configsOf(s, summary.Topic); configs != nil {
		fields = append(fields, term.Plain.Of("Configs: "+joinConfigs(configs)))
	}

	if status.Deleting {
		fields = append(fields, term.Warn.Of("MarkedForDeletion: true"))
		if deletion := describeTopicDeletion(s, summary.Topic); deletion.State == DeletionWaiting {
			fields = append(fields, term.Warn.Of("BlockedBy: "+strings.Join(deletion.BlockedBy, ",")))
		}
	}
	return fields
}

// healthFields returns an output field for each nonzero count in h.
func healthFields(h model.Health) []term.Span {
	counts := []namedCount{
		{"Offline", h.Offline, term.Bad},
		{"UnderReplicated", h.UnderReplicated, term.Warn},
		{"UnderMinIsr", h.UnderMinISR, term.Bad},
		{"NotPreferred", h.NotPreferred, term.Plain},
	}

	var fields []term.Span
	for _, c := range counts {
		if c.count > 0 {
			fields = append(fields, c.style.Sprintf("%s: %d", c.name, c.count))
		}
	}
	return fields
}

// joinConfigs formats configs as "a=1,b=2", sorted by key.
func joinConfigs(configs map[string]string) string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(configs)) {
		pairs = append(pairs, key+"="+configs[key])
	}
	return strings.Join(pairs, ",")
}

// partitionFields returns the fields of a partition's line in a topic's description.
func partitionFields(s *state.Cluster, tp model.TopicPartition, p *model.Partition) []term.Span {
	leader := term.Plain.Of("Leader: " + model.LeaderName(p.Leader()))
	isr := term.Plain.Of("Isr: " + model.JoinIDs(p.ISR()))
	status := term.Good.Of("State: " + state.PartitionStateName(p))
	if why := whyText(s, tp); why != "" {
		status.Text += " (" + why + ")"
	}

	// Highlight the fields that show what is wrong.
	switch {
	case p.IsUnknown():
		status.Style = term.Warn
	case p.ReadFailed():
		leader.Text = "Leader: " + finding.UnknownCell
		isr.Text = "Isr: " + finding.UnknownCell
		status.Style = term.Warn
	case p.IsOffline():
		leader.Style = term.Bad
		status.Style = term.Removed
	case p.IsUnderReplicated():
		isr.Style = term.Warn
	}

	assignment := p.Assignment
	fields := []term.Span{
		{}, // an empty field indents the line
		term.Faint.Of("Topic: " + tp.Topic),
		term.Plain.Sprintf("Partition: %d", tp.Partition),
		leader,
		term.Plain.Of("Replicas: " + model.JoinIDs(assignment.Replicas)),
		isr,
	}
	if assignment.IsBeingReassigned() {
		fields = append(fields,
			term.Plain.Of("Adding Replicas: "+model.JoinIDs(assignment.Adding)),
			term.Plain.Of("Removing Replicas: "+model.JoinIDs(assignment.Removing)))
	}
	if observers := observersOf(p); len(observers) > 0 {
		fields = append(fields, term.Plain.Of("Observers: "+model.JoinIDs(observers)))
	}
	return append(fields, status)
}

// observersOf returns the replicas of p that are observers (see model.Partition.IsObserver).
func observersOf(p *model.Partition) []int32 {
	var observers []int32
	for _, id := range p.Assignment.Replicas {
		if p.IsObserver(id) {
			observers = append(observers, id)
		}
	}
	return observers
}

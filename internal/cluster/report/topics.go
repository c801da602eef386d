package report

import (
	"bufio"
	"fmt"
	"io"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
)

// A TopicSummary describes a topic in the output of `kstate topics list`.
type TopicSummary struct {
	Topic    string `json:"topic"`
	TopicID  string `json:"topic_id,omitempty"`
	Readable bool   `json:"readable"`

	// Partitions is null if the topic's znode can't be read, or if the cluster was parsed from pasted
	// output that shows only some partitions.
	Partitions *int `json:"partitions"`
	// ReplicationFactor is that of the topic's first partition, or null if it has no partitions.
	ReplicationFactor *int `json:"replication_factor"`

	Internal bool `json:"internal"`
	Deleting bool `json:"deleting"`
}

// TopicList returns the topics that have a znode and match f, sorted by name.
func TopicList(s *state.Cluster, f TopicFilter) []TopicSummary {
	list := []TopicSummary{}
	for status := range s.Topics() {
		if status.Exists && f.matchesName(status.Name) {
			list = append(list, summarizeTopic(s, status))
		}
	}
	return list
}

// summarizeTopic returns the summary of a topic that has a znode.
func summarizeTopic(s *state.Cluster, status state.TopicStatus) TopicSummary {
	t := s.View().Topic(status.Name)
	summary := TopicSummary{
		Topic:    t.Name,
		Readable: status.Why == "",
		Internal: model.IsInternalTopic(t.Name),
		Deleting: status.Deleting,
	}

	if !t.ID.IsZero() {
		summary.TopicID = t.ID.String()
	}
	if summary.Readable && hasAllPartitions(s) {
		summary.Partitions = new(t.PartitionCount())
	}
	for _, first := range t.Partitions() {
		summary.ReplicationFactor = new(len(first.Assignment.Replicas))
		break
	}
	return summary
}

// hasAllPartitions reports whether s has every partition of its topics. Pasted output may show
// only some.
func hasAllPartitions(s *state.Cluster) bool { return !s.Pasted() || s.Config().Paste.Partitions }

// WriteTopicListJSON writes list to w in the form {"topics": [...]}.
func WriteTopicListJSON(w io.Writer, list []TopicSummary) error {
	o := newJSONStream(w)
	o.raw(`{"topics": [`)
	for i := range list {
		if i > 0 {
			o.raw(",")
		}
		o.raw("\n  ")
		o.value(list[i])
	}
	o.raw("]}\n")
	return o.flush()
}

// WriteTopicList writes one topic name per line, flagging topics that are marked for deletion or unreadable.
func WriteTopicList(w io.Writer, list []TopicSummary) error {
	out := bufio.NewWriter(w)
	for _, t := range list {
		fmt.Fprint(out, text.Printable(t.Topic))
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

package facts

import (
	"cmp"
	"strconv"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// These limits keep a frame cheap to draw when a topic has very many partitions.
const (
	// MaxPartitionsSearched is the most partitions of a topic that drawing code inspects by itself.
	// Problems in later partitions show up only through the findings.
	MaxPartitionsSearched = 1000

	// partitionsSampled is how many partitions are taken to represent a topic that looks uniform.
	partitionsSampled = 16
)

// A TopicRow gathers everything that a frame knows about one topic, for a row in a list.
type TopicRow struct {
	*model.Topic
	View *model.View

	attention *finding.Attention           // the cluster's problems; nil until they have been assessed
	service   finding.TopicService         // how well the topic's partitions serve clients
	sizes     map[string]finding.TopicSize // the known sizes of all topics
}

// TopicRowOf returns the row for the named topic. If the topic doesn't exist, the row has no partitions.
func TopicRowOf(f *frame.Frame, name string) TopicRow {
	topic := f.View.Topic(name)
	if topic == nil { // a sorted list can briefly outlive a deleted topic
		topic = &model.Topic{Name: name}
	}
	return TopicRow{
		Topic:     topic,
		View:      f.View,
		attention: f.Attention,
		service:   ServicesOf(f).Topic(name),
		sizes:     SizesOf(f),
	}
}

// UnreadableStates returns the number of the topic's partitions whose state znodes can't be read.
func (t TopicRow) UnreadableStates() int {
	// Skip the scan in the usual case, in which every state znode in the cluster is readable.
	if _, inCluster := t.View.UnreadableCounts(); inCluster == 0 {
		return 0
	}

	count := 0
	for _, p := range t.Partitions() {
		if p.Unreadable != "" {
			count++
		}
	}
	return count
}

// Deleting reports whether the topic is queued for deletion.
func (t TopicRow) Deleting() bool { return t.View.IsQueued(t.Name) }

// Blockers returns whatever is blocking the topic's deletion, or nil.
func (t TopicRow) Blockers() *finding.Blockers {
	return story.DeletionFindings(t.attention, t.Name).Waits
}

// Offline reports whether any partition is offline.
func (t TopicRow) Offline() bool { return t.service.Counts[finding.ServiceOffline] > 0 }

// Refusing reports whether any partition has a leader but doesn't accept acks=all writes.
func (t TopicRow) Refusing() bool { return t.service.Counts.Refusing() > 0 }

// UnderReplicated reports whether any partition is under-replicated.
func (t TopicRow) UnderReplicated() bool { return t.service.UnderReplicated > 0 }

// replicationFactors returns the lowest and highest replication factor among the partitions that it
// inspects. Replicas that a reassignment is removing don't count.
func (t TopicRow) replicationFactors() (lowest, highest int) {
	inspected := 0
	for _, p := range t.Partitions() {
		factor := len(p.Assignment.Target())
		if inspected == 0 {
			lowest = factor
		}
		lowest = min(lowest, factor)
		highest = max(highest, factor)
		inspected++

		// If this factor accounts for the topic's total number of replicas, the remaining
		// partitions very likely have it too.
		looksUniform := inspected >= partitionsSampled && factor*t.PartitionCount() == ReplicaCount(t.Topic)
		if looksUniform || inspected == MaxPartitionsSearched {
			break
		}
	}
	return lowest, highest
}

// MinReplicationFactor returns the topic's replication factor, or the lowest one if its partitions differ.
func (t TopicRow) MinReplicationFactor() int {
	lowest, _ := t.replicationFactors()
	return lowest
}

// ReplicationFactorText formats the replication factor as "3", or as "2-3" if the partitions differ.
func (t TopicRow) ReplicationFactorText() string {
	lowest, highest := t.replicationFactors()
	if lowest < highest {
		return strconv.Itoa(lowest) + "-" + strconv.Itoa(highest)
	}
	return words.NumberIf(lowest > 0, int32(lowest))
}

// MinISR returns the topic's min.insync.replicas, or 0 if it is unknown. Unless the topic overrides
// the setting, its value comes from each partition's leader and can vary between partitions. MinISR
// therefore samples the partitions and returns the highest value.
func (t TopicRow) MinISR() int {
	if t.attention == nil {
		return 0
	}

	highest := 0
	inspected := 0
	for _, p := range t.Partitions() {
		if inspected == partitionsSampled {
			break
		}
		highest = max(highest, t.attention.MinISR.Of(t.Name, p))
		inspected++
	}
	return highest
}

// MinISRText formats the result of MinISR.
func (t TopicRow) MinISRText() string {
	if n := t.MinISR(); n > 0 {
		return strconv.Itoa(n)
	}
	return "unknown"
}

// Size returns the total size of the topic's replicas, or the zero value if it is unknown.
func (t TopicRow) Size() finding.TopicSize { return t.sizes[t.Name] }

// SizeUnknown explains why the topic's size is unknown. It returns "" if the size, or at least a
// lower bound, is known.
func (t TopicRow) SizeUnknown() string {
	if _, known := t.sizes[t.Name]; known {
		return ""
	}
	if len(t.sizes) > 0 {
		return "some replicas' sizes are missing"
	}
	return "no broker has reported a size"
}

// SizeText formats the topic's size for the size column. If no topic's size is known, it returns
// words.NotKnown, which hides the column.
func (t TopicRow) SizeText() string {
	size, known := t.sizes[t.Name]
	switch {
	case len(t.sizes) == 0:
		return words.NotKnown
	case !known:
		return "unknown"
	case !size.Exact:
		return ">=" + text.ByteSize(size.Bytes)
	}
	return text.ByteSize(size.Bytes)
}

// Notes returns a comma-separated list of the topic's problems and operations in progress, most urgent first.
func (t TopicRow) Notes() string { return strings.Join(t.notes(), ", ") }

// WorstNote returns the most urgent item in Notes, or "" if there is none.
func (t TopicRow) WorstNote() string { return cmp.Or(t.notes()...) }

func (t TopicRow) notes() []string {
	var notes []string
	if t.Unreadable != "" {
		notes = append(notes, "unreadable: "+t.Unreadable)
	}
	if n := t.UnreadableStates(); n > 0 {
		notes = append(notes, text.Plural(n, "partition")+" unreadable")
	}
	notes = append(notes, serviceNotes(t.service)...)

	if t.Deleting() {
		if blockers := words.BlockersText(t.Blockers()); blockers != "" {
			notes = append(notes, "deletion waiting for "+blockers)
		} else {
			notes = append(notes, "being deleted")
		}
	}
	if t.Reassigning > 0 {
		notes = append(notes, "reassigning "+strconv.Itoa(t.Reassigning))
	}

	// Beside anything else, this is only a consequence, and no election would help yet.
	if notes == nil && t.NotPreferred > 0 {
		notes = append(notes, strconv.Itoa(t.NotPreferred)+" not preferred")
	}
	return notes
}

// ReplicaCount returns the total number of a topic's replicas, in all states.
func ReplicaCount(t *model.Topic) int {
	total := 0
	for _, count := range t.ReplicaCounts {
		total += count
	}
	return total
}

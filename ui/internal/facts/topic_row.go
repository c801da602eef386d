package facts

import (
	"cmp"
	"strconv"
	"strings"

	"kstate/model"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

type TopicRow struct {
	*model.Topic
	View    *model.View
	found   *model.Attention // may be nil
	service model.TopicService
	sizes   map[string]model.TopicSize
}

func TopicRowOf(f *model.Frame, name string) TopicRow {
	topic := f.View.Topic(name)
	if topic == nil { // a sorted list can briefly outlive a deleted topic
		topic = &model.Topic{Name: name}
	}
	return TopicRow{topic, f.View, f.Attention, ServicesOf(f).Topic(name), SizesOf(f)}
}

// UnreadableStates returns the number of the topic's partitions whose state znodes can't be read.
func (t TopicRow) UnreadableStates() (n int) {
	if _, anywhere := t.View.UnreadableCounts(); anywhere == 0 {
		return 0
	}
	for _, p := range t.Partitions() {
		if p.Unreadable != "" {
			n++
		}
	}
	return n
}

func (t TopicRow) Deleting() bool { return t.View.IsQueued(t.Name) }

// Blockers returns whatever is blocking the topic's deletion, or nil.
func (t TopicRow) Blockers() *model.Blockers { return story.FoundAbout(t.found, t.Name).Waits }

func (t TopicRow) Offline() bool { return t.service.Counts[model.ServiceOffline] > 0 }

func (t TopicRow) Refusing() bool { return t.service.Counts.Refusing() > 0 }

func (t TopicRow) UnderReplicated() bool { return t.service.UnderReplicated > 0 }

// replicationFactor is the least and the greatest of its partitions, without the replicas that are being removed.
func (t TopicRow) replicationFactor() (least, greatest int) {
	searched := 0
	for _, p := range t.Partitions() {
		n := len(p.Assignment.Target())
		if searched == 0 {
			least = n
		}
		least = min(least, n)
		greatest = max(greatest, n)
		searched++
		if searched == PartitionsSearched || searched >= partitionsSampled && n*t.PartitionCount() == ReplicaCount(t.Topic) {
			break
		}
	}
	return least, greatest
}

// partitionsSampled is how many partitions stand for a topic that looks uniform, so that a frame stays cheap.
const partitionsSampled = 16

func (t TopicRow) LeastFactor() int {
	least, _ := t.replicationFactor()
	return least
}

func (t TopicRow) FactorText() string {
	least, greatest := t.replicationFactor()
	if least < greatest {
		return strconv.Itoa(least) + "-" + strconv.Itoa(greatest)
	}
	return words.NumberIf(least > 0, int32(least))
}

// MinISR returns the topic's min.insync.replicas, or 0 if it is unknown. Unless the topic overrides
// the setting, its value comes from each partition's leader and can vary between partitions. MinISR
// therefore samples the partitions and returns the highest value.
func (t TopicRow) MinISR() (n int) {
	searched := 0
	for _, p := range t.Partitions() {
		if t.found == nil || searched == partitionsSampled {
			break
		}
		n = max(n, t.found.MinISR.Of(t.Name, p))
		searched++
	}
	return n
}

func (t TopicRow) MinISRText() string {
	if n := t.MinISR(); n > 0 {
		return strconv.Itoa(n)
	}
	return "unknown"
}

// Size returns the total size of the topic's replicas, or the zero value if it is unknown.
func (t TopicRow) Size() model.TopicSize { return t.sizes[t.Name] }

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
		return ">=" + model.ByteSize(size.Bytes)
	}
	return model.ByteSize(size.Bytes)
}

// Notes returns a comma-separated list of the topic's problems and operations in progress, most urgent first.
func (t TopicRow) Notes() string { return strings.Join(t.notes(), ", ") }

// WorstNote returns the most urgent item in Notes, or "" if there is none.
func (t TopicRow) WorstNote() string { return cmp.Or(t.notes()...) }

func (t TopicRow) notes() []string {
	var notes []string
	add := func(on bool, note string) {
		if on {
			notes = append(notes, note)
		}
	}
	add(t.Unreadable != "", "unreadable: "+t.Unreadable)
	unreadable := t.UnreadableStates()
	add(unreadable > 0, model.Plural(unreadable, "partition")+" unreadable")
	notes = append(notes, serviceNotes(t.service)...)
	waits := words.BlockersText(t.Blockers())
	add(t.Deleting() && waits != "", "deletion waiting for "+waits)
	add(t.Deleting() && waits == "", "being deleted")
	add(t.Reassigning > 0, "reassigning "+strconv.Itoa(t.Reassigning))
	return notes
}

func ReplicaCount(t *model.Topic) int {
	n := 0
	for _, c := range t.ReplicaCounts {
		n += c
	}
	return n
}

// PartitionsSearched is how far a frame looks for trouble by itself. Beyond, only the findings lead there.
const PartitionsSearched = 1000

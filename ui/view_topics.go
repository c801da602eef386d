package ui

import (
	"strings"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/story"
)

// topicList is the view of topics.
type topicList struct{ finder[string, topicRow] }

type topicRow struct {
	*model.Topic
	view    *model.View
	found   *model.Attention // may be nil
	service model.TopicService
}

func topicRowOf(f *model.Frame, name string) topicRow {
	return topicRow{f.View.Topic(name), f.View, f.Attention, servicesOf(f).Topic(name)}
}

// unreadable counts the partitions whose state znodes cannot be read.
func (t topicRow) unreadable() (n int) {
	if _, anywhere := t.view.UnreadableCounts(); anywhere == 0 {
		return 0
	}
	for _, p := range t.Partitions() {
		if p.Unreadable != "" {
			n++
		}
	}
	return n
}

func (t topicRow) deleting() bool { return t.view.IsQueued(t.Name) }

func (t topicRow) offline() bool         { return t.service.Counts[model.ServiceOffline] > 0 }
func (t topicRow) refusing() bool        { return t.service.Counts.Refusing() > 0 }
func (t topicRow) underReplicated() bool { return t.service.UnderReplicated > 0 }

// replicationFactor is the least and the greatest of its partitions, without the replicas that are being removed.
func (t topicRow) replicationFactor() (least, greatest int) {
	searched := 0
	for _, p := range t.Partitions() {
		n := len(p.Assignment.Target())
		if searched == 0 {
			least = n
		}
		least = min(least, n)
		greatest = max(greatest, n)
		searched++
		if searched == partitionsSearched || searched >= partitionsSampled && n*t.PartitionCount() == replicaCount(t.Topic) {
			break
		}
	}
	return least, greatest
}

// partitionsSampled is how many partitions stand for a topic that looks uniform, so that a frame stays cheap.
const partitionsSampled = 16

func (t topicRow) leastFactor() int {
	least, _ := t.replicationFactor()
	return least
}

func (t topicRow) factorText() string {
	least, greatest := t.replicationFactor()
	if least < greatest {
		return itoa(least) + "-" + itoa(greatest)
	}
	return numberIf(least > 0, int32(least))
}

// minISR is 0 if it is not known. Unless the topic has a value of its own, each leader's applies.
func (t topicRow) minISR() (n int) {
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

func (t topicRow) minISRText() string {
	if n := t.minISR(); n > 0 {
		return itoa(n)
	}
	return "unknown"
}

var topicRows = &rowKind[string, topicRow]{
	noun: "topic",
	fields: query.Fields[topicRow]{
		{Name: "topic", About: "its name", Text: func(t topicRow) string { return t.Name }},
		{Name: "offline", About: "one of its partitions is", Flag: topicRow.offline},
		{Name: "refusing", About: "one of its partitions has a leader, and takes no write with acks=all", Flag: topicRow.refusing},
		{Name: "under-replicated", About: "one of its partitions is", Flag: topicRow.underReplicated},
		{Name: "reassigning", About: "one of its partitions is being reassigned", Flag: func(t topicRow) bool { return t.Reassigning > 0 }},
		{Name: "deleting", About: "it is being deleted", Flag: topicRow.deleting},
		{Name: "partitions", About: "how many it has", Number: topicRow.PartitionCount},
		{Name: "rf", About: "its replication factor; the least, if its partitions differ", Number: topicRow.leastFactor},
		{Name: "min-isr", About: "the min.insync.replicas in effect; 0 if that is not known", Number: topicRow.minISR},
		{Name: "leaderless", About: "how many are in OfflinePartition", Number: func(t topicRow) int { return t.PartitionCounts[model.OfflinePartition] }},
		{Name: "replicas", About: "how many it has", Number: func(t topicRow) int { return replicaCount(t.Topic) }},
		{Name: "down", About: "how many are in OfflineReplica", Number: func(t topicRow) int { return t.ReplicaCounts[model.OfflineReplica] }},
		{Name: "notes", About: "the last column", Text: topicRow.notes},
		{Name: "broker", About: "a broker with one of its replicas", One: true, Brokers: func(t topicRow) (ids []int32) {
			for _, p := range t.Partitions() {
				ids = append(ids, p.Assignment.Replicas...)
			}
			return ids
		}},
	},
	columns: []gridColumn[topicRow]{{"TOPIC", "topic", nil}, {"PARTITIONS", "partitions", nil}, {"LEADERLESS", "leaderless", nil},
		{"RF", "rf", topicRow.factorText}, {"MIN ISR", "min-isr", topicRow.minISRText}, {"NOTES", "notes", nil}},
	spare: []string{"leaderless", "partitions"},
	short: shortName,
	rank: func(k *rowKind[string, topicRow], _ *model.Frame, by *model.Services) {
		k.source = func(f *model.Frame) rowSource[string] { return topicSource{f.Cluster(), by} }
	},
	row: topicRowOf,
	bad: func(t topicRow) bool { return t.style() != plain },
}

func (l *topicList) keys() []binding {
	return []binding{{Binding: bind("partitions", "enter", "right", "l"), does: "list the topic's partitions",
		footer: viewing, disabled: noRow, run: showPartitions}}
}

func (l *topicList) chosen(f *model.Frame) model.Subject {
	if t, ok := l.current(f); ok {
		return topicSubject(t.Name)
	}
	return model.Subject{}
}

// showPartitions goes from a topic to its partitions.
func showPartitions(d *dashboard) {
	t, _ := d.topics.current(d.frame)
	if t.PartitionCount() == 0 { // its znode shows why
		d.inspect()
		return
	}
	ofTopic := func(p query.Partition) bool { return p.Name.Topic == t.Name }
	d.partitions.replica = nil
	d.goTo(&d.partitions, d.partitions.narrow(scopeOf(t.Name, ofTopic)))
}

func (l *topicList) draw(a area, f *model.Frame, focused bool) {
	l.drawGrid(a, f, focused, "Topics", f.Cluster().TopicCount, func(t topicRow, _ []string) style { return t.style() })
}

func replicaCount(t *model.Topic) int {
	n := 0
	for _, c := range t.ReplicaCounts {
		n += c
	}
	return n
}

func (t topicRow) style() style {
	switch {
	case t.Unreadable != "" || t.unreadable() > 0 || t.offline() || t.refusing():
		return bad
	case t.PartitionCounts[model.OfflinePartition] > 0 && !t.deleting(): // as in the graphs; a replay of logs has no verdict
		return bad
	case t.underReplicated() || t.view.TopicsIneligibleForDeletion.Has(t.Name) || story.FoundAbout(t.found, t.Name).Waits != nil:
		return warn
	}
	return plain
}

// notes says what happens to a topic, the most urgent first.
func (t topicRow) notes() string {
	var notes []string
	add := func(on bool, note string) {
		if on {
			notes = append(notes, note)
		}
	}
	add(t.Unreadable != "", "unreadable: "+t.Unreadable)
	unreadable := t.unreadable()
	add(unreadable > 0, model.Plural(unreadable, "partition")+" unreadable")
	notes = append(notes, serviceNotes(t.service)...)
	waits := blockersText(story.FoundAbout(t.found, t.Name).Waits)
	add(t.deleting() && waits != "", "deletion waits for "+waits)
	add(t.deleting() && waits == "", "being deleted")
	add(t.Reassigning > 0, "reassigning "+itoa(t.Reassigning))
	return strings.Join(notes, ", ")
}

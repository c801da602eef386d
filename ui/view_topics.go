package ui

import (
	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// topicList is the view of topics.
type topicList struct{ finder[string, facts.TopicRow] }

var topicRows = &rowKind[string, facts.TopicRow]{
	noun: "topic",
	fields: query.Fields[facts.TopicRow]{
		{Name: "topic", About: "its name", Text: func(t facts.TopicRow) string { return t.Name }},
		{Name: "offline", About: "one of its partitions is", Flag: facts.TopicRow.Offline},
		{Name: "refusing", About: "one of its partitions has a leader, and takes no write with acks=all", Flag: facts.TopicRow.Refusing},
		{Name: "under-replicated", About: "one of its partitions is", Flag: facts.TopicRow.UnderReplicated},
		{Name: "reassigning", About: "one of its partitions is being reassigned", Flag: func(t facts.TopicRow) bool { return t.Reassigning > 0 }},
		{Name: "deleting", About: "it is being deleted", Flag: facts.TopicRow.Deleting},
		{Name: "partitions", About: "how many it has", Number: facts.TopicRow.PartitionCount},
		{Name: "rf", About: "its replication factor; the least, if its partitions differ", Number: facts.TopicRow.LeastFactor},
		{Name: "min-isr", About: "the min.insync.replicas in effect; 0 if that is not known", Number: facts.TopicRow.MinISR},
		{Name: "leaderless", About: "how many are in OfflinePartition", Number: func(t facts.TopicRow) int { return t.PartitionCounts[model.OfflinePartition] }},
		{Name: "replicas", About: "how many it has", Number: func(t facts.TopicRow) int { return facts.ReplicaCount(t.Topic) }},
		{Name: "down", About: "how many are in OfflineReplica", Number: func(t facts.TopicRow) int { return t.ReplicaCounts[model.OfflineReplica] }},
		{Name: "notes", About: "the last column", Text: facts.TopicRow.Notes},
		{Name: "broker", About: "a broker with one of its replicas", One: true, Brokers: func(t facts.TopicRow) (ids []int32) {
			for _, p := range t.Partitions() {
				ids = append(ids, p.Assignment.Replicas...)
			}
			return ids
		}},
	},
	columns: []gridColumn[facts.TopicRow]{{"TOPIC", "topic", nil}, {"PARTITIONS", "partitions", nil}, {"OFFLINE STATE", "leaderless", nil},
		{"RF", "rf", facts.TopicRow.FactorText}, {"MIN ISR", "min-isr", facts.TopicRow.MinISRText}, {"NOTES", "notes", nil}},
	spare: []string{"leaderless", "partitions"},
	short: words.ShortName,
	rank: func(k *rowKind[string, facts.TopicRow], _ *model.Frame, by *model.Services) {
		k.source = func(f *model.Frame) rowSource[string] { return facts.TopicSource{V: f.Cluster(), By: by} }
	},
	row: facts.TopicRowOf,
	bad: func(t facts.TopicRow) bool { return panes.TopicStyle(t) != plain },
}

func (l *topicList) keys() []binding {
	return []binding{{Binding: bind("partitions", "enter", "right", "l"), does: "list the topic's partitions",
		footer: viewing, disabled: noRow, run: showPartitions}}
}

func (l *topicList) chosen(f *model.Frame) model.Subject {
	if t, ok := l.current(f); ok {
		return words.TopicSubject(t.Name)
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
	l.drawGrid(a, f, focused, "Topics", f.Cluster().TopicCount, func(t facts.TopicRow, _ []string) style { return panes.TopicStyle(t) })
}

package ui

import (
	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// topicList is the view that lists the topics.
type topicList struct {
	filteredList[string, facts.TopicRow]
}

var topicRows = &rowKind[string, facts.TopicRow]{
	noun: "topic",
	fields: query.Fields[facts.TopicRow]{
		{Name: "topic", About: "topic name", Text: func(t facts.TopicRow) string { return t.Name }},
		{Name: "offline", About: "true of at least one partition", Flag: facts.TopicRow.Offline},
		{Name: "refusing", About: "a partition has a leader but rejects acks=all writes", Flag: facts.TopicRow.Refusing},
		{Name: "under-replicated", About: "true of at least one partition", Flag: facts.TopicRow.UnderReplicated},
		{Name: "reassigning", About: "a partition is being reassigned", Flag: func(t facts.TopicRow) bool { return t.Reassigning > 0 }},
		{Name: "deleting", About: "the topic is being deleted", Flag: facts.TopicRow.Deleting},
		{Name: "partitions", About: "total for the topic", Number: facts.TopicRow.PartitionCount},
		{Name: "rf", About: "replication factor (the lowest, if partitions differ)", Number: facts.TopicRow.LeastFactor},
		{Name: "min-isr", About: "effective min.insync.replicas, or 0 if unknown", Number: facts.TopicRow.MinISR},
		{Name: "leaderless", About: "number of partitions in " +
			"OfflinePartition", Number: func(t facts.TopicRow) int { return t.PartitionCounts[model.OfflinePartition] }},
		{Name: "replicas", About: "total for the topic", Number: func(t facts.TopicRow) int { return facts.ReplicaCount(t.Topic) }},
		{Name: "down", About: "number of replicas in OfflineReplica", Number: func(t facts.TopicRow) int { return t.ReplicaCounts[model.OfflineReplica] }},
		{Name: "size", About: "total for all replicas, as in size>1GB (needs broker queries)", Size: facts.TopicRow.Size, Unknown: facts.TopicRow.SizeUnknown},
		{Name: "notes", About: "the NOTES column", Text: facts.TopicRow.Notes},
		{Name: "broker", About: "a broker hosting one of the topic's replicas", One: true, Brokers: func(t facts.TopicRow) (ids []int32) {
			for _, p := range t.Partitions() {
				ids = append(ids, p.Assignment.Replicas...)
			}
			return ids
		}},
	},
	columns: []gridColumn[facts.TopicRow]{{"TOPIC", "topic", nil}, {"PARTITIONS", "partitions", nil}, {"LEADERLESS", "leaderless", nil},
		{"RF", "rf", facts.TopicRow.FactorText}, {"MIN ISR", "min-isr", facts.TopicRow.MinISRText},
		{"SIZE", "size", facts.TopicRow.SizeText}, {"NOTES", "notes", nil}},
	optional:  []string{"size"},
	spare:     []string{"leaderless", "partitions", "size"},
	sameOrder: sameSizeOrder,
	short:     words.ShortName,
	rank: func(k *rowKind[string, facts.TopicRow], _ *model.Frame, by *model.Services) {
		k.source = func(f *model.Frame) rowSource[string] { return facts.TopicSource{V: f.Cluster(), By: by} }
	},
	row: facts.TopicRowOf,
	bad: func(t facts.TopicRow) bool { return panes.TopicStyle(t) != plain },
}

// sameSizeOrder avoids sorting by size in every frame. Sizes change only together with the findings.
func sameSizeOrder(by *query.Field[facts.TopicRow], before, f *model.Frame) bool {
	sameFindings := f.Attention != nil && f.Attention == before.Attention
	return by.Size != nil && sameFindings && f.Cluster().TopicCount == before.Cluster().TopicCount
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
	l.drawGrid(a, f, focused, "Topics"+words.AskedAgo(f), f.Cluster().TopicCount, func(t facts.TopicRow, _ []string) style { return panes.TopicStyle(t) })
}

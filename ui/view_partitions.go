package ui

import (
	"iter"
	"slices"
	"strings"

	"kstate/internal/query"
	"kstate/model"
)

// partitionList is the view of partitions. Left and right also select a replica of the
// partition.
type partitionList struct {
	finder[model.TopicPartition, query.Partition]
	replica *model.Replica // counts only while the cursor is on its partition
}

const replicasColumn = 6

var partitionRows = &rowKind[model.TopicPartition, query.Partition]{
	noun: "partition",
	fields: slices.Concat(query.Partitions, query.Fields[query.Partition]{
		{Name: "serves", About: "yes if it is online; only on the screen", Text: serves},
		{Name: "notes", About: "the last column; only on the screen", Text: partitionNotes}}),
	columns: []gridColumn[query.Partition]{{"PARTITION", "name", nil}, {"STATE", "state", nil}, {"SERVES", "serves", nil},
		{"LEADER", "leader", func(p query.Partition) string { return numberIf(p.Leadership != nil, p.Leader()) }},
		{"EPOCH", "epoch", leaderEpoch}, {"ISR", "isr", nil}, replicasColumn: {"REPLICAS", "replicas", nil}, {"NOTES", "notes", nil}},
	source: func(f *model.Frame) rowSource[model.TopicPartition] { return partitionSource{f.Cluster()} },
	row: func(f *model.Frame, tp model.TopicPartition) query.Partition {
		return partitionRow(f, tp, f.View.Partition(tp), f.View.IsQueued(tp.Topic))
	},
	all: allPartitions,
	bad: func(p query.Partition) bool { return partitionStyle(p) != plain },
}

func partitionRow(f *model.Frame, tp model.TopicPartition, p *model.Partition, deleting bool) query.Partition {
	row := query.Partition{Partition: p, Name: tp, Deleting: deleting}
	if f.Attention != nil {
		row.MinISR = f.Attention.MinISR
	}
	return row
}

func allPartitions(f *model.Frame) iter.Seq2[model.TopicPartition, query.Partition] {
	return func(yield func(model.TopicPartition, query.Partition) bool) {
		for t := range f.Cluster().Topics() {
			deleting := f.View.IsQueued(t.Name)
			for n, p := range t.Partitions() {
				if tp := model.TP(t.Name, n); !yield(tp, partitionRow(f, tp, p, deleting)) {
					return
				}
			}
		}
	}
}

func serves(p query.Partition) string {
	if p.State == model.NoPartitionState || p.Deleting && p.IsOnline() { // znodes don't show whether it was stopped
		return "?"
	}
	return model.YesNo(p.IsOnline())
}

func leaderEpoch(p query.Partition) string {
	if p.Leadership == nil {
		return "-"
	}
	return itoa(p.Leadership.LeaderEpoch)
}

func partitionStyle(p query.Partition) style {
	switch {
	case p.Deleting:
	case p.IsOffline():
		return bad
	case p.IsUnderReplicated():
		return warn
	}
	return plain
}

func (l *partitionList) keys() []binding {
	return []binding{
		{Binding: bind("replica", "left", "h"), does: "select the previous replica, or the whole partition", disabled: noRow, run: chooseReplica(-1)},
		{Binding: bind("replica", "right", "l"), does: "select the next replica", footer: viewing, disabled: noRow, run: chooseReplica(+1)},
	}
}

func chooseReplica(by int) action {
	return func(d *dashboard) {
		l := &d.partitions
		p, _ := l.current(d.frame)
		at := min(l.replicaOf(p)+by, len(p.Assignment.Replicas)-1)
		l.replica = nil
		if at >= 0 {
			l.replica = &model.Replica{TopicPartition: p.Name, Broker: p.Assignment.Replicas[at]}
		}
	}
}

// replicaOf is the place of the selected replica in a partition's assignment, or -1.
func (l *partitionList) replicaOf(p query.Partition) int {
	if l.replica == nil || l.replica.TopicPartition != p.Name || p.Name != l.cursor {
		return -1
	}
	return slices.Index(p.Assignment.Replicas, l.replica.Broker)
}

func (l *partitionList) move(f *model.Frame, m movement) {
	l.replica = nil
	l.finder.move(f, m)
}

func (l *partitionList) chosen(f *model.Frame) model.Subject {
	p, ok := l.current(f)
	s := partitionSubject(p, ok)
	if ok && l.replicaOf(p) >= 0 {
		s.Kind, s.Broker = model.ReplicaSubject, l.replica.Broker
	}
	return s
}

func partitionSubject(p query.Partition, ok bool) model.Subject {
	if !ok {
		return model.Subject{}
	}
	return model.PartitionAsSubject(p.Name)
}

func (l *partitionList) draw(a area, f *model.Frame, focused bool) {
	l.drawGrid(a, f, focused, "Partitions", f.Cluster().PartitionCount(), func(p query.Partition, cells []string) style {
		if l.replicaOf(p) >= 0 {
			cells[replicasColumn] = "replica " + itoa(l.replica.Broker)
		}
		return partitionStyle(p)
	})
}

func partitionNotes(p query.Partition) string {
	var notes []string
	if p.Reassigning {
		notes = append(notes, "reassigning")
	}
	for _, r := range p.Replicas {
		if r.OfflineDir {
			notes = append(notes, "dir failed on "+itoa(r.Broker))
		}
	}
	if p.Unreadable != "" {
		notes = append(notes, p.Unreadable)
	}
	switch {
	case p.Deleting:
		notes = append(notes, "being deleted")
	case p.IsUnderReplicated():
		notes = append(notes, "under-replicated")
	case p.IsNotPreferred():
		notes = append(notes, "not preferred")
	}
	return strings.Join(notes, ", ")
}

// partitionSource is all partitions.
type partitionSource struct{ v *model.View }

func (s partitionSource) topics() topicSource { return topicSource(s) }

func (s partitionSource) compare(a, b model.TopicPartition) int { return a.Compare(b) }

func (s partitionSource) has(k model.TopicPartition) bool {
	p := s.v.Partition(k)
	return p != nil && p.Assignment != nil && s.v.KnowsTopic(k.Topic)
}

// within is the partition after or before number n in a topic.
func (s partitionSource) within(topic string, n int32, forth bool) (model.TopicPartition, bool) {
	next := s.v.Topic(topic).PartitionBefore
	if forth {
		next = s.v.Topic(topic).PartitionAfter
	}
	n, p := next(n)
	return model.TP(topic, n), p != nil
}

const maxPartition = 1<<31 - 1

func (s partitionSource) first() (model.TopicPartition, bool) {
	return s.after(model.TP("", maxPartition))
}

func (s partitionSource) after(k model.TopicPartition) (model.TopicPartition, bool) {
	if k.Topic != "" && k.Partition < maxPartition && s.topics().has(k.Topic) {
		if tp, ok := s.within(k.Topic, k.Partition, true); ok {
			return tp, true
		}
	}
	for t, ok := s.topics().after(k.Topic); ok; t, ok = s.topics().after(t) {
		if tp, ok := s.within(t, -1, true); ok {
			return tp, true
		}
	}
	return model.TopicPartition{}, false
}

func (s partitionSource) last() (model.TopicPartition, bool) {
	for t, ok := s.topics().last(); ok; t, ok = s.topics().before(t) {
		if tp, ok := s.within(t, maxPartition, false); ok {
			return tp, true
		}
	}
	return model.TopicPartition{}, false
}

func (s partitionSource) before(k model.TopicPartition) (model.TopicPartition, bool) {
	if s.topics().has(k.Topic) {
		if tp, ok := s.within(k.Topic, k.Partition, false); ok {
			return tp, true
		}
	}
	for t, ok := s.topics().before(k.Topic); ok; t, ok = s.topics().before(t) {
		if tp, ok := s.within(t, maxPartition, false); ok {
			return tp, true
		}
	}
	return model.TopicPartition{}, false
}

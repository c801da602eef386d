package ui

import (
	"iter"
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// partitionList is the view that lists partitions. The left and right keys select a replica within
// the current partition.
type partitionList struct {
	filteredList[model.TopicPartition, query.Partition]
	replica *model.Replica // counts only while the cursor is on its partition
}

const replicasColumn = 6

var partitionRows = &rowKind[model.TopicPartition, query.Partition]{
	noun: "partition",
	fields: slices.Concat(query.Partitions, query.Fields[query.Partition]{
		{Name: "serves", About: "yes, no, no acks=all or refuses, with ? if unknown (dashboard only)", Text: facts.Serves},
		{Name: "notes", About: "the NOTES column (dashboard only)", Text: facts.PartitionNotes}}),
	columns: []gridColumn[query.Partition]{{"PARTITION", "name", nil}, {"STATE", "state", nil}, {"SERVES", "serves", nil},
		{"LEADER", "leader", func(p query.Partition) string { return words.NumberIf(p.Leadership != nil, p.Leader()) }},
		{"EPOCH", "epoch", facts.LeaderEpoch}, {"ISR", "isr", nil}, replicasColumn: {"REPLICAS", "replicas", nil}, {"NOTES", "notes", nil}},
	spare: []string{"epoch", "state", "notes"},
	short: words.ShortPartition,
	rank: func(k *rowKind[model.TopicPartition, query.Partition], f *model.Frame, services *model.Services) {
		var by *facts.PartitionRanking
		if services != nil {
			by = facts.RankPartitions(f)
		}
		k.source = func(f *model.Frame) rowSource[model.TopicPartition] {
			return facts.PartitionSource{V: f.Cluster(), By: by}
		}
		k.all = func(f *model.Frame) iter.Seq2[model.TopicPartition, query.Partition] {
			return facts.AllPartitions(f, by)
		}
	},
	row: facts.PartitionRowOf,
	bad: func(p query.Partition) bool { return panes.PartitionStyle(p) != plain },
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
		l.choose(p.Name)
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

func (l *partitionList) move(f *model.Frame, m canvas.Movement) {
	l.replica = nil
	l.filteredList.move(f, m)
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
		return panes.PartitionStyle(p)
	})
}

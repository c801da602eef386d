package ui

import (
	"fmt"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
)

// replicaMap is the view that shows replicas in a grid, with a row for each partition and a column
// for each broker.
type replicaMap struct {
	filteredList[model.TopicPartition, query.Partition]
	from  int // the first broker that is shown
	names int // the width that the names have needed so far
}

func (m *replicaMap) keys() []binding { return []binding{scrollLeft, scrollRight} }

func (m *replicaMap) move(f *model.Frame, to canvas.Movement) {
	switch to {
	case canvas.MoveLeft:
		m.from -= canvas.SideStep
	case canvas.MoveRight:
		m.from += canvas.SideStep
	default:
		m.filteredList.move(f, to)
	}
}

func (m *replicaMap) chosen(f *model.Frame) model.Subject { return partitionSubject(m.current(f)) }

func (m *replicaMap) draw(a area, f *model.Frame, focused bool) {
	s, f := m.shown(f)
	v, body := f.Cluster(), a.Sub(0, 2, a.W, a.H-3)
	for _, tp := range m.rows(s, body.H) {
		m.names = max(m.names, canvas.Width(tp.String()))
	}
	g, info := panes.FitGrid(a.W, m.names, f.Brokers), m.info(v.PartitionCount())+m.rankInfo(f)
	fit := len(g.Brokers)
	m.from = max(0, min(m.from, len(f.Brokers)-fit))
	g.Brokers = f.Brokers[m.from : m.from+fit]
	if fit < len(f.Brokers) {
		info += fmt.Sprintf(", %d of %d brokers", fit, len(f.Brokers))
	}
	header := a.Title("Replica map", focused, info)
	header.Put(1, 0, faint, "PARTITION")
	g.DrawHeader(header)
	m.drawRows(body, s, focused, func(y int, tp model.TopicPartition) {
		p := m.kind.row(f, tp)
		g.DrawRow(body, y, f, panes.GridRowOf(f, p))
		if x := g.Names + g.Cell*fit + 2; a.W-x >= len("Offline") {
			body.Put(x, y, faint, p.StateName())
		}
	})
	m.drawEmpty(body.Indented(), "no partitions")
	a.PutLine(a.H-1, panes.SignsLegend(panes.UsualSigns, a.W))
}

package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
)

const leadersTitle = "Leaders by broker"

// barColumns is how many brokers have room side by side.
func barColumns(w int) int { return max(1, w/30) }

// drawBrokerBars shows how many partitions each broker leads, those in trouble first.
func drawBrokerBars(a area, f *model.Frame) {
	n := min(len(f.Brokers), max(0, a.H-1)*barColumns(a.W))
	info := ""
	if n < len(f.Brokers) {
		info = itoa(n) + " of " + itoa(len(f.Brokers))
	}
	a = a.Title(leadersTitle, false, info)
	if n == 0 {
		return
	}
	columns := (n + a.H - 1) / a.H
	w := a.W / columns
	most, ids := 1, 0
	for _, b := range f.Brokers {
		most, ids = max(most, b.Leads), max(ids, len(itoa(b.ID)))
	}
	for i, b := range worstBrokers(f, f.Brokers, n) {
		row, broker := a.Sub(i/a.H*w, i%a.H, w, 1), newBrokerRow(f, &b)
		st := broker.style()
		x := row.Put(1, 0, st, "broker "+canvas.Pad(itoa(b.ID), ids+1))
		if st != plain || b.Behavior != "" {
			row.Put(x, 0, st, brokerTrouble(broker))
		} else {
			x += len(itoa(most)) + 1
			row.PutRight(x, 0, st, itoa(b.Leads))
			row.Put(x+1, 0, good, bar("▇", b.Leads, most, min(w-x-2, 8*most)))
		}
		row.Place(brokerSubject(b.ID))
	}
}

// brokerTrouble takes the place of a broker's bar.
func brokerTrouble(b *brokerRow) string {
	text := b.state()
	switch {
	case text != model.BrokerLive.Text():
	case b.said.Unfit != "":
		text = b.said.Answers
	case b.reportsTrouble():
		text = "disk failed"
	}
	if b.Leads > 0 {
		text += ", leads " + itoa(b.Leads)
	}
	return text
}

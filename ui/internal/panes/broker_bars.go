package panes

import (
	"kstate/internal/util/text"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// LeadersTitle is the title of the pane that DrawBrokerBars draws.
const LeadersTitle = "Leaders by broker"

// DrawBrokerBars draws a bar chart of how many partitions each broker leads, with unhealthy brokers
// first. If the pane has too few rows, the chart continues in further columns:
//
//	broker 2 down                 broker 3  1 ▇▇▇▇▇▇▇▇
//	broker 1  2 ▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇
func DrawBrokerBars(a area, f *frame.Frame) {
	const minColumnWidth = 30

	rows := max(0, a.H-titleRows)
	maxColumns := max(1, a.W/minColumnWidth)
	shown := min(len(f.Brokers), rows*maxColumns)

	info := ""
	if shown < len(f.Brokers) {
		info = text.Itoa(shown) + " of " + text.Itoa(len(f.Brokers))
	}
	chart := a.Title(LeadersTitle, false, info)
	if shown == 0 {
		return
	}

	scale := newLeaderScale()
	for _, b := range f.Brokers {
		scale.include(b.ID, b.Leads)
	}

	columns := (shown + rows - 1) / rows // rounded up
	columnWidth := chart.W / columns
	for i, b := range facts.WorstBrokers(f, f.Brokers, shown) {
		column, y := i/rows, i%rows
		row := chart.Sub(column*columnWidth, y, columnWidth, 1)
		row.AddTarget(words.BrokerSubject(b.ID))
		drawBrokerBar(row, facts.NewBrokerRow(f, &b), scale)
	}
}

// A leaderScale holds the sizes that align the rows of a chart of leaders per broker.
type leaderScale struct {
	idWidth  int // of the longest broker ID
	maxLeads int // the count that gets the longest bar; at least 1
}

func newLeaderScale() leaderScale { return leaderScale{maxLeads: 1} }

// include grows the scale to cover a broker that leads the given number of partitions.
func (s *leaderScale) include(broker int32, leads int) {
	s.idWidth = max(s.idWidth, len(text.Itoa(broker)))
	s.maxLeads = max(s.maxLeads, leads)
}

// countWidth returns the number of digits in the highest count.
func (s *leaderScale) countWidth() int { return len(text.Itoa(s.maxLeads)) }

// drawBrokerBar draws a broker's name, followed by its count and bar, or else by what is wrong with it.
func drawBrokerBar(row area, broker *facts.BrokerRow, scale leaderScale) {
	const maxCellsPerPartition = 8 // keeps the bars short in a small cluster

	st := BrokerStyle(broker)
	nameEnd := row.Put(canvas.Margin, 0, st, "broker "+canvas.Pad(text.Itoa(broker.ID), scale.idWidth+1))
	hasSimulatedFault := broker.Behavior != ""
	if st != plain || hasSimulatedFault {
		row.Put(nameEnd, 0, st, brokerTroubleText(broker))
		return
	}

	countEnd := nameEnd + 1 + scale.countWidth()
	barStart := countEnd + 1
	barWidth := min(row.W-barStart-canvas.Margin, maxCellsPerPartition*scale.maxLeads)

	row.PutRight(countEnd, 0, st, text.Itoa(broker.Leads))
	row.Put(barStart, 0, good, words.Bar("▇", broker.Leads, scale.maxLeads, barWidth))
}

// brokerTroubleText returns the text that replaces an unhealthy broker's bar, such as "down, leads 2".
func brokerTroubleText(b *facts.BrokerRow) string {
	trouble := b.StateText()

	// A broker that looks live may have shown a problem when it was queried.
	if trouble == history.BrokerLive.Text() {
		if b.Report.Unfit != "" {
			trouble = b.Report.Answers
		} else if b.ReportsTrouble() {
			trouble = "disk failed"
		}
	}

	if b.Leads > 0 {
		trouble += ", leads " + text.Itoa(b.Leads)
	}
	return trouble
}

package panes

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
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
func DrawBrokerBars(a area, f *model.Frame) {
	const (
		minColumnWidth       = 30
		maxCellsPerPartition = 8 // keeps the bars short in a small cluster
	)

	maxColumns := max(1, a.W/minColumnWidth)
	shown := min(len(f.Brokers), max(0, a.H-titleRows)*maxColumns)
	info := ""
	if shown < len(f.Brokers) {
		info = itoa(shown) + " of " + itoa(len(f.Brokers))
	}
	a = a.Title(LeadersTitle, false, info)
	if shown == 0 {
		return
	}

	columns := (shown + a.H - 1) / a.H // rounded up
	columnWidth := a.W / columns
	maxLeads := 1
	idWidth := 0
	for _, b := range f.Brokers {
		maxLeads = max(maxLeads, b.Leads)
		idWidth = max(idWidth, len(itoa(b.ID)))
	}

	for i, b := range facts.WorstBrokers(f, f.Brokers, shown) {
		column, y := i/a.H, i%a.H
		row := a.Sub(column*columnWidth, y, columnWidth, 1)
		row.AddTarget(words.BrokerSubject(b.ID))

		broker := facts.NewBrokerRow(f, &b)
		st := BrokerStyle(broker)
		x := row.Put(canvas.Margin, 0, st, "broker "+canvas.Pad(itoa(b.ID), idWidth+1))
		hasSimulatedFault := b.Behavior != ""
		if st != plain || hasSimulatedFault {
			row.Put(x, 0, st, brokerTroubleText(broker))
			continue
		}

		countEnd := x + 1 + len(itoa(maxLeads))
		row.PutRight(countEnd, 0, st, itoa(b.Leads))

		barStart := countEnd + 1
		barWidth := min(columnWidth-barStart-canvas.Margin, maxCellsPerPartition*maxLeads)
		row.Put(barStart, 0, good, words.Bar("▇", b.Leads, maxLeads, barWidth))
	}
}

// brokerTroubleText returns the text that replaces an unhealthy broker's bar, such as "down, leads 2".
func brokerTroubleText(b *facts.BrokerRow) string {
	text := b.StateText()

	// A broker that looks live may have shown a problem when it was queried.
	if text == model.BrokerLive.Text() {
		if b.Report.Unfit != "" {
			text = b.Report.Answers
		} else if b.ReportsTrouble() {
			text = "disk failed"
		}
	}

	if b.Leads > 0 {
		text += ", leads " + itoa(b.Leads)
	}
	return text
}

// LeadersNow returns the number of partitions that each broker currently leads. The fields that
// describe a change are left at zero.
func LeadersNow(f *model.Frame) []model.LeaderCount {
	var counts []model.LeaderCount
	for _, b := range f.Brokers {
		counts = append(counts, model.LeaderCount{Broker: b.ID, Before: b.Leads})
	}
	return counts
}

// NewLeaderCount describes a broker that leads the given numbers of partitions before and after a change.
func NewLeaderCount(broker int32, before, after int) model.LeaderCount {
	return model.LeaderCount{
		Broker: broker,
		Before: before,
		Gains:  max(0, after-before),
		Loses:  max(0, before-after),
	}
}

// leaderGain returns how many more partitions a broker leads after a change. A loss is negative.
func leaderGain(c model.LeaderCount) int { return c.After() - c.Before }

// Labels for the two counts that DrawLeaderChanges shows.
const (
	NowAndAfter  = "now → after"  // the change is still to come
	beforeAndNow = "before → now" // the change has been made
)

// DrawLeaderChanges draws each broker's leader count before and after a change. The label appears in the
// title to explain the two counts, as in "now → after". If there isn't room for every broker,
// DrawLeaderChanges shows those with the largest changes and summarizes the rest:
//
//	broker 3  6 → 3  -3  ▇▇▇▇▇░░░░
//	3 more brokers: 0 to +2 each
func DrawLeaderChanges(a area, f *model.Frame, label string, counts []model.LeaderCount) {
	title := "Leaders per broker: " + label
	if canvas.Width(title)+frameWidth > a.W {
		title = "Leaders: " + label
	}
	a = a.Title(title, false, "")

	shown := counts
	if len(counts) > a.H && a.H > 0 {
		sorted := slices.SortedStableFunc(slices.Values(counts), largestChangeFirst)
		lastRow := a.H - 1
		shown = sorted[:lastRow]
		a.Put(canvas.Margin, lastRow, faint, omittedBrokersText(sorted[lastRow:]))
	}

	maxLeads := 1
	idWidth := 0
	for _, c := range counts {
		maxLeads = max(maxLeads, c.Before, c.After())
		idWidth = max(idWidth, len(itoa(c.Broker)))
	}

	for y, c := range shown {
		x := a.Put(canvas.Margin, y, plain, fmt.Sprintf("broker %-*d  ", idWidth, c.Broker))
		if c.Before+c.After() == 0 && isKnownDown(f, c.Broker) {
			a.Put(x, y, bad, "down")
		} else {
			drawLeaderChange(a.Sub(x, y, a.W, 1), c, maxLeads)
		}
	}
}

// largestChangeFirst orders brokers by the size of their gain or loss, and then by their leader count.
func largestChangeFirst(a, b model.LeaderCount) int {
	size := func(c model.LeaderCount) int { return max(leaderGain(c), -leaderGain(c)) }
	return cmp.Or(size(b)-size(a), b.Before-a.Before)
}

func isKnownDown(f *model.Frame, broker int32) bool {
	b := facts.BrokerOf(f, broker)
	return b != nil && !facts.IsUp(b) && b.State != model.BrokerUnknown
}

// drawLeaderChange draws one broker's counts and bar. maxLeads is the count that gets the longest bar.
func drawLeaderChange(row area, c model.LeaderCount, maxLeads int) {
	const maxBarWidth = 40

	gain := leaderGain(c)
	change := span{good, "▇"} // one cell of the bar's changed part
	if gain < 0 {
		change = span{warn, "░"}
	}

	digits := len(itoa(maxLeads))
	x := row.Put(0, 0, plain, fmt.Sprintf("%*d → %*d  ", digits, c.Before, digits, c.After()))
	gainEnd := x + len("+") + digits
	if gain != 0 {
		row.PutRight(gainEnd, 0, change.Style, signedText(gain))
	}

	// The bar for the smaller count covers the one for the larger, so the change is what sticks out.
	barStart := gainEnd + columnGap
	barWidth := max(0, min(maxBarWidth, row.W-barStart-canvas.Margin))
	row.Put(barStart, 0, change.Style, words.Bar(change.Text, max(c.Before, c.After()), maxLeads, barWidth))
	row.Put(barStart, 0, faint, words.Bar("▇", min(c.Before, c.After()), maxLeads, barWidth))
}

// omittedBrokersText summarizes the changes of the brokers that have no row of their own.
func omittedBrokersText(omitted []model.LeaderCount) string {
	byGain := func(a, b model.LeaderCount) int { return leaderGain(a) - leaderGain(b) }
	lowest := leaderGain(slices.MinFunc(omitted, byGain))
	highest := leaderGain(slices.MaxFunc(omitted, byGain))

	prefix := model.Plural(len(omitted), "more broker") + ": "
	switch {
	case lowest == 0 && highest == 0:
		return prefix + "no change"
	case lowest == highest:
		return prefix + signedText(lowest) + " each"
	}
	return prefix + signedText(lowest) + " to " + signedText(highest) + " each"
}

// signedText formats n as "+2", "0" or "-2".
func signedText(n int) string {
	if n > 0 {
		return "+" + itoa(n)
	}
	return itoa(n)
}

package panes

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// LeadersNow returns the number of partitions that each broker currently leads. The fields that
// describe a change are left at zero.
func LeadersNow(f *frame.Frame) []model.LeaderCount {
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
func DrawLeaderChanges(a area, f *frame.Frame, label string, counts []model.LeaderCount) {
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

	scale := newLeaderScale()
	for _, c := range counts {
		scale.include(c.Broker, max(c.Before, c.After()))
	}

	for y, c := range shown {
		x := a.Put(canvas.Margin, y, plain, fmt.Sprintf("broker %-*d  ", scale.idWidth, c.Broker))
		if c.Before+c.After() == 0 && isKnownDown(f, c.Broker) {
			a.Put(x, y, bad, "down")
		} else {
			drawLeaderChange(a.Sub(x, y, a.W, 1), c, scale)
		}
	}
}

// largestChangeFirst orders brokers by the size of their gain or loss, and then by their leader count.
func largestChangeFirst(a, b model.LeaderCount) int {
	size := func(c model.LeaderCount) int { return max(leaderGain(c), -leaderGain(c)) }
	return cmp.Or(size(b)-size(a), b.Before-a.Before)
}

func isKnownDown(f *frame.Frame, broker int32) bool {
	b := facts.BrokerOf(f, broker)
	return b != nil && !facts.IsUp(b) && b.State != history.BrokerUnknown
}

// drawLeaderChange draws one broker's counts, its gain or loss, and its bar.
func drawLeaderChange(row area, c model.LeaderCount, scale leaderScale) {
	const maxBarWidth = 40

	gain := leaderGain(c)
	changeStyle, changeGlyph := good, "▇"
	if gain < 0 {
		changeStyle, changeGlyph = warn, "░"
	}

	digits := scale.countWidth()
	countsEnd := row.Put(0, 0, plain, fmt.Sprintf("%*d → %*d  ", digits, c.Before, digits, c.After()))
	gainEnd := countsEnd + len("+") + digits
	barStart := gainEnd + columnGap
	barWidth := max(0, min(maxBarWidth, row.W-barStart-canvas.Margin))

	if gain != 0 {
		row.PutRight(gainEnd, 0, changeStyle, signedText(gain))
	}

	// The bar for the smaller count covers the one for the larger, so the change is what sticks out.
	smaller, larger := min(c.Before, c.After()), max(c.Before, c.After())
	row.Put(barStart, 0, changeStyle, words.Bar(changeGlyph, larger, scale.maxLeads, barWidth))
	row.Put(barStart, 0, faint, words.Bar("▇", smaller, scale.maxLeads, barWidth))
}

// omittedBrokersText summarizes the changes of the brokers that have no row of their own.
func omittedBrokersText(omitted []model.LeaderCount) string {
	byGain := func(a, b model.LeaderCount) int { return leaderGain(a) - leaderGain(b) }
	lowest := leaderGain(slices.MinFunc(omitted, byGain))
	highest := leaderGain(slices.MaxFunc(omitted, byGain))

	prefix := text.Plural(len(omitted), "more broker") + ": "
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
		return "+" + text.Itoa(n)
	}
	return text.Itoa(n)
}

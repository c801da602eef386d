package panes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

const LeadersTitle = "Leaders by broker"

// barColumns is how many brokers have room side by side.
func barColumns(w int) int { return max(1, w/30) }

// DrawBrokerBars draws a bar chart of how many partitions each broker leads, with unhealthy brokers first.
func DrawBrokerBars(a area, f *model.Frame) {
	n := min(len(f.Brokers), max(0, a.H-1)*barColumns(a.W))
	info := ""
	if n < len(f.Brokers) {
		info = itoa(n) + " of " + itoa(len(f.Brokers))
	}
	a = a.Title(LeadersTitle, false, info)
	if n == 0 {
		return
	}
	columns := (n + a.H - 1) / a.H
	w := a.W / columns
	most, ids := 1, 0
	for _, b := range f.Brokers {
		most, ids = max(most, b.Leads), max(ids, len(itoa(b.ID)))
	}
	for i, b := range facts.WorstBrokers(f, f.Brokers, n) {
		row, broker := a.Sub(i/a.H*w, i%a.H, w, 1), facts.NewBrokerRow(f, &b)
		st := BrokerStyle(broker)
		x := row.Put(1, 0, st, "broker "+canvas.Pad(itoa(b.ID), ids+1))
		if st != plain || b.Behavior != "" {
			row.Put(x, 0, st, brokerTrouble(broker))
		} else {
			x += len(itoa(most)) + 1
			row.PutRight(x, 0, st, itoa(b.Leads))
			row.Put(x+1, 0, good, words.Bar("▇", b.Leads, most, min(w-x-2, 8*most)))
		}
		row.Place(words.BrokerSubject(b.ID))
	}
}

// brokerTrouble takes the place of a broker's bar.
func brokerTrouble(b *facts.BrokerRow) string {
	text := b.StateText()
	switch {
	case text != model.BrokerLive.Text():
	case b.Said.Unfit != "":
		text = b.Said.Answers
	case b.ReportsTrouble():
		text = "disk failed"
	}
	if b.Leads > 0 {
		text += ", leads " + itoa(b.Leads)
	}
	return text
}

// LeadersNow returns the number of partitions that each broker currently leads. The fields that
// describe a change are left at zero.
func LeadersNow(f *model.Frame) (counts []model.LeaderCount) {
	for _, b := range f.Brokers {
		counts = append(counts, model.LeaderCount{Broker: b.ID, Before: b.Leads})
	}
	return counts
}

func LeaderCount(broker int32, before, after int) model.LeaderCount {
	return model.LeaderCount{Broker: broker, Before: before, Gains: max(0, after-before), Loses: max(0, before-after)}
}

func leaderGain(c model.LeaderCount) int { return c.After() - c.Before }

const (
	NowAndAfter  = "now → after"
	beforeAndNow = "before → now"
)

// DrawLeaders draws each broker's leader count before and after a change. The string argument
// appears in the title to label the two counts, as in "now → after". If there isn't room for every
// broker, DrawLeaders shows those with the largest changes and summarizes the rest.
func DrawLeaders(a area, f *model.Frame, times string, all []model.LeaderCount) {
	title := "Leaders per broker: " + times
	if canvas.Width(title)+frameWidth > a.W {
		title = "Leaders: " + times
	}
	a = a.Title(title, false, "")
	shown, most := all, 1
	if len(all) > a.H && a.H > 0 {
		size := func(c model.LeaderCount) int { return max(leaderGain(c), -leaderGain(c)) }
		sorted := slices.SortedStableFunc(slices.Values(all), func(x, y model.LeaderCount) int { return cmp.Or(size(y)-size(x), y.Before-x.Before) })
		shown = sorted[:a.H-1]
		a.Put(1, a.H-1, faint, otherBrokers(sorted[a.H-1:]))
	}
	ids := 0
	for _, c := range all {
		most, ids = max(most, c.Before, c.After()), max(ids, len(itoa(c.Broker)))
	}
	digits := len(itoa(most))
	for y, c := range shown {
		x := a.Put(1, y, plain, fmt.Sprintf("broker %-*d  ", ids, c.Broker))
		if b := facts.BrokerOf(f, c.Broker); b != nil && !facts.IsUp(b) && b.State != model.BrokerUnknown && c.Before+c.After() == 0 {
			a.Put(x, y, bad, "down")
			continue
		}
		x = a.Put(x, y, plain, fmt.Sprintf("%*d → %*d  ", digits, c.Before, digits, c.After()))
		st, changed := good, "▇"
		if leaderGain(c) < 0 {
			st, changed = warn, "░"
		}
		if gain := leaderGain(c); gain != 0 {
			a.PutRight(x+digits+1, y, st, fmt.Sprintf("%+d", gain))
		}
		x += digits + 1 + columnGap
		const longestBar = 40
		room := max(0, min(longestBar, a.W-x-1))
		a.Put(x, y, st, words.Bar(changed, max(c.Before, c.After()), most, room))
		a.Put(x, y, faint, words.Bar("▇", min(c.Before, c.After()), most, room))
	}
}

func otherBrokers(rest []model.LeaderCount) string {
	byGain := func(x, y model.LeaderCount) int { return leaderGain(x) - leaderGain(y) }
	low, high := leaderGain(slices.MinFunc(rest, byGain)), leaderGain(slices.MaxFunc(rest, byGain))
	signed := func(n int) string { return strings.Replace(fmt.Sprintf("%+d", n), "+0", "0", 1) }
	switch text := model.Plural(len(rest), "more broker") + ": "; {
	case low == 0 && high == 0:
		return text + "no change"
	case low == high:
		return text + signed(low) + " each"
	default:
		return text + signed(low) + " to " + signed(high) + " each"
	}
}

package panes

import (
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A HealthChart records the peak numbers of offline and under-replicated partitions in each
// 10-second interval of the last 15 minutes. It uses a fixed amount of memory.
type HealthChart struct {
	intervals [ChartIntervals]healthInterval
	begun     bool // it has seen a partition online
}

const (
	IntervalMillis = 10_000
	ChartIntervals = 90
	ChartHeight    = 1 + len(chartSeries)*(1+chartBarRows) // with its title
	chartBarRows   = 2
)

// A healthInterval holds the data for one column of a HealthChart.
type healthInterval struct {
	number int64 // counted from 1970; another number means that nothing was seen in this interval
	worst  [len(chartSeries)]int
	gap    bool // the connection was lost in it
}

var chartSeries = [...]struct {
	name  string
	style style
}{{"offline", bad}, {"under-replicated", warn}}

// chartCounts are in the order of chartSeries.
func chartCounts(f *model.Frame) (counts [len(chartSeries)]int, known bool) {
	a := f.Attention
	if a == nil || a.Unknown != "" || facts.IsStale(f) {
		return counts, false
	}
	return [...]int{a.Offline, a.UnderReplicated}, true
}

// Note adds f's counts to the chart. f must show the present, not a point in the history.
func (c *HealthChart) Note(f *model.Frame) {
	counts, known := chartCounts(f)
	isLost := !f.Connection.Connected && f.Attention != nil
	has := func(s model.PartitionState) bool {
		return known && f.Attention.View != nil && f.Attention.View.PartitionCounts[s] > 0
	}
	// The topics of a new lab have no leaders until its controller has started, which is no outage.
	isNewLab := f.Mode == model.LabMode && !c.begun && has(model.NewPartition)
	if f.Now <= 0 || isNewLab || (!known && !isLost) {
		return
	}
	c.begun = c.begun || has(model.OnlinePartition)
	now := c.open(f.Now / IntervalMillis)
	for i, n := range counts {
		now.worst[i] = max(now.worst[i], n)
	}
	now.gap = now.gap || isLost
	if heard := f.Connection.Heard; isLost && heard > 0 { // a silent server is noticed only after a timeout
		for n := max(heard/IntervalMillis+1, now.number-ChartIntervals+1); n < now.number; n++ {
			c.open(n).gap = true
		}
	}
}

// open returns an interval, which takes the place of the oldest one if it is new.
func (c *HealthChart) open(number int64) *healthInterval {
	x := &c.intervals[number%ChartIntervals]
	if x.number != number {
		*x = healthInterval{number: number}
	}
	return x
}

// Draw draws the chart with f's time at the right edge. Each series has its own vertical scale.
func (c *HealthChart) Draw(a area, f *model.Frame) {
	const perMinute = 60_000 / IntervalMillis
	columns := min(a.W-2, ChartIntervals)
	a = a.Title("Health", false, "partitions, last "+itoa((columns+perMinute/2)/perMinute)+" min").Sub(1, 0, columns, a.H)
	shown := make([]healthInterval, max(0, columns))
	for x := range shown {
		number := f.Now/IntervalMillis - int64(columns-1-x)
		if number > 0 && c.intervals[number%ChartIntervals].number == number {
			shown[x] = c.intervals[number%ChartIntervals]
		}
	}
	counts, known := chartCounts(f)
	for i, series := range chartSeries {
		peak := 0
		for _, interval := range shown {
			peak = max(peak, interval.worst[i])
		}
		label := span{plain, "? " + series.name}
		if known {
			label.Text = itoa(counts[i]) + " " + series.name
		}
		if counts[i] > 0 {
			label.Style = series.style
		}
		a.PutLine(0, line{label})
		if peak > 0 {
			a.PutRight(a.W, 0, faint, "max "+words.Rounded(peak))
		}
		bars := a.Take(1 + chartBarRows).Below(1)
		for x, interval := range shown {
			switch {
			case interval.gap:
			case interval.number == 0:
				bars.Put(x, bars.H-1, faint, "·")
			case interval.worst[i] == 0:
				bars.Put(x, bars.H-1, good, eighths[1])
			default:
				drawColumn(bars.Sub(x, 0, 1, bars.H), series.style, interval.worst[i], peak)
			}
		}
	}
}

var eighths = [...]string{" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"}

// drawColumn is always higher than the line for zero.
func drawColumn(a area, st style, n, peak int) {
	const full = len(eighths) - 1
	height := max(2, n*full*a.H/peak)
	for y := a.H - 1; y >= 0 && height > 0; y-- {
		a.Put(0, y, st, eighths[min(height, full)])
		height -= full
	}
}

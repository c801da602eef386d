package panes

import (
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A HealthChart records the peak numbers of offline and under-replicated partitions in each
// 10-second interval of the last 15 minutes. It uses a fixed amount of memory.
//
// Each interval is drawn as one column. A dot means that there is no data, and a blank that the
// connection to ZooKeeper was lost:
//
//	0 offline    max 100
//	              █▄
//	············▁▁██  ▄▁
type HealthChart struct {
	// intervals is a ring buffer. Interval number n is stored at index n % ChartIntervals.
	intervals [ChartIntervals]healthInterval

	sawOnlinePartition bool
}

const (
	IntervalMillis = 10_000 // the length of one interval
	ChartIntervals = 90     // how many intervals a chart keeps

	// ChartHeight is the number of rows that a chart needs.
	ChartHeight = titleRows + len(chartSeries)*seriesRows

	seriesLabelRows = 1
	seriesBarRows   = 2
	seriesRows      = seriesLabelRows + seriesBarRows
)

// A healthInterval holds the data for one column of a HealthChart.
type healthInterval struct {
	number       int64 // its Unix time in milliseconds, divided by IntervalMillis; 0 if it has no data
	peaks        seriesCounts
	disconnected bool // the connection was down at some point in the interval
}

// chartSeries lists the chart's series from top to bottom.
var chartSeries = [...]struct {
	name  string
	style style
}{
	{"offline", bad},
	{"under-replicated", warn},
}

// seriesCounts holds a number of partitions for each entry of chartSeries.
type seriesCounts [len(chartSeries)]int

// currentCounts returns f's count for each series. If the counts are unknown, it returns zeros and false.
func currentCounts(f *frame.Frame) (counts seriesCounts, known bool) {
	attention := f.Attention
	if attention == nil || attention.Unknown != "" || facts.IsStale(f) {
		return seriesCounts{}, false
	}
	return seriesCounts{attention.Offline, attention.UnderReplicated}, true
}

// Record adds f's counts to the chart. f must show the present, not a point in the history.
func (c *HealthChart) Record(f *frame.Frame) {
	counts, known := currentCounts(f)
	disconnected := !f.Connection.Connected && f.Attention != nil
	if f.Now <= 0 || (!known && !disconnected) {
		return
	}

	// The topics of a new lab (a simulated cluster) have no leaders until its controller has
	// started. That isn't an outage, so leave it out of the chart.
	if known && !c.sawOnlinePartition {
		if f.Mode == frame.LabMode && hasPartitionIn(f.Attention.View, model.NewPartition) {
			return
		}
		c.sawOnlinePartition = hasPartitionIn(f.Attention.View, model.OnlinePartition)
	}

	current := c.ensureInterval(f.Now / IntervalMillis)
	for i, n := range counts {
		current.peaks[i] = max(current.peaks[i], n)
	}
	if disconnected {
		current.disconnected = true
		c.backdateDisconnection(f.Connection.Heard, current.number)
	}
}

// hasPartitionIn reports whether any of the cluster's partitions is in the given state. The cluster may be nil.
func hasPartitionIn(cluster *model.View, state model.PartitionState) bool {
	return cluster != nil && cluster.PartitionCounts[state] > 0
}

// backdateDisconnection marks the intervals between the server's last response and the current
// interval as disconnected, because a silent server is noticed only after a timeout. It does
// nothing if the time of that response is unknown.
func (c *HealthChart) backdateDisconnection(lastHeardMillis, current int64) {
	if lastHeardMillis <= 0 {
		return
	}

	firstSilent := lastHeardMillis/IntervalMillis + 1
	oldestKept := current - ChartIntervals + 1
	for number := max(firstSilent, oldestKept); number < current; number++ {
		c.ensureInterval(number).disconnected = true
	}
}

// ensureInterval returns the interval with the given number. If the chart doesn't have it yet, an
// empty interval replaces the old one in its slot.
func (c *HealthChart) ensureInterval(number int64) *healthInterval {
	slot := &c.intervals[number%ChartIntervals]
	if slot.number != number {
		*slot = healthInterval{number: number}
	}
	return slot
}

// Draw draws the chart with f's time at the right edge. Each series has its own vertical scale.
func (c *HealthChart) Draw(a area, f *frame.Frame) {
	const intervalsPerMinute = 60_000 / IntervalMillis

	columns := min(a.W-2*canvas.Margin, ChartIntervals)
	minutes := (columns + intervalsPerMinute/2) / intervalsPerMinute // rounded
	a = a.Title("Health", false, "partitions, last "+text.Itoa(minutes)+" min")
	a = a.Sub(canvas.Margin, 0, columns, a.H)

	intervals := c.lastIntervals(max(0, columns), f.Now)
	counts, known := currentCounts(f)
	for i, series := range chartSeries {
		label := span{plain, "? " + series.name}
		if known {
			label.Text = text.Itoa(counts[i]) + " " + series.name
		}
		if counts[i] > 0 {
			label.Style = series.style
		}
		drawSeries(a.Take(seriesRows), label, intervals, i)
	}
}

// lastIntervals returns the n intervals up to the given time, oldest first. An interval without
// data is the zero value.
func (c *HealthChart) lastIntervals(n int, nowMillis int64) []healthInterval {
	intervals := make([]healthInterval, n)
	first := nowMillis/IntervalMillis - int64(n-1)
	for i := range intervals {
		number := first + int64(i)
		if number > 0 && c.intervals[number%ChartIntervals].number == number {
			intervals[i] = c.intervals[number%ChartIntervals]
		}
	}
	return intervals
}

// drawSeries draws the label and the bars of chartSeries[series].
func drawSeries(a area, label span, intervals []healthInterval, series int) {
	highest := 0
	for _, interval := range intervals {
		highest = max(highest, interval.peaks[series])
	}

	a.PutLine(0, line{label})
	if highest > 0 {
		a.PutRight(a.W, 0, faint, "max "+words.RoundedCount(highest))
	}

	bars := a.Below(seriesLabelRows)
	bottom := bars.H - 1
	for x, interval := range intervals {
		count := interval.peaks[series]
		switch {
		case interval.disconnected:
			// Leave a gap in the chart.
		case interval.number == 0:
			bars.Put(x, bottom, faint, "·")
		case count == 0:
			bars.Put(x, bottom, good, eighthBlocks[baselineEighths])
		default:
			drawVerticalBar(bars.Sub(x, 0, 1, bars.H), chartSeries[series].style, count, highest)
		}
	}
}

// eighthBlocks[n] fills the lower n eighths of a cell.
var eighthBlocks = [...]string{" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"}

const (
	eighthsPerRow   = 8
	baselineEighths = 1 // the height of the line that stands for zero
)

// drawVerticalBar draws a bar for a positive count, scaled so that the highest count fills the
// area. Even the shortest bar rises above the line for zero.
func drawVerticalBar(a area, st style, count, highest int) {
	eighths := max(baselineEighths+1, count*eighthsPerRow*a.H/highest)
	for y := a.H - 1; y >= 0 && eighths > 0; y-- {
		a.Put(0, y, st, eighthBlocks[min(eighths, eighthsPerRow)])
		eighths -= eighthsPerRow
	}
}

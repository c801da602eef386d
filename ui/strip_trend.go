package ui

import (
	"slices"

	"kstate/model"
)

// A sparkline covers two minutes.
const (
	trendCells  = 6
	trendMillis = 20_000
)

// trend is a count at the end of each period. The last one is the present.
type trend []int

// healthTrends are those that the health strip shows.
type healthTrends struct {
	offline, underReplicated trend
	began                    int64 // the last period
}

// note takes a frame of the present. A time in which the health is not known ends the trends.
func (t *healthTrends) note(f *model.Frame) {
	a := f.Attention
	if a == nil || a.Unknown != "" || isStale(f) {
		*t = healthTrends{}
		return
	}
	if t.offline == nil {
		for c := range a.All {
			if f.Mode == model.LabMode && c.Is(model.FindingPartitionNotInitialized) { // the lab is still starting
				return
			}
		}
		*t = healthTrends{trend{a.Offline}, trend{a.UnderReplicated}, f.Now - trendMillis}
	}
	periods := max(0, f.Now-t.began) / trendMillis
	t.began += periods * trendMillis
	t.offline = t.offline.advanced(periods, a.Offline)
	t.underReplicated = t.underReplicated.advanced(periods, a.UnderReplicated)
}

func (t trend) advanced(periods int64, count int) trend {
	for range min(periods, trendCells) {
		t = append(t, t[len(t)-1])
	}
	t[len(t)-1] = count
	return t[max(0, len(t)-trendCells):]
}

// sparkline begins with a space. It is empty until the count has changed, or a period has passed,
// and if it was zero all the time.
func (t trend) sparkline() string {
	if len(t) == 0 || len(t) == 2 && t[0] == t[1] || slices.Max(t) == 0 {
		return ""
	}
	levels, most := []rune("▁▂▃▄▅▆"), slices.Max(t)
	cells := []rune{' '}
	for _, n := range t {
		cells = append(cells, levels[(n*(len(levels)-1)+most-1)/most])
	}
	return string(cells)
}

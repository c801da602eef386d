package ui

import (
	"errors"
	"math"
	"time"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/words"
)

// returnsToNow tells that the past is the last thing that esc can leave.
func (d *dashboard) returnsToNow() bool {
	return d.frame.Past != nil && !d.frame.Mode.Replays() && d.backStack.isEmpty() && d.view == &d.home && !d.zoomed
}

// ahead tells that a record has not happened yet at the moment on the screen.
func ahead(f *model.Frame, record int) bool { return f.Past != nil && record >= f.Past.Record }

// lookAtCursor moves the screen to the moment under the cursor of a log. The last row of a whole log is now.
func (d *dashboard) lookAtCursor(v view) {
	n := model.Now
	switch v {
	case &d.records:
		if r, ok := d.records.current(d.frame); ok && (d.records.moved || d.records.found != nil) {
			n = r.Number
		}
	case &d.episodes:
		if e, ok := d.episodes.current(d.frame); ok && (d.episodes.moved || d.episodes.found != nil) {
			n = e.Done()
		}
	case &d.deletion:
		d.followCursor()
		return
	default:
		return
	}
	if n < d.frame.History.First {
		d.notify(model.Warn, "that moment is no longer in memory; showing the oldest available")
	}
	d.sendCommand(model.LookAt{Record: n})
	d.drivingLog = v
}

// syncLogCursors moves the cursors of the logs to the moment of a new frame.
func (d *dashboard) syncLogCursors(f *model.Frame) {
	record := func(f *model.Frame) int {
		if f.Past == nil {
			return model.Now
		}
		return f.Past.Record
	}
	n := record(f)
	if n == record(d.frame) {
		return
	}
	episode, _ := episodeSource{f.History.Episodes}.Before(n)
	if d.drivingLog != &d.records {
		d.records.choose(min(n, f.History.End()))
		d.records.moved = f.Past != nil
	}
	if d.drivingLog != &d.episodes {
		d.episodes.choose(episode)
		d.episodes.moved = f.Past != nil
	}
}

// pastText says in the first row which time the screen shows.
func (d *dashboard) pastText() string {
	f := d.frame
	at := time.UnixMilli(f.Now).In(d.zone)
	if f.Mode.Replays() {
		return at.Format(" 2006-01-02 15:04:05.000 ")
	}
	return at.Format(" 15:04:05, ") + words.Duration(f.Present().Now-f.Now) + " ago "
}

// atReplayEnd tells that the screen shows the last moment of a replay.
func atReplayEnd(f *model.Frame) bool {
	if f.Past == nil {
		return false
	}
	_, end := f.History.Record(f.Past.Record).Input.(*model.ReplayEnd)
	return end
}

// drawTimeline shows where the moment is among the records, and where there was trouble. A click goes there.
func (d *dashboard) drawTimeline(a area) {
	p, h := d.frame.Past, d.frame.History
	first := d.clock(h.At(0).At) + " "
	w := a.W - 2*len(first) // a time at each end
	if w < len(first) {
		return
	}
	x := a.Put(0, 0, faint, first)
	cell := func(record int) int { return (record - h.First) * (w - 1) / max(h.N-1, 1) }
	at := cell(p.Record)
	a.Fill(x, 0, w, border, "─")
	a.Fill(x, 0, at, warn, "━")
	for i := h.Episodes.Search(h.First); i < h.Episodes.Len(); i++ {
		if e := h.Episodes.At(i); e.Trouble {
			a.Put(x+cell(min(e.Done(), h.End()-1)), 0, bad, "✗")
		}
	}
	a.Put(x+at, 0, strong, "►")
	a.Put(x+w+1, 0, faint, d.clock(h.At(h.N-1).At))
	for i := range w {
		onClick(a.Sub(x+i, 0, 1, 1), sends(model.LookAt{Record: h.First + (i*(h.N-1)+w-2)/(w-1)}))
	}
}

func newGoToTime(d *dashboard) dialog {
	return &form{name: "Go to a time", yes: "go", fields: []formField{newField("time", "", "03:12:05, -1s or +2m")},
		about: []string{"Enter a time of day (date optional) or a relative offset."},
		build: func(d *dashboard, v []string) (model.Command, error) {
			h := d.frame.History
			at, err := timeNear(v[0], time.UnixMilli(d.frame.Now).In(d.zone))
			if err == nil && h.N > 0 && at.Unix() < h.At(0).At/1000 {
				err = errors.New("the history begins at " + time.UnixMilli(h.At(0).At).In(d.zone).Format(time.DateTime))
			}
			return model.LookAt{Record: h.After(at.UnixMilli()), Time: at.UnixMilli()}, err
		}}
}

// timeNear reads a time. One without a date is the nearest such time.
func timeNear(text string, near time.Time) (time.Time, error) {
	if by, err := time.ParseDuration(text); err == nil {
		return near.Add(by), nil
	}
	switch at, daily, err := query.ParseTime(text, near); {
	case errors.Is(err, query.ErrNoTime):
		return near, errors.New("enter a time such as 03:12:05, 2026-12-17 03:12 or -1s")
	case err != nil:
		return near, err
	case daily:
		return at.AddDate(0, 0, int(math.Round(near.Sub(at).Hours()/24))), nil
	default:
		return at, nil
	}
}

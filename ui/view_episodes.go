package ui

import (
	"slices"
	"strings"
	"time"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// episodeList is the collapsed view of the log. Each row summarizes one model.Episode, such as a
// controller event and its outcome.
type episodeList struct {
	filteredList[int, episodeRow] // by the first record
	zone                          *time.Location
}

type episodeRow struct {
	*model.Episode
	history *model.HistoryView
}

var episodeRows = &rowKind[int, episodeRow]{
	noun: "event",
	fields: query.Fields[episodeRow]{
		{Name: "text", About: "the event, its effects, and its entries", Text: episodeRow.searched},
		{Name: "bad", About: "something failed or went offline", Flag: episodeRow.bad},
		{Name: "broker", About: "a broker involved in the event", One: true, Brokers: func(e episodeRow) (ids []int32) {
			for i := range e.Effects {
				ids = append(ids, e.Effects[i].Brokers...)
			}
			for _, c := range e.ISRChanges {
				ids = append(ids, c.Broker)
			}
			return append(ids, e.Gone...)
		}},
	},
	source: func(f *model.Frame) rowSource[int] { return episodeSource{f.History.Episodes} },
	row: func(f *model.Frame, first int) episodeRow {
		all := f.History.Episodes
		return episodeRow{all.At(all.Search(first)), &f.History}
	},
	bad: episodeRow.bad,
}

// An episodeSource is a rowSource of episodes, each keyed by the number of its first record.
type episodeSource struct{ model.Episodes }

func (s episodeSource) at(i int) (int, bool) {
	if i < 0 || i >= s.Len() {
		return 0, false
	}
	return s.At(i).First, true
}

func (s episodeSource) Compare(a, b int) int     { return a - b }
func (s episodeSource) Has(k int) bool           { n, ok := s.at(s.Search(k)); return ok && n == k }
func (s episodeSource) First() (int, bool)       { return s.at(0) }
func (s episodeSource) Last() (int, bool)        { return s.at(s.Len() - 1) }
func (s episodeSource) After(k int) (int, bool)  { return s.at(s.Search(k + 1)) }
func (s episodeSource) Before(k int) (int, bool) { return s.at(s.Search(k) - 1) }

func (e episodeRow) bad() bool { return e.Trouble || e.Gone != nil }

// summary is the cause and its outcomes in one line.
func (e episodeRow) summary() line {
	cause := span{plain, narration.EpisodeTitle(e.Episode)}
	if e.bad() {
		cause.Style = strong
	}
	l := append(line{cause}, narration.OutcomesOf(e.Episode)...)
	separator := ": "
	for i := range len(l) - 1 {
		l[i].Text += separator
		separator = ", "
	}
	return l
}

// brief is the summary with the outcomes that fit into w columns, and at least the first.
func (e episodeRow) brief(w int) line {
	whole := e.summary()
	l := whole
	for n := len(whole) - 1; n > 1 && canvas.Width(l.Text()) > w; n-- {
		l = append(slices.Clip(whole[:n]), span{faint, canvas.Ellipsis})
	}
	return l
}

// searched also has the records, because an effect names only the first of its partitions.
func (e episodeRow) searched() string {
	var b strings.Builder
	b.WriteString(e.summary().Text())
	for i := max(e.First, e.history.First); i <= e.Last; i++ {
		b.WriteString("\n" + dump.RecordLine(e.history.At(i-e.history.First)).Text)
	}
	return b.String()
}

func (l *episodeList) cells(f *model.Frame) []string {
	if e, ok := l.current(f); ok {
		return []string{e.summary().Text()}
	}
	return nil
}

func (l *episodeList) keys() []binding {
	return append(stepKeys(),
		binding{Binding: bind("expand", "enter"), does: "show the event's entries: every call, write and request", footer: viewing, disabled: noRecord, run: unfold},
		followKey(&l.list))
}

func unfold(d *dashboard) {
	e, _ := d.episodes.current(d.frame)
	name := narration.EpisodeTitle(e.Episode)
	if e.First < d.frame.History.First {
		name += " (entries were dropped)"
	}
	d.goTo(&d.records, d.records.narrow(&scope[recordRow]{name, func(f *model.Frame) func(recordRow) bool {
		last := e.Last
		if episodeRows.source(f).Has(e.First) { // it may have gone on
			last = episodeRows.row(f, e.First).Last
		}
		return func(r recordRow) bool { return r.Number >= e.First && r.Number <= last }
	}}))
	d.records.choose(e.First)
}

// drawEntries shows the first entries of an event, in a pane that has no keys.
func (d *dashboard) drawEntries(a area, e episodeRow) {
	first := max(e.First, e.history.First)
	kept := max(0, e.Last+1-first)
	shown := min(kept, a.H-1)
	info := itoa(shown) + " of " + itoa(e.Last+1-e.First)
	if first > e.First {
		info += ", entries were dropped"
	}
	if shown < kept {
		info += "; enter expands"
	}
	a = a.Pane("Selected event's entries", false, info)
	for y := range shown {
		d.records.drawRecord(a, y, query.RecordAt(e.history, first+y).Record, 0, ahead(d.frame, first+y))
	}
}

func (l *episodeList) chosen(*model.Frame) model.Subject { return model.Subject{} }

// effectsHeight is the least height at which the outcomes of an event may take several rows.
const effectsHeight = 10

func (l *episodeList) draw(a area, f *model.Frame, focused bool) {
	shown := f
	s, f := l.shown(f)
	l.settle(s)
	info := l.info(f.History.Episodes.Len())
	if f.History.Episodes.Dropped > 0 {
		info += ", " + itoa(f.History.Episodes.Dropped) + " older ones dropped"
	}
	a = a.Pane("Recent events", focused, info+l.scrolledBack())
	l.drawBlocks(a, s, focused, func(first int) []line {
		e := l.kind.row(f, first)
		clock := span{faint, time.UnixMilli(e.At).In(l.zone).Format("15:04:05") + " "}
		if ahead(shown, first) {
			return []line{{clock, {faint, "later: " + narration.EpisodeTitle(e.Episode)}}}
		}
		if canvas.Margin+a.W < narrowPane { // beside other panes
			const maxRows = 3
			text := words.FitNames(f.Cluster(), e.summary(), a.W)
			return canvas.CutLines(canvas.Wrap(append(line{clock}, text...), a.W, keyGap), maxRows)
		}
		if a.H < effectsHeight {
			return canvas.Wrap(append(line{clock}, e.brief(a.W-len(clock.Text))...), a.W, len(clock.Text))
		}
		return canvas.Wrap(append(line{clock}, e.summary()...), a.W, len(clock.Text))
	})
	if f.Mode.Replays() {
		l.drawEmpty(a, "no events were recorded")
	} else {
		l.drawEmpty(a, "none since kstate started")
	}
}

package ui

import (
	"slices"
	"strings"
	"time"

	"kstate/internal/query"
	"kstate/model"
)

// episodeList is the folded log: a line for each cause, with its effects below it.
type episodeList struct {
	finder[int, episodeRow] // by the first record
	zone                    *time.Location
}

type episodeRow struct {
	*model.Episode
	history *model.HistoryView
}

var episodeRows = &rowKind[int, episodeRow]{
	noun: "event",
	fields: query.Fields[episodeRow]{
		{Name: "text", About: "the event, its effects, and its records", Text: episodeRow.searched},
		{Name: "bad", About: "something failed or went offline", Flag: episodeRow.bad},
		{Name: "broker", About: "a broker that had a part in it", One: true, Brokers: func(e episodeRow) (ids []int32) {
			for i := range e.Effects {
				ids = append(ids, e.Effects[i].Brokers...)
			}
			return ids
		}},
	},
	source: func(f *model.Frame) rowSource[int] { return episodeSource{f.History.Episodes} },
	row: func(f *model.Frame, first int) episodeRow {
		all := f.History.Episodes
		return episodeRow{all.At(all.Search(first)), &f.History}
	},
	bad: episodeRow.bad,
}

// episodeSource has the first record of each episode.
type episodeSource struct{ model.Episodes }

func (s episodeSource) at(i int) (int, bool) {
	if i < 0 || i >= s.Len() {
		return 0, false
	}
	return s.At(i).First, true
}

func (s episodeSource) compare(a, b int) int     { return a - b }
func (s episodeSource) has(k int) bool           { n, ok := s.at(s.Search(k)); return ok && n == k }
func (s episodeSource) first() (int, bool)       { return s.at(0) }
func (s episodeSource) last() (int, bool)        { return s.at(s.Len() - 1) }
func (s episodeSource) after(k int) (int, bool)  { return s.at(s.Search(k + 1)) }
func (s episodeSource) before(k int) (int, bool) { return s.at(s.Search(k) - 1) }

func (e episodeRow) bad() bool { return e.Trouble }

// summary is the cause and its effects in one line.
func (e episodeRow) summary() line {
	l := line{{strong, episodeTitle(e.Episode)}}
	for i, x := range effectLines(e.Episode) {
		l = append(l, span{faint, [...]string{": ", "; "}[min(i, 1)]}, x[0])
	}
	return l
}

// brief is the summary with the effects that fit into w columns. It counts the others.
func (e episodeRow) brief(w int) line {
	l := e.summary()
	for n := len(l); n > 1; n -= 2 { // each effect has a separator
		short := slices.Clip(l[:n])
		if n < len(l) {
			short = append(short, span{faint, "; " + itoa((len(l)-n)/2) + " more"})
		}
		if width(short.text()) <= w {
			return short
		}
	}
	counted := line{l[0], {faint, ": " + model.Plural(len(l)/2, "effect")}}
	if len(l) > 1 && width(counted.text()) <= w {
		return counted
	}
	return l[:1]
}

// block is the cause with its effects below it. Without allReasons, it has only those that take no further row.
func (e episodeRow) block(clock span, w int, allReasons bool) []line {
	out, effects := wrap(line{clock, {strong, episodeTitle(e.Episode)}}, w, len(clock.text)), effectLines(e.Episode)
	for i, x := range effects {
		branch := "├ "
		if i == len(effects)-1 {
			branch = "╰ "
		}
		margin := span{faint, pad("", len(clock.text)) + branch}
		rows := wrap(line{margin, x[0]}, w, width(margin.text))
		if strings.TrimSpace(x[1:].text()) != "" {
			if whole := wrap(append(line{margin}, x...), w, width(margin.text)); allReasons || len(whole) == len(rows) {
				rows = whole
			}
		}
		out = append(out, rows...)
	}
	return out
}

// searched also has the records, because an effect names only the first of its partitions.
func (e episodeRow) searched() string {
	var b strings.Builder
	b.WriteString(e.summary().text())
	for i := max(e.First, e.history.First); i <= e.Last; i++ {
		b.WriteString("\n" + recordLine(e.history.At(i-e.history.First)).text)
	}
	return b.String()
}

func (l *episodeList) cells(f *model.Frame) []string {
	if e, ok := l.current(f); ok {
		return []string{e.summary().text()}
	}
	return nil
}

func (l *episodeList) keys() []binding {
	return append(stepKeys(),
		binding{Binding: bind("unfold", "enter"), does: "show the event's records: every call, write and request", footer: viewing, disabled: noRecord, run: unfold},
		followKey(&l.list))
}

func unfold(d *dashboard) {
	e, _ := d.episodes.current(d.frame)
	name := episodeTitle(e.Episode)
	if e.First < d.frame.History.First {
		name += " (records were dropped)"
	}
	d.goTo(&d.records, d.records.narrow(&scope[recordRow]{name, func(f *model.Frame) func(recordRow) bool {
		last := e.Last
		if episodeRows.source(f).has(e.First) { // it may have gone on
			last = episodeRows.row(f, e.First).Last
		}
		return func(r recordRow) bool { return r.Number >= e.First && r.Number <= last }
	}}))
	d.records.choose(e.First)
}

func (l *episodeList) chosen(*model.Frame) model.Subject { return model.Subject{} }

// effectsHeight is the least height at which effects have rows of their own.
const effectsHeight = 10

func (l *episodeList) draw(a area, f *model.Frame, focused bool) {
	shown := f
	s, f := l.shown(f)
	l.settle(s)
	info := l.info(f.History.Episodes.Len())
	if f.History.Episodes.Dropped > 0 {
		info += ", " + itoa(f.History.Episodes.Dropped) + " older ones dropped"
	}
	a = a.title("Recent events", focused, info+l.scrolledBack())
	l.drawBlocks(a, s, focused, func(first int) []line {
		e := l.kind.row(f, first)
		clock := span{faint, time.UnixMilli(e.At).In(l.zone).Format("15:04:05") + " "}
		if ahead(shown, first) {
			return []line{{clock, {faint, "later: " + episodeTitle(e.Episode)}}}
		}
		if a.h < effectsHeight {
			return wrap(append(line{clock}, e.brief(a.w-len(clock.text))...), a.w, len(clock.text))
		}
		if whole := e.block(clock, a.w, focused); !focused || len(whole) <= a.h {
			return whole
		}
		return e.block(clock, a.w, false)
	})
	if f.Mode.Replays() {
		l.drawEmpty(a, "no event was recorded")
	} else {
		l.drawEmpty(a, "nothing has happened since kstate started")
	}
}

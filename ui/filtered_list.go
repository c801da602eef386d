package ui

import (
	"cmp"
	"iter"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
)

// A rowKind describes the rows of a list. K is a row's key, which is stable across frames, and R is
// the row's data in a given frame. The functions are also called from background goroutines, so
// they must not access anything but their arguments.
type rowKind[K, R any] struct {
	noun   string
	fields query.Fields[R]
	source func(*model.Frame) rowSource[K]
	row    func(*model.Frame, K) R // of a key that the source has
	bad    func(R) bool            // n goes to the next such row

	// The rest is optional.
	all      func(*model.Frame) iter.Seq2[K, R] // quicker than walking the source
	heading  func(R) bool                       // no filter hides such a row
	unsorted func(R) bool                       // such rows stay at the end, in their order
	columns  []gridColumn[R]
	optional []string                                 // fields whose columns appear only while a row has a value
	spare    []string                                 // fields whose columns go, in this order, before a name is cut
	short    func(v *model.View, key K, w int) string // the first column, if it is a name that may be too long
	// rank sets source and all, for a kind whose worst rows come first. Without by, they are in their own order.
	rank func(k *rowKind[K, R], f *model.Frame, by *model.Services)
	// sameOrder reports whether sorting by a field would give the same rows for both frames.
	sameOrder func(by *query.Field[R], before, f *model.Frame) bool
}

func (k *rowKind[K, R]) each(f *model.Frame) iter.Seq2[K, R] {
	if k.all != nil {
		return k.all(f)
	}
	return func(yield func(K, R) bool) {
		s := k.source(f)
		for key, ok := s.First(); ok && yield(key, k.row(f, key)); {
			key, ok = s.After(key)
		}
	}
}

// A selection determines which rows a list shows and how they are sorted.
type selection[R any] struct {
	query    string // a valid one
	scope    *scope[R]
	by       *query.Field[R] // nil for the order of the source
	reversed bool
}

// A scope restricts a list to a named subset of its rows. Examples are the partitions affected by a
// problem and the partitions in a given state.
type scope[R any] struct {
	name string
	in   func(*model.Frame) func(R) bool
}

// A filteredList is a list that can be filtered and sorted. Because frames are immutable, it can do
// this work in the background and show the previous result in the meantime.
type filteredList[K comparable, R any] struct {
	list[K]
	selection[R]
	kind *rowKind[K, R]
	wake func() // draws the screen again; without it, the screen waits for each search

	typed   string // the filter; while it is invalid, the last valid one applies
	invalid error
	found   *search[K, R]
	running *search[K, R]
	polled  *model.Frame // the rows change only with the frame or the selection
	widths  []int        // that the columns have needed so far

	ranked  bool
	ranking *model.Services // by which the rows are ordered
}

func (l *filteredList[K, R]) init(kind *rowKind[K, R], wake func()) { l.kind, l.wake = kind, wake }

// A search computes and holds the filtered, sorted rows for one frame and selection.
type search[K comparable, R any] struct {
	selection[R]
	frame          *model.Frame
	began          time.Time
	given          atomic.Bool // given up
	done           chan struct{}
	sliceSource[K] // when done
	duration       time.Duration
	unknown        int    // rows of which nobody can tell whether they match
	why            string // that is so
}

const (
	searchWait  = 4 * time.Millisecond // for which the screen waits for a search
	searchShare = 4                    // a slow search is repeated after that many times its duration
)

// shown returns the rows, and the frame to draw them from, which may be a little older than f.
func (l *filteredList[K, R]) shown(f *model.Frame) (rowSource[K], *model.Frame) {
	l.rank(f)
	if l.running != nil && l.running.selection != l.selection {
		l.running.given.Store(true)
		l.running = nil
	}
	if l.selection == (selection[R]{}) {
		l.found = nil
		return l.kind.source(f), f
	}
	if l.isStillSorted(f) {
		l.found.frame = f
	}
	if l.polled != f || l.running == nil && l.searching() { // not in the middle of a key
		l.polled = f
		l.poll()
		if l.running == nil && l.stale(f) {
			l.start(f)
			l.poll()
		}
	}
	if l.found == nil {
		return sliceSource[K]{order: l.kind.source(f).Compare}, f
	}
	return l.found.sliceSource, l.found.frame
}

// isStillSorted reports whether the last search only sorted the rows, and its order holds for f.
func (l *filteredList[K, R]) isStillSorted(f *model.Frame) bool {
	onlySorts := l.query == "" && l.scope == nil
	isIdle := l.running == nil && !l.searching()
	return onlySorts && isIdle && l.kind.sameOrder != nil && l.kind.sameOrder(l.by, l.found.frame, f)
}

// poll takes the result of a search that has ended.
func (l *filteredList[K, R]) poll() {
	if l.running == nil {
		return
	}
	select {
	case <-l.running.done:
		l.finish()
	default:
	}
}

func (l *filteredList[K, R]) stale(f *model.Frame) bool {
	s := l.found
	switch {
	case l.searching():
		return true
	case s.frame == f:
		return false
	case s.duration < searchWait || l.wake == nil:
		return true
	}
	same := s.frame.History.End() == f.History.End() && s.frame.Position == f.Position && s.frame.Attention == f.Attention && s.frame.Progress == f.Progress && reflect.DeepEqual(s.frame.Brokers, f.Brokers)
	return !same && time.Since(s.began) > searchShare*s.duration
}

// searching tells that the rows of the selection are not there yet.
func (l *filteredList[K, R]) searching() bool {
	return l.selection != (selection[R]{}) && (l.found == nil || l.found.selection != l.selection)
}

func (l *filteredList[K, R]) start(f *model.Frame) {
	s, kind, wake := &search[K, R]{selection: l.selection, frame: f, began: time.Now(), done: make(chan struct{})}, l.kind, l.wake
	l.running = s
	if wake == nil {
		s.run(kind)
		return
	}
	go s.run(kind)
	select {
	case <-s.done:
	case <-time.After(searchWait):
		go func() { <-s.done; wake() }()
	}
}

// finish waits for the search that is running.
func (l *filteredList[K, R]) finish() {
	if l.running != nil {
		<-l.running.done
		l.set = l.set && !(l.searching() && l.found != nil) // the cursor was on the rows of another selection
		l.found, l.running = l.running, nil
	}
}

// A sortable pairs a row's key with the values that it is sorted by.
type sortable[K any] struct {
	unsorted int // 1 or 0
	key      K
	number   int
	text     string
}

func (s *search[K, R]) run(kind *rowKind[K, R]) {
	defer close(s.done)
	matches, _ := kind.fields.Compile(s.query) // it is valid
	unknown := kind.fields.Unknown(s.query)
	in := func(R) bool { return true }
	if s.scope != nil {
		in = s.scope.in(s.frame)
	}
	for key, r := range kind.each(s.frame) {
		if s.given.Load() {
			return
		}
		if why := unknown(r); why != "" && in(r) {
			s.unknown, s.why = s.unknown+1, why
		}
		if in(r) && matches(r) || kind.heading != nil && kind.heading(r) {
			s.rows = append(s.rows, key)
		}
	}
	s.order = kind.source(s.frame).Compare
	if s.by != nil {
		s.sort(kind)
	}
	s.duration = time.Since(s.began)
}

func (s *search[K, R]) sort(kind *rowKind[K, R]) {
	all := kind.source(s.frame)
	of := func(key K) sortable[K] {
		x := sortable[K]{key: key}
		if kind.unsorted != nil && all.Has(key) && kind.unsorted(kind.row(s.frame, key)) {
			x.unsorted = 1
		} else if s.by != &kind.fields[0] && all.Has(key) { // the source is sorted by name, with 9 before 10
			r := kind.row(s.frame, key)
			x.number, x.text = s.by.Key(r)
			if s.by.Unknown != nil && s.by.Unknown(r) != "" {
				x.unsorted = 1
			}
		}
		return x
	}
	order := func(a, b sortable[K]) int {
		if a.unsorted+b.unsorted > 0 {
			return cmp.Or(a.unsorted-b.unsorted, all.Compare(a.key, b.key))
		}
		if s.reversed {
			a, b = b, a
		}
		return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.text, b.text), all.Compare(a.key, b.key))
	}
	list := make([]sortable[K], len(s.rows))
	for i, key := range s.rows {
		list[i] = of(key)
	}
	slices.SortFunc(list, order)
	place := make(map[K]int, len(list)) // each frame compares rows many times, and building them is slow
	for i := range list {
		s.rows[i] = list[i].key
		place[list[i].key] = i
	}
	s.order = func(a, b K) int {
		i, hasA := place[a]
		j, hasB := place[b]
		if hasA && hasB {
			return i - j
		}
		return order(of(a), of(b))
	}
}

// searchable is the interface through which key handlers operate on any view's filteredList.
type searchable interface {
	filterable
	await(f *model.Frame)
	fieldHelp() [][2]string
	titles() []string
	sortBy(column int)
	nextBad(f *model.Frame) bool
	cells(f *model.Frame) []string
	unscope() (undo func())
	rankAgain()
	forget()
}

func (l *filteredList[K, R]) filter() (string, error) { return l.typed, l.invalid }

func (l *filteredList[K, R]) setFilter(text string) {
	l.moved = l.moved || l.kind.rank != nil && l.typed != "" && text == "" // the row that was found stays selected
	l.typed = text
	_, l.invalid = l.kind.fields.Compile(text)
	if l.invalid == nil {
		l.query = text
	}
}

// await waits for the rows of a new selection, so that the next key acts on them.
func (l *filteredList[K, R]) await(f *model.Frame) {
	l.shown(f)
	if l.searching() {
		l.finish()
	}
}

// forget drops what was found, because the screen shows another cluster now.
func (l *filteredList[K, R]) forget() { l.found, l.running, l.polled = nil, nil, nil }

func (l *filteredList[K, R]) fieldHelp() (out [][2]string) {
	for _, f := range l.kind.fields {
		out = append(out, [2]string{f.Name, f.About})
	}
	return out
}

// narrow shows all rows of a scope, or with nil all rows. undo brings back what was shown before.
func (l *filteredList[K, R]) narrow(s *scope[R]) (undo func()) {
	before := *l
	before.forget()
	*l = filteredList[K, R]{list: list[K]{follows: l.follows}, kind: l.kind, wake: l.wake, selection: selection[R]{scope: s}}
	return func() { *l = before }
}

func (l *filteredList[K, R]) unscope() (undo func()) {
	if l.scope == nil {
		return nil
	}
	return l.narrow(nil)
}

func (l *filteredList[K, R]) move(f *model.Frame, m canvas.Movement) {
	s, _ := l.shown(f)
	l.list.move(s, m)
	if m == canvas.MoveHome && l.kind.rank != nil {
		l.moved = false
	}
}

// current is the row under the cursor.
func (l *filteredList[K, R]) current(f *model.Frame) (r R, ok bool) {
	s, f := l.shown(f)
	if !l.settle(s) {
		return r, false
	}
	return l.kind.row(f, l.cursor), true
}

// nextBad moves the cursor to the next bad row, and around at the end. It is false if there is none.
func (l *filteredList[K, R]) nextBad(f *model.Frame) bool {
	s, f := l.shown(f)
	if !l.settle(s) {
		return false
	}
	if l.found != nil {
		at, _ := l.found.find(l.cursor)
		for i := range l.found.rows {
			if key := l.found.rows[(at+1+i)%len(l.found.rows)]; l.kind.bad(l.kind.row(f, key)) {
				l.choose(key)
				return true
			}
		}
		return false
	}
	from, any := l.cursor, false
	for key, r := range l.kind.each(f) {
		if !l.kind.bad(r) {
			continue
		}
		later := s.Compare(key, from) > 0
		if later || !any {
			l.choose(key)
		}
		any = true
		if later {
			break
		}
	}
	return any
}

// info is the text in the title of a list of n rows: how many are shown, and why.
func (l *filteredList[K, R]) info(n int) string {
	info := model.Plural(n, l.kind.noun)
	if l.found != nil && l.kind.heading == nil && (l.scope != nil || l.query != "") {
		info = itoa(len(l.found.rows)) + " of " + info
	}
	if l.scope != nil {
		info += ": " + l.scope.name
	}
	if l.query != "" {
		info += ", filter " + l.query
	}
	if l.searching() {
		info += " (searching)"
	} else if l.found != nil && l.found.unknown > 0 {
		info += ", unknown for " + itoa(l.found.unknown)
	}
	return info
}

// drawEmpty explains a list without rows. why is for one that has none at all.
func (l *filteredList[K, R]) drawEmpty(a area, why string) {
	switch {
	case len(l.visible) > 0:
		return
	case l.searching():
		why = "searching …"
	case l.found != nil && l.found.unknown > 0:
		a.PutText(warn, "Unknown for "+model.Plural(l.found.unknown, l.kind.noun)+": "+l.found.why)
		return
	case l.query != "":
		why = "nothing matches " + l.query + " (esc clears the filter)"
	case l.scope != nil:
		why = "none left (esc to go back)"
	}
	a.Put(0, 0, faint, why)
}

// rank keeps the worst row first, and the cursor on it. Once the operator has moved the cursor, the rows stay
// where they are until rankAgain.
func (l *filteredList[K, R]) rank(f *model.Frame) {
	if l.kind.rank == nil || l.ranked && l.moved {
		return
	}
	by := facts.ServicesOf(f)
	if l.by != nil {
		by = nil
	}
	if !l.ranked || by != l.ranking {
		l.kind = new(*l.kind) // a search may be using the old one
		l.kind.rank(l.kind, f, by)
	}
	l.ranked, l.ranking, l.set = true, by, l.set && l.moved
}

func (l *filteredList[K, R]) rankAgain() { l.ranked = false }

// rankInfo is the end of the list's title.
func (l *filteredList[K, R]) rankInfo(f *model.Frame) string {
	switch now := facts.WorstFirst(f).Troubled(); {
	case l.kind.rank == nil || l.by != nil || now == nil:
		return ""
	case l.ranking != facts.ServicesOf(f) && !slices.Equal(now, facts.TopicSource{By: l.ranking}.Troubled()):
		return "; g sorts worst first"
	}
	return ", worst first"
}

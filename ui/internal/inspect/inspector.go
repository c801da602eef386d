package inspect

import (
	"slices"
	"strings"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
)

// An Inspector holds the state of the Inspect tab. SetFrame must be called before any other method
// except Reveal and SetQuery.
type Inspector struct {
	zone *time.Location

	frame      *model.Frame
	inspection *model.Inspection // the last one that has come; nil before the first
	tree       *statetree.Tree
	rows       map[statetree.ID]*row // of that tree, as far as they were drawn
	sheets     map[sheetKey][]line   // likewise
	payloads   payloads

	open      map[statetree.ID]bool
	cursor    statetree.ID
	y, height int           // the cursor's line in the window, and the lines of that
	reading   bool          // the details have the keyboard
	scroll    canvas.Scroll // of the details

	query     string // while there is one, its matches take the place of the tree
	searching bool   // the cursor goes to the first match when that comes
}

// New returns an Inspector that displays times in the given zone.
func New(zone *time.Location) *Inspector {
	open := map[statetree.ID]bool{statetree.Controller: true, statetree.ZooKeeper: true}
	return &Inspector{zone: zone, open: open, cursor: statetree.Controller}
}

// Request returns a command that requests the inspector's data. The caller must send the command so
// that later frames include the data.
func (in *Inspector) Request(stepSize model.Grain) model.Inspect {
	c := model.Inspect{Tree: true, Grain: stepSize, Find: in.query}
	s := in.cursor.Subject()
	hasDisk := s.Kind == model.BrokerSubject && in.frame.Mode == model.LabMode
	if hasDisk || in.inspection == nil { // a caller of ui.Run may know only how to inspect a subject
		c.Subject = s
	}
	return c
}

// SetFrame updates the inspector with the latest frame. If the frame's inspection isn't ready yet,
// the previous one stays on screen to avoid flicker.
func (in *Inspector) SetFrame(f *model.Frame) {
	isNew := in.inspection == nil && f != in.frame
	in.frame = f
	if f.Inspection != nil && f.Inspection.Now != nil && f.Inspection != in.inspection {
		in.inspection = f.Inspection
		isNew = true
	}
	if isNew {
		in.tree = statetree.New(f, in.inspection)
		in.tree.Pinned = in.cursor
		in.rows = map[statetree.ID]*row{}
		in.sheets = map[sheetKey][]line{}
	}
	if in.searching && len(in.matches()) > 0 {
		in.Select(statetree.ID(in.matches()[0]))
	}
}

// Release discards all cluster data but keeps the cursor, the expanded rows and the search text.
func (in *Inspector) Release() {
	*in = Inspector{zone: in.zone, open: in.open, cursor: in.cursor, y: in.y, height: in.height, query: in.query}
}

// Cursor returns the ID of the selected row, which may no longer exist.
func (in *Inspector) Cursor() statetree.ID { return in.cursor }

// IsSelected reports whether a row is selected. It returns false during a search if the cursor
// isn't on a match.
func (in *Inspector) IsSelected() bool {
	return in.query == "" || slices.Contains(in.matches(), string(in.cursor))
}

// CursorExists reports whether the selected row still exists. It checks the latest frame as well as
// the tree, because the frame may be newer.
func (in *Inspector) CursorExists() bool {
	hasSubject := in.cursor.Subject().Kind != model.NoSubject
	return in.tree.Has(in.cursor) && (!hasSubject || statetree.New(in.frame, nil).Has(in.cursor.Original()))
}

// Query returns the current search text.
func (in *Inspector) Query() string { return in.query }

// SetQuery starts a search for the given text. An empty string ends the search and reveals the
// selected match in the tree.
func (in *Inspector) SetQuery(text string) {
	in.query = text
	in.searching = text != ""
	in.reading = false
	if text == "" {
		in.Reveal(in.cursor)
	}
}

func (in *Inspector) hasMatches() bool { return in.inspection != nil && in.inspection.Find == in.query }

func (in *Inspector) matches() []string {
	if !in.hasMatches() {
		return nil
	}
	return in.inspection.Found
}

// A Copyable is a named piece of text that can be copied to the clipboard.
type Copyable struct{ Name, Text string }

// Copyables returns the selected row's clipboard choices, such as its path, data and details. The
// texts contain no control characters other than newlines.
func (in *Inspector) Copyables() (all []Copyable) {
	if !in.IsSelected() {
		return nil
	}
	add := func(name string, lines []line) {
		var texts []string
		for _, l := range lines {
			texts = append(texts, strings.TrimRight(canvas.Clean(l.Text()), " "))
		}
		all = append(all, Copyable{name, strings.Join(texts, "\n")})
	}
	id := in.cursor
	switch {
	case id.IsZnode():
		add("path", []line{{{plain, string(id)}}})
	case id.Subject().Kind == model.NoSubject:
		add("name", []line{{{plain, in.tree.Name(id)}}})
	}
	if id.IsZnode() && in.tree.IsKnown(id) {
		add("data", dump.Verbatim(in.tree.Znode(id).Data))
	}
	add("row", []line{in.flatRow(id, in.tree.FullName(id))})
	add("details", in.details(id, unwrapped))
	return all
}

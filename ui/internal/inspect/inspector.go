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

// Inspector is the state of the tab. Call SetFrame before any other method but Reveal and SetQuery.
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

// New returns an inspector that shows times in a zone.
func New(zone *time.Location) *Inspector {
	open := map[statetree.ID]bool{statetree.Controller: true, statetree.ZooKeeper: true}
	return &Inspector{zone: zone, open: open, cursor: statetree.Controller}
}

// Request returns the command whose answers the inspector needs in its frames.
func (in *Inspector) Request(stepSize model.Grain) model.Inspect {
	c := model.Inspect{Tree: true, Grain: stepSize, Find: in.query}
	s := in.cursor.Subject()
	hasDisk := s.Kind == model.BrokerSubject && in.frame.Mode == model.LabMode
	if hasDisk || in.inspection == nil { // a caller of ui.Run may know only how to inspect a subject
		c.Subject = s
	}
	return c
}

// SetFrame takes the newest frame. If its inspection is not ready, the last one stays, so that nothing flickers.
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

// Release drops all that belongs to a cluster. The cursor and the open rows stay.
func (in *Inspector) Release() {
	*in = Inspector{zone: in.zone, open: in.open, cursor: in.cursor, y: in.y, height: in.height, query: in.query}
}

// Cursor returns the selected row, which may not exist.
func (in *Inspector) Cursor() statetree.ID { return in.cursor }

// IsSelected reports whether the cursor is on the screen. It is not while a search has no matches.
func (in *Inspector) IsSelected() bool {
	return in.query == "" || slices.Contains(in.matches(), string(in.cursor))
}

// CursorExists is false if the selected row has vanished, either from the tree or from the frame, which may be newer.
func (in *Inspector) CursorExists() bool {
	hasSubject := in.cursor.Subject().Kind != model.NoSubject
	return in.tree.Has(in.cursor) && (!hasSubject || statetree.New(in.frame, nil).Has(in.cursor.Original()))
}

// Query returns the text that is searched for.
func (in *Inspector) Query() string { return in.query }

// SetQuery begins a search. With "", it returns to the tree, at the selected match.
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

// Copyable is a text for the clipboard.
type Copyable struct{ Name, Text string }

// Copyables lists what can be copied of the selected row. No text has a control character but line breaks.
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

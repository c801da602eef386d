package inspect

import (
	"slices"
	"strings"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
)

// An Inspector holds the state of the Inspect tab. SetFrame must be called before any other method
// except Reveal and SetQuery.
//
// A frame carries the controller's in-memory state. The znodes, the last step's changes and the
// search results are computed in the background: the caller sends the command from Request, and a
// later frame brings the result, which is called an inspection.
type Inspector struct {
	zone *time.Location

	// The data on display.
	frame      *frame.Frame
	inspection *frame.Inspection // the latest one that includes the tree; see hasInspection
	tree       *statetree.Tree

	// Caches, which are filled on demand. The first two are emptied whenever the tree is rebuilt.
	rowCache     map[statetree.ID]*row
	detailsCache map[detailsKey][]line
	dataCache    znodeDataCache

	// The tree pane.
	expanded   map[statetree.ID]bool
	cursor     statetree.ID
	cursorY    int // the cursor's line within the pane
	treeHeight int // the number of lines in the pane when it was last drawn

	// The details pane.
	detailsFocused bool
	detailsScroll  canvas.Scroll

	// The search.
	query            string
	selectFirstMatch bool // the cursor has yet to jump to the query's first match
}

// New returns an Inspector that displays times in the given zone.
func New(zone *time.Location) *Inspector {
	return &Inspector{
		zone:     zone,
		expanded: map[statetree.ID]bool{statetree.Controller: true, statetree.ZooKeeper: true},
		cursor:   statetree.Controller,
	}
}

// hasInspection reports whether an inspection has arrived. Until then, the tree is built from the
// frame alone and has no znodes or changes.
func (in *Inspector) hasInspection() bool { return in.inspection != nil }

// Request returns a command that requests the inspector's data. The caller must send the command so
// that later frames include the data.
func (in *Inspector) Request(stepSize model.Grain) command.Inspect {
	cmd := command.Inspect{Tree: true, Grain: stepSize, Find: in.query}

	// The tree doesn't include a lab broker's log directories, so those are requested by subject.
	// The subject is also the fallback until a tree arrives, because a program that embeds the
	// dashboard through ui.Run may only know how to inspect subjects.
	subject := in.cursor.Subject()
	isLabBroker := subject.Kind == model.BrokerSubject && in.frame.Mode == frame.LabMode
	if isLabBroker || !in.hasInspection() {
		cmd.Subject = subject
	}
	return cmd
}

// SetFrame updates the inspector with the latest frame. If the frame's inspection isn't ready yet,
// the previous one stays on screen to avoid flicker.
func (in *Inspector) SetFrame(f *frame.Frame) {
	isNewFrame := f != in.frame
	in.frame = f

	includesTree := f.Inspection != nil && f.Inspection.Now != nil
	switch {
	case includesTree && f.Inspection != in.inspection:
		in.inspection = f.Inspection
		in.rebuildTree()
	case isNewFrame && !in.hasInspection():
		in.rebuildTree()
	}

	if in.selectFirstMatch && len(in.matches()) > 0 {
		in.Select(statetree.ID(in.matches()[0]))
	}
}

// rebuildTree builds the tree from the current frame and inspection.
func (in *Inspector) rebuildTree() {
	in.tree = statetree.New(in.frame, in.inspection)
	in.tree.Pinned = in.cursor
	in.rowCache = map[statetree.ID]*row{}
	in.detailsCache = map[detailsKey][]line{}
}

// Release discards all cluster data but keeps the cursor, the expanded rows and the search text.
func (in *Inspector) Release() {
	*in = Inspector{
		zone:       in.zone,
		expanded:   in.expanded,
		cursor:     in.cursor,
		cursorY:    in.cursorY,
		treeHeight: in.treeHeight,
		query:      in.query,
	}
}

// Cursor returns the ID of the selected row, which may no longer exist.
func (in *Inspector) Cursor() statetree.ID { return in.cursor }

// IsSelected reports whether a row is selected. It returns false during a search if the cursor
// isn't on a match.
func (in *Inspector) IsSelected() bool {
	return !in.isSearching() || slices.Contains(in.matches(), string(in.cursor))
}

// CursorExists reports whether the selected row still exists. If the row is about a topic,
// partition, replica or broker, it checks the latest frame as well, which may be newer than the tree.
func (in *Inspector) CursorExists() bool {
	if !in.tree.Has(in.cursor) {
		return false
	}
	if in.cursor.Subject().Kind == model.NoSubject {
		return true
	}
	latest := statetree.New(in.frame, nil)
	return latest.Has(in.cursor.Original())
}

// Query returns the current search text.
func (in *Inspector) Query() string { return in.query }

// SetQuery starts a search for the given text. An empty string ends the search and reveals the
// selected match in the tree.
func (in *Inspector) SetQuery(text string) {
	in.query = text
	in.selectFirstMatch = text != ""
	in.detailsFocused = false
	if text == "" {
		in.Reveal(in.cursor)
	}
}

// isSearching reports whether the tree pane shows a flat list of matches instead of the tree.
func (in *Inspector) isSearching() bool { return in.query != "" }

// hasSearchResult reports whether the result for the current query has arrived. It may be empty.
func (in *Inspector) hasSearchResult() bool {
	return in.hasInspection() && in.inspection.Find == in.query
}

// matches returns the IDs of the rows that match the query, or nil if the result hasn't arrived.
func (in *Inspector) matches() []string {
	if !in.hasSearchResult() {
		return nil
	}
	return in.inspection.Found
}

// A Copyable is a named piece of text that can be copied to the clipboard.
type Copyable struct{ Name, Text string }

// Copyables returns the selected row's clipboard choices, such as its path, data and details. The
// texts contain no control characters other than newlines.
func (in *Inspector) Copyables() []Copyable {
	if !in.IsSelected() {
		return nil
	}
	id := in.cursor

	var choices []Copyable
	switch {
	case id.IsZnode():
		choices = append(choices, newCopyable("path", line{{plain, string(id)}}))
		if in.tree.IsKnown(id) {
			choices = append(choices, newCopyable("data", dump.Verbatim(in.tree.Znode(id).Data)...))
		}
	case id.Subject().Kind == model.NoSubject:
		choices = append(choices, newCopyable("name", line{{plain, in.tree.Name(id)}}))
	}

	return append(choices,
		newCopyable("row", in.flatRow(id, in.tree.FullName(id))),
		newCopyable("details", in.detailLines(id, unlimitedWidth)...),
	)
}

// newCopyable joins lines into text that has no styles, unsafe characters or trailing spaces.
func newCopyable(name string, lines ...line) Copyable {
	var texts []string
	for _, l := range lines {
		texts = append(texts, strings.TrimRight(canvas.Clean(l.Text()), " "))
	}
	return Copyable{Name: name, Text: strings.Join(texts, "\n")}
}

package canvas

// A Style is a cell's semantic role, such as a heading or a warning. A Theme determines its
// appearance. Colour must never be the only way that a meaning is conveyed.
type Style uint8

const (
	Plain Style = iota
	Faint
	Strong
	Heading // titles of views
	Border  // of dialogs and between views
	Good
	Warn
	Bad
	Badge    // the mode in the first row
	Alarm    // the modes that can write, STALE
	Current  // the current tab
	KeyName  // a key in the footer and the help
	LastEdge // the last transition
	NextEdge // the next transition
	Moving   // the mark that travels along an edge
	JSONName
	JSONText
	JSONNumber
	JSONWord
	Added
	Removed
	Field // an input field
	styleCount

	// Selected is added to the style of a selected row.
	Selected Style = 0x80
)

package canvas

// A Style is a cell's semantic role, such as a heading or a warning. A Theme determines its
// appearance. Colour must never be the only way that a meaning is conveyed.
type Style uint8

const (
	Plain Style = iota
	Faint
	Strong
	Heading // the title of a view
	Border  // the lines around dialogs and between views

	// Levels of health.
	Good
	Warn
	Bad

	// The dashboard's header and key hints.
	Badge   // the name of the mode, in the first row
	Alarm   // a warning badge: a mode that can write to the cluster, or "STALE"
	Current // the current tab
	KeyName // a key in the footer or the help

	// The state machine diagrams.
	LastEdge // the last transition
	NextEdge // the next transition
	Moving   // the marker that travels along an edge

	// Syntax highlighting and diffs.
	JSONName
	JSONText
	JSONNumber
	JSONWord // true, false or null
	Added
	Removed

	Field // an input field

	styleCount

	// Selected is a flag that is ORed into the style of each cell in a selected row.
	Selected Style = 0x80
	// Shaded is a flag that gives a cell a subtle background.
	Shaded Style = 0x40
)

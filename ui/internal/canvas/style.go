package canvas

// Style is the meaning of a cell. A theme says how it looks. No meaning is told by colour alone.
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

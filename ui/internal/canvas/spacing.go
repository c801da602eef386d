package canvas

// The spacing that all panes share.
const (
	Gap        = 2 // blank cells between two key hints, or between two columns of a table
	FrameWidth = 4 // columns that a frame takes up: a border and a margin on each side
	ListChrome = 2 // rows that a list's title bar and column headers take up
)

package canvas

// The spacing that all panes share.
const (
	Gap        = 2 // columns between two keys, or two columns of a table
	FrameWidth = 4 // border and margin on both sides
	ListChrome = 2 // rows of a list's title and header
)

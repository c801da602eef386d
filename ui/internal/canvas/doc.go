// Package canvas draws styled text into a grid of cells, and encodes that for a terminal. It knows nothing of Kafka or
// of the dashboard.
//
// All drawing goes through an Area, which clips it, so nothing can tear the screen. Text that does not fit ends in an
// ellipsis. Characters that would move the cursor, or whose width differs between terminals, are replaced: any text
// may be drawn as it is.
package canvas

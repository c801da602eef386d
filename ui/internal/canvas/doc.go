// Package canvas draws styled text into a grid of cells and encodes the grid for a terminal. It is
// independent of Kafka and the dashboard.
//
// All drawing goes through an Area and is clipped to it, so one pane can't corrupt another. Text that doesn't
// fit is truncated with an ellipsis. Characters that would move the cursor, or whose width differs between
// terminals, are replaced, so callers may draw any string without sanitizing it first.
package canvas

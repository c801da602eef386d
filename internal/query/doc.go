// Package query is the language in which an operator selects rows: in the filters of the screen, and
// with --where. docs/filters.md describes it.
//
// A query is short enough to type, as in `offline broker:3` or `isr<3 topic~^pay`. This package turns
// each word into an expression of github.com/expr-lang/expr, which combines and runs them. Fields
// says what a row has; the screen also sorts by them.
//
// ParseTime reads the times that an operator types, for flags and for the screen.
//
// Duties of the caller: use the function that Compile returns from one goroutine at a time.
package query

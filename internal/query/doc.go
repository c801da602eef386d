// Package query implements the language that selects rows in the dashboard's filters, in
// breakpoints and in the --where flag. The syntax is described in docs/filters.md.
//
// Queries are short enough to type, such as `offline broker:3` or `isr<3 topic~^pay`. The package translates
// each term into an expression for github.com/expr-lang/expr, which combines and evaluates them. A [Fields]
// value lists the fields of one kind of row, which the dashboard also uses for sorting. [Fields.Compile]
// turns a query into a predicate, which must not be called concurrently.
//
// The package also provides [ParseTime], which parses the times that users enter in flags and in
// the dashboard.
package query

package ui

import (
	"cmp"
	"iter"

	"kstate/internal/query"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// A rowKind describes the rows of a filteredList. For an example, see brokerRows.
//
// K is a row's key, which is stable across frames (snapshots of the cluster), and R is the row's data
// in a given frame. The functions are also called from background goroutines, so they must not access
// anything but their arguments.
type rowKind[K, R any] struct {
	noun       string          // what a row is, such as "topic"
	fields     query.Fields[R] // what a filter can test; the first field is the row's name
	source     func(*frame.Frame) rowSource[K]
	row        func(*frame.Frame, K) R // the key must be in the source
	hasProblem func(R) bool            // reports whether the row has a problem; the n key jumps to such rows

	// The remaining fields are optional.
	all       func(*frame.Frame) iter.Seq2[K, R] // yields all rows, more quickly than walking the source
	isHeading func(R) bool                       // reports whether the row is a heading, which no filter hides
	sortsLast func(R) bool                       // reports whether sorting leaves the row at the end

	// These describe the columns of a list that is drawn as a table.
	columns          []gridColumn[R]
	optionalColumns  []string // fields whose columns appear only while some row has a value
	droppableColumns []string // fields whose columns are dropped, in this order, before a name is truncated
	// shortName returns the first column's text shortened to w cells. It is set if that column has long names.
	shortName func(v *model.View, key K, w int) string

	// applyRanking is set for a kind that lists its least healthy rows first. It sets k.source and k.all to the order
	// that follows from the given health assessment, or to the rows' natural order if that is nil.
	applyRanking func(k *rowKind[K, R], f *frame.Frame, health *finding.Services)
	// sameOrder reports whether sorting by a field would give the same rows for both frames.
	sameOrder func(by *query.Field[R], before, f *frame.Frame) bool
}

// isRanked reports whether the kind lists its least healthy rows first.
func (k *rowKind[K, R]) isRanked() bool { return k.applyRanking != nil }

// each yields the key and data of all rows in f, in the order of the source.
func (k *rowKind[K, R]) each(f *frame.Frame) iter.Seq2[K, R] {
	if k.all != nil {
		return k.all(f)
	}
	return func(yield func(K, R) bool) {
		source := k.source(f)
		for key, ok := source.First(); ok; key, ok = source.After(key) {
			if !yield(key, k.row(f, key)) {
				return
			}
		}
	}
}

// cells returns the text of each column for row. Without columns, a row has just its first field.
func (k *rowKind[K, R]) cells(row R) []string {
	if k.columns == nil {
		return []string{k.fields[0].Text(row)}
	}

	cells := make([]string, len(k.columns))
	for i, column := range k.columns {
		if column.text != nil {
			cells[i] = column.text(row)
			continue
		}

		field := k.fields.Find(column.field)
		switch {
		case field.Number != nil:
			cells[i] = itoa(field.Number(row))
		case field.Brokers != nil:
			cells[i] = cmp.Or(model.JoinIDs(field.Brokers(row)), "-")
		default:
			cells[i] = field.Text(row)
		}
	}
	return cells
}

package query

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/util/spell"
	"kstate/internal/util/text"
	"kstate/model/finding"
)

// A Field is a named property of rows of type R that queries can refer to. Exactly one of Text,
// Texts, Number, Brokers, Flag and Size must be set.
type Field[R any] struct {
	Name  string
	About string // the description in the help

	Text    func(R) string
	Texts   func(R) []string // a row matches if any of them does; no column can be sorted by them
	Number  func(R) int
	Brokers func(R) []int32 // isr<3 compares their count, and isr:3 looks for a broker ID
	Flag    func(R) bool
	Size    func(R) finding.TopicSize // needs Unknown, and returns the zero value for an unknown size

	// Unknown returns why a Flag or Size has no value for a row, or "" if it has one. It may be nil.
	Unknown func(R) string

	Refusal error    // if set, every comparison of the field's text fails with this error
	Values  []string // the possible values of its text; nil if it can be anything
	One     bool     // comparisons apply to any one of the Brokers, so broker=3 doesn't count them

	// badValueError returns the error for a value that is not among the Values, given a list of
	// similar ones. If it is nil, a general message is used.
	badValueError func(value, similar string) error
}

// Fields lists the fields of one kind of row. The first must be a text field, because bare words in
// a query are matched against it.
type Fields[R any] []Field[R]

// Find returns the field with the given name, ignoring case, or nil if there is none.
func (fs Fields[R]) Find(name string) *Field[R] {
	for i := range fs {
		if strings.EqualFold(fs[i].Name, name) {
			return &fs[i]
		}
	}
	return nil
}

// Names returns the names of the fields in order.
func (fs Fields[R]) Names() []string {
	names := make([]string, len(fs))
	for i := range fs {
		names[i] = fs[i].Name
	}
	return names
}

// Key returns the field's sort key for r, which is either a number or a string. It must not be
// called on a Flag or Texts field.
func (f *Field[R]) Key(r R) (number int, word string) {
	switch {
	case f.Number != nil:
		return f.Number(r), ""
	case f.Brokers != nil:
		return len(f.Brokers(r)), ""
	case f.Size != nil:
		return int(f.Size(r).Bytes), ""
	}
	return 0, f.Text(r)
}

// value returns the value of the field's variable for r. A Size field has none; see compareSize.
func (f *Field[R]) value(r R) any {
	switch {
	case f.Number != nil:
		return f.Number(r)
	case f.Brokers != nil:
		return f.Brokers(r)
	case f.Flag != nil:
		return f.Flag(r)
	case f.Texts != nil:
		return f.Texts(r)
	}
	return f.Text(r)
}

// checkValue returns an error for a text comparison that makes no sense for the field, such as one
// with a value that no row can have. Without the check, a breakpoint with a typo would never stop.
func (f *Field[R]) checkValue(op, value string) error {
	if f.Refusal != nil {
		return f.Refusal
	}
	if f.Values == nil {
		return nil
	}

	switch op {
	case "<", "<=", ">", ">=":
		return fmt.Errorf("%s has no order; write %s=%s", f.Name, f.Name, f.Values[0])
	case "~":
		// An invalid expression is left for textComparison to report.
		re, err := regexp.Compile(value)
		if err == nil && !slices.ContainsFunc(f.Values, re.MatchString) {
			return fmt.Errorf("no %s matches %s; try %s", f.Name, value, text.FirstOf(f.Values, maxSuggestions, ", "))
		}
		return nil
	}

	// The operator ":" needs only a part of a value, but "==" and "!=" need all of it.
	for _, v := range f.valuesContaining(value) {
		if op == ":" || strings.EqualFold(v, value) {
			return nil
		}
	}
	if f.badValueError != nil {
		return f.badValueError(value, f.suggest(value))
	}
	return fmt.Errorf("there is no %s %s; try %s", f.Name, value, f.suggest(value))
}

// maxSuggestions is how many values an error suggests.
const maxSuggestions = 2

// suggest lists the Values that the user may have meant by value. If none has a similar spelling, it
// lists those that contain the longest possible prefix of value.
func (f *Field[R]) suggest(value string) string {
	similar := spell.Near(value, f.Values)
	if similar == nil {
		prefixLen := 0
		for prefixLen < len(value) && len(f.valuesContaining(value[:prefixLen+1])) > 0 {
			prefixLen++
		}
		similar = f.valuesContaining(value[:prefixLen])
	}
	return text.FirstOf(similar, maxSuggestions, ", ")
}

// valuesContaining returns the Values that contain part, ignoring case.
func (f *Field[R]) valuesContaining(part string) (values []string) {
	part = strings.ToLower(part)
	for _, v := range f.Values {
		if strings.Contains(strings.ToLower(v), part) {
			values = append(values, v)
		}
	}
	return values
}

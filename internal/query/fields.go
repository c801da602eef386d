package query

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/util/spell"
	"kstate/model"
)

// A Field is a named property of rows of type R that queries can refer to. Exactly one of Text,
// Texts, Number, Brokers, Flag and Size must be set.
type Field[R any] struct {
	Name  string
	About string // for the help

	Text    func(R) string
	Texts   func(R) []string // it is enough if one of them matches; no column can be sorted by them
	Number  func(R) int
	Brokers func(R) []int32 // compared by their number
	Flag    func(R) bool
	Size    func(R) model.TopicSize // needs Unknown, and returns the zero value for an unknown size

	// Unknown says why a Flag or a Size has no value for a row; empty if it has one. It may be nil.
	Unknown func(R) string

	Refusal error    // why no query may compare its text; nil if one may
	Values  []string // all that its Text can be; nil if it can be anything
	One     bool     // the name stands for any one of the Brokers: broker=3 is not about three of them

	// refuse words the error for a value that is not among the Values, given those of a similar spelling. It may be nil.
	refuse func(value, similar string) error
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
func (f *Field[R]) Key(r R) (int, string) {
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

// checkValue refuses a value that no row can have. A breakpoint with a typo would never stop.
func (f *Field[R]) checkValue(op, value string) error {
	switch {
	case f.Refusal != nil:
		return f.Refusal
	case f.Values == nil:
		return nil
	case op == "~":
		if re, err := regexp.Compile(value); err == nil && !slices.ContainsFunc(f.Values, re.MatchString) {
			return fmt.Errorf("no %s matches %s; try %s", f.Name, value, model.FirstOf(f.Values, 2, ", "))
		}
		return nil
	case op[0] == '<' || op[0] == '>':
		return fmt.Errorf("%s has no order; write %s=%s", f.Name, f.Name, f.Values[0])
	}
	if slices.ContainsFunc(f.valuesWith(value), func(v string) bool { return op == ":" || strings.EqualFold(v, value) }) {
		return nil
	}
	if f.refuse != nil {
		return f.refuse(value, f.nearest(value))
	}
	return fmt.Errorf("there is no %s %s; try %s", f.Name, value, f.nearest(value))
}

// valuesWith returns the Values that contain a text, in any case.
func (f *Field[R]) valuesWith(part string) []string {
	return slices.DeleteFunc(slices.Clone(f.Values), func(v string) bool { return !strings.Contains(strings.ToLower(v), strings.ToLower(part)) })
}

// nearest names the Values that may have been meant.
func (f *Field[R]) nearest(value string) string {
	n := 0 // the longest beginning that some values have
	for n < len(value) && len(f.valuesWith(value[:n+1])) > 0 {
		n++
	}
	nearest := spell.Near(value, f.Values)
	if nearest == nil {
		nearest = f.valuesWith(value[:n])
	}
	return model.FirstOf(nearest, 2, ", ")
}

package query

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/vm"

	"kstate/internal/util/limit"
)

// Compile returns a function that reports whether a row matches query. An empty query matches every
// row. If the query is invalid, the error is suitable for showing to the user.
func (fs Fields[R]) Compile(query string) (func(R) bool, error) {
	q, err := fs.compile(query)
	if err != nil {
		return nil, err
	}
	return q.matches, nil
}

// Unknown returns a function that checks whether matching a row against query depends on an unknown
// value. If so, the function returns the reason why the value is unknown. Otherwise it returns "".
// The query must be valid.
func (fs Fields[R]) Unknown(query string) func(R) string {
	q, err := fs.compile(query)
	if err != nil {
		return func(R) string { return "" }
	}
	return q.whyUnknown
}

// compiled holds a compiled query and the field values of the most recently loaded row. It is not
// safe for concurrent use.
type compiled[R any] struct {
	program      *vm.Program          // nil for the empty query
	variables    map[string]*Field[R] // the field behind each of the program's variables
	maybeUnknown []string             // the sorted names of the variables whose value can be unknown

	machine vm.VM
	values  map[string]any // by variable name
}

func (fs Fields[R]) compile(query string) (*compiled[R], error) {
	if err := limit.Filter.Check(int64(len(query))); err != nil {
		return nil, err
	}
	t := translation[R]{fields: fs, variables: map[string]*Field[R]{}}
	code, err := t.translate(strings.TrimSpace(query))
	if err != nil {
		return nil, err
	}

	q := &compiled[R]{variables: t.variables, values: map[string]any{}}
	if code == "" {
		return q, nil
	}
	q.program, err = expr.Compile(code, expr.AsBool())
	if err != nil {
		// The message of err is about the translated code, which the operator has never seen.
		return nil, errors.New(`a bracket is missing, or a word beside "and", "or" or "not"`)
	}

	for _, name := range slices.Sorted(maps.Keys(q.variables)) {
		if q.variables[name].Unknown != nil {
			q.maybeUnknown = append(q.maybeUnknown, name)
		}
	}
	return q, nil
}

func (q *compiled[R]) matches(r R) bool {
	q.load(r)
	return q.run()
}

// load sets the variables to the values of r's fields.
func (q *compiled[R]) load(r R) {
	for name, f := range q.variables {
		q.values[name] = f.value(r)
	}
}

// run evaluates the query with the current values of the variables.
func (q *compiled[R]) run() bool {
	if q.program == nil {
		return true
	}
	result, _ := q.machine.Run(q.program, q.values) // can't fail: the translation has checked the types
	matched, _ := result.(bool)
	return matched
}

// whyUnknown returns the reason why it is unknown whether r matches, or "" if that is known.
func (q *compiled[R]) whyUnknown(r R) (why string) {
	var unknownFlags []string
	for _, name := range q.maybeUnknown {
		if reason := q.variables[name].Unknown(r); reason != "" {
			unknownFlags = append(unknownFlags, name)
			why = reason
		}
	}
	if len(unknownFlags) == 0 || !q.dependsOn(unknownFlags, r) {
		return ""
	}
	return why
}

// dependsOn reports whether the result for r changes with the values of the named flags. It tries
// every combination of their values. If there are too many to try, it assumes that they matter.
func (q *compiled[R]) dependsOn(flags []string, r R) bool {
	const maxFlags = 6
	if len(flags) > maxFlags {
		return true
	}

	// Bit i of a combination is the value of flags[i].
	result := q.matches(r)
	for combination := range 1 << len(flags) {
		for i, name := range flags {
			q.values[name] = combination&(1<<i) != 0
		}
		if q.run() != result {
			return true
		}
	}
	return false
}

package query

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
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
	return func(r R) bool { q.load(r); return q.run() }, nil
}

// Unknown returns a function that checks whether matching a row against query depends on an unknown
// value. If so, the function returns the reason why the value is unknown. Otherwise it returns "".
// The query must be valid.
func (fs Fields[R]) Unknown(query string) func(R) string {
	q, err := fs.compile(query)
	if err != nil {
		return func(R) string { return "" }
	}
	doubtful := slices.DeleteFunc(slices.Sorted(maps.Keys(q.used)), func(name string) bool { return q.used[name].Unknown == nil })
	return func(r R) (why string) {
		var flags []string
		for _, name := range doubtful {
			if w := q.used[name].Unknown(r); w != "" {
				flags, why = append(flags, name), w
			}
		}
		if flags == nil || !q.dependsOn(flags, r) {
			return ""
		}
		return why
	}
}

// compiled holds a compiled query and the field values of the most recently loaded row. It is not
// safe for concurrent use.
type compiled[R any] struct {
	program *vm.Program
	used    map[string]*Field[R] // by the name of its variable
	machine vm.VM
	env     map[string]any
}

func (fs Fields[R]) compile(query string) (*compiled[R], error) {
	if err := limit.Filter.Check(int64(len(query))); err != nil {
		return nil, err
	}
	t := translation[R]{fields: fs, used: map[string]*Field[R]{}}
	code, err := t.translate(strings.TrimSpace(query))
	if err != nil {
		return nil, err
	}
	q := &compiled[R]{used: t.used, env: map[string]any{}}
	if code == "" {
		return q, nil
	}
	if q.program, err = expr.Compile(code, expr.AsBool()); err != nil { // its message is about the translation, which the operator has never seen
		return nil, errors.New(`a bracket is missing, or a word beside "and", "or" or "not"`)
	}
	return q, nil
}

func (q *compiled[R]) load(r R) {
	for name, f := range q.used {
		q.env[name] = f.value(r)
	}
}

func (q *compiled[R]) run() bool {
	if q.program == nil {
		return true
	}
	out, _ := q.machine.Run(q.program, q.env) // can't fail: term has checked the types
	return out == true
}

// dependsOn tries a row with all values of some flags. If there are too many to try, it assumes that they matter.
func (q *compiled[R]) dependsOn(flags []string, r R) bool {
	const maxFlags = 6
	if len(flags) > maxFlags {
		return true
	}
	q.load(r)
	answer := q.run()
	for values := range 1 << len(flags) {
		for i, name := range flags {
			q.env[name] = values>>i&1 == 1
		}
		if q.run() != answer {
			return true
		}
	}
	return false
}

// A translation holds the state for translating a query into an expr expression.
type translation[R any] struct {
	fields Fields[R]
	used   map[string]*Field[R] // by the name of its variable
}

var (
	connective = regexp.MustCompile(`^(?i:([()!]|&&|\|\|)|(and|or|not)(?:[\s(!]|$))`)
	comparison = regexp.MustCompile(`^([a-zA-Z][a-zA-Z-]*)\s*(<=|>=|!=|==|[<>=:~])\s*`)
)

func (t *translation[R]) translate(rest string) (string, error) {
	var code []string
	complete := false // what is there could be the end
	for ; rest != ""; rest = strings.TrimSpace(rest) {
		part := ""
		if m := connective.FindStringSubmatch(rest); m != nil {
			part = strings.ToLower(m[1] + m[2])
		}
		begins, ends := part == "" || part == "(" || part == "!" || part == "not", part == "" || part == ")"
		if rest = rest[len(part):]; part == "" {
			var err error
			if part, rest, err = t.term(rest); err != nil {
				return "", err
			}
			part = "(" + part + ")"
		}
		if complete && begins {
			code = append(code, "and")
		}
		code, complete = append(code, part), ends
	}
	return strings.Join(code, " "), nil
}

// term translates the comparison, flag or word at the beginning of a text.
func (t *translation[R]) term(text string) (code, rest string, err error) {
	m := comparison.FindStringSubmatch(text)
	if m == nil {
		value, rest := word(text)
		if f := t.fields.Find(value); f != nil && f.Flag != nil && text[0] != '"' {
			return t.variable(f), rest, nil
		}
		code, err = t.compareText(&t.fields[0], ":", value)
		return code, rest, err
	}
	f, op := t.fields.Find(m[1]), m[2]
	value, rest := word(text[len(m[0]):])
	if op == "=" {
		op = "=="
	}
	switch {
	case f == nil:
		err = fmt.Errorf("there is no field %s; put text in quotes, or use: %s", m[1], strings.Join(t.fields.Names(), ", "))
	case f.Flag != nil:
		err = fmt.Errorf("write %s or !%s, without a value", f.Name, f.Name)
	case value == "":
		err = fmt.Errorf("%s%s needs a value", f.Name, m[2])
	case f.Text != nil || f.Texts != nil:
		code, err = t.compareText(f, op, value)
	case f.Size != nil:
		code, err = t.compareSize(f, op, value)
	default:
		code, err = t.compareNumber(f, op, value)
	}
	return code, rest, err
}

// word cuts off what is in quotes, or else everything up to a space or a bracket that it has not opened.
func word(text string) (value, rest string) {
	if quoted, ok := strings.CutPrefix(text, `"`); ok {
		value, rest, _ = strings.Cut(quoted, `"`)
		return value, rest
	}
	depth := 0
	for i, r := range text {
		switch {
		case r == ' ', r == ')' && depth == 0:
			return text[:i], text[i:]
		case r == '(':
			depth++
		case r == ')':
			depth--
		}
	}
	return text, ""
}

// variable has a prefix, because a field may be called like a word of the expressions.
func (t *translation[R]) variable(f *Field[R]) string {
	name := "_" + strings.ReplaceAll(f.Name, "-", "_")
	t.used[name] = f
	return name
}

func (t *translation[R]) compareText(f *Field[R], op, value string) (string, error) {
	if err := f.checkValue(op, value); err != nil {
		return "", err
	}
	if f.Texts == nil {
		return textComparison(t.variable(f), op, value)
	}
	quantifier := "any"
	if op == "!=" {
		quantifier = "all"
	}
	code, err := textComparison("#", op, value)
	return fmt.Sprintf("%s(%s, %s)", quantifier, t.variable(f), code), err
}

func textComparison(variable, op, value string) (string, error) {
	switch op {
	case "~":
		if _, err := regexp.Compile(value); err != nil {
			return "", fmt.Errorf("%s is not a regular expression", value)
		}
		return fmt.Sprintf("%s matches %q", variable, value), nil
	case ":":
		op = "contains"
	}
	return fmt.Sprintf("lower(%s) %s %q", variable, op, strings.ToLower(value)), nil
}

func (t *translation[R]) compareNumber(f *Field[R], op, value string) (string, error) {
	if other := t.fields.Find(value); other != nil && op != "~" && (other.Number != nil || other.Brokers != nil) {
		value = t.number(other)
	} else if n, err := strconv.ParseInt(value, 10, 63); err == nil && op != "~" {
		value = strconv.FormatInt(n, 10)
	} else {
		return "", fmt.Errorf("%s needs a number, as in %s:3 or %s<3", f.Name, f.Name, f.Name)
	}
	switch {
	case op == ":" && f.Brokers != nil:
		return value + " in " + t.variable(f), nil
	case f.One && op == "!=":
		return value + " not in " + t.variable(f), nil
	case f.One:
		return fmt.Sprintf("any(%s, # %s %s)", t.variable(f), op, value), nil
	case op == ":":
		op = "=="
	}
	return t.number(f) + " " + op + " " + value, nil
}

func (t *translation[R]) number(f *Field[R]) string {
	if f.Brokers != nil {
		return "len(" + t.variable(f) + ")"
	}
	return t.variable(f)
}

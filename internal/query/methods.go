package query

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// ErrNoStacks refuses a condition on a method where no step has a call stack.
var ErrNoStacks = errors.New("this recording has no call stacks, so it cannot stop at a method")

// RecordsWith returns a copy of [Records] whose method field accepts only the given Kafka methods
// (see model.Frame.Methods). If methods is nil, conditions on that field fail with [ErrNoStacks].
func RecordsWith(methods []string) Fields[Record] {
	fields := slices.Clone(Records)
	method := fields.Find("method")
	method.Values = spellings(methods)
	method.refuse = refuseMethod
	if methods == nil {
		method.Refusal = ErrNoStacks
	}
	return fields
}

// RecordAt returns record n of h as a row that queries can match.
func RecordAt(h *model.HistoryView, n int) Record {
	r := Record{Record: h.Record(n), Number: n}
	for i := n - 1; r.Origin != nil && i >= h.First; i-- {
		earlier := h.Record(i)
		if asked, ok := earlier.Input.(*model.Asked); ok && r.Aside != 0 && asked.ID == r.Aside {
			break
		}
		if earlier.Origin != nil && earlier.Aside == r.Aside {
			r.Previous = earlier.Origin
			break
		}
	}
	return r
}

// enteredMethods are those on the stack of the step, but not on that of the previous step of its event.
func (r Record) enteredMethods() []string {
	_, beginsEvent := r.Step.(*model.Begin)
	switch {
	case r.Origin == nil:
		return nil
	case r.Previous == nil || beginsEvent:
		return spellings(*r.Origin)
	case r.Previous == r.Origin: // as for most steps of a large batch
		return nil
	}
	before := spellings(*r.Previous)
	return slices.DeleteFunc(spellings(*r.Origin), func(name string) bool { return slices.Contains(before, name) })
}

// spellings returns each call with and without its class, and with and without its argument.
func spellings(calls []string) (names []string) {
	if slices.Contains(calls, eligibilityCaller) {
		calls = append(slices.Clip(calls), eligibilityTest)
	}
	for _, call := range calls {
		withoutArgument, _, _ := strings.Cut(call, "(")
		method := strings.Index(call, ".") + 1
		names = append(names, call, call[method:], withoutArgument, withoutArgument[method:])
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// MethodNamed returns the name of the method that text refers to, or "" if there is none. The text
// may be in lower case or end in "()". Single-word names such as elect don't match, because the
// user more likely means them as plain text.
func MethodNamed(text string, methods []string) string {
	text = strings.TrimSuffix(text, "()")
	for _, name := range spellings(methods) {
		if (text == name || text == strings.ToLower(name)) && name != strings.ToLower(name) {
			return name
		}
	}
	return ""
}

var methodTerm = regexp.MustCompile(`(?i)\bmethod[=:]"?[\w.]+`)

// CallNamedIn returns the call in stack that is named by a method term in condition, or "" if there
// is none. If the term matches several calls, it returns the innermost one.
func CallNamedIn(condition string, stack model.Origin) string {
	for _, term := range methodTerm.FindAllString(condition, -1) {
		matches, err := Records.Compile(strings.ReplaceAll(term, `"`, ""))
		for _, call := range stack {
			if err == nil && matches(Record{Record: &model.Record{Origin: &model.Origin{call}}}) {
				return call
			}
		}
	}
	return ""
}

package query

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/history"
)

// Each step of kstate's controller has a CallStack: the call stack that Kafka's controller would have
// at that step. A condition such as method=onBrokerFailure matches the step at which that method
// enters the stack, so that a breakpoint stops once per call instead of at every step within it.

// ErrNoStacks is the error for a condition on a method if no step has a call stack.
var ErrNoStacks = errors.New("this recording has no call stacks, so it cannot stop at a method")

// RecordsWith returns a copy of [Records] whose method field accepts only the given Kafka methods
// (see frame.Frame.Methods). If methods is nil, conditions on that field fail with [ErrNoStacks].
func RecordsWith(methods []string) Fields[Record] {
	fields := slices.Clone(Records)
	method := fields.Find("method")
	method.Values = spellings(methods)
	method.badValueError = unknownMethodError
	if methods == nil {
		method.Refusal = ErrNoStacks
	}
	return fields
}

// RecordAt returns record n of h as a row that queries can match.
func RecordAt(h *history.View, n int) Record {
	r := Record{Record: h.Record(n), Number: n}
	if r.CallStack != nil {
		r.Previous = previousStack(h, n)
	}
	return r
}

// previousStack returns the call stack of the last step before record n on the same thread, or nil
// if there is none. The event thread is one thread, and each admin request that runs outside the
// event queue is another.
func previousStack(h *history.View, n int) *model.CallStack {
	requestID := h.Record(n).AdminRequestID // 0 on the event thread
	for i := n - 1; i >= h.First; i-- {
		earlier := h.Record(i)
		if asked, ok := earlier.Input.(*model.Asked); ok && requestID != 0 && asked.ID == requestID {
			return nil // the request arrived here, so it has no earlier step
		}
		if earlier.CallStack != nil && earlier.AdminRequestID == requestID {
			return earlier.CallStack
		}
	}
	return nil
}

// enteredMethods returns the spellings of the methods that are on the step's stack, but weren't on
// that of the previous step of its event.
func (r Record) enteredMethods() []string {
	_, beginsEvent := r.Step.(*model.Begin)
	switch {
	case r.CallStack == nil:
		return nil
	case r.Previous == nil || beginsEvent:
		return spellings(*r.CallStack)
	case r.Previous == r.CallStack: // a shortcut for most steps of a large batch
		return nil
	}

	before := spellings(*r.Previous)
	return slices.DeleteFunc(spellings(*r.CallStack), func(name string) bool { return slices.Contains(before, name) })
}

// spellings returns the sorted names by which a query can refer to the calls. The call
// "Class.method(Arg)" has the names "Class.method(Arg)", "method(Arg)", "Class.method" and "method".
func spellings(calls []string) (names []string) {
	if slices.Contains(calls, eligibilityCaller) {
		calls = append(slices.Clip(calls), eligibilityTest)
	}

	for _, call := range calls {
		withoutArgument, _, _ := strings.Cut(call, "(")
		methodStart := strings.Index(call, ".") + 1
		names = append(names, call, call[methodStart:], withoutArgument, withoutArgument[methodStart:])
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
		lower := strings.ToLower(name)
		hasSeveralWords := name != lower
		if hasSeveralWords && (text == name || text == lower) {
			return name
		}
	}
	return ""
}

// methodTerm matches a term such as method=onBrokerFailure or method:"KafkaController.elect, up to
// any argument or closing quote.
var methodTerm = regexp.MustCompile(`(?i)\bmethod[=:]"?[\w.]+`)

// CallNamedIn returns the call in stack that is named by a method term in condition, or "" if there
// is none. If the term matches several calls, it returns the innermost one.
func CallNamedIn(condition string, stack model.CallStack) string {
	for _, term := range methodTerm.FindAllString(condition, -1) {
		matches, err := Records.Compile(strings.ReplaceAll(term, `"`, ""))
		if err != nil {
			continue
		}

		// Try the term on a step that has nothing but one call on its stack.
		for _, call := range stack {
			step := &history.Record{CallStack: &model.CallStack{call}}
			if matches(Record{Record: step}) {
				return call
			}
		}
	}
	return ""
}

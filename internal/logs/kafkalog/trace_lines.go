package kafkalog

import "cmp"

// This file matches a stack trace that is on lines of its own to the warning or error that it belongs
// to. The trace normally follows its message. So each origin (a file, pod or host) has its latest
// warning buffered, and the lines that follow are added to it until the origin's next message.
//
// In a file that is newest first, the same lines are the upside-down trace of that next message
// instead. The file's order is known only at its end. Until then, a record keeps both candidates
// (exception and exceptionAbove), and exceptionUnsure marks a trace that could be read either way.

// A pendingWarning is a buffered log record that may be followed by a stack trace.
type pendingWarning struct {
	record
	trace exception
}

// attachException adds e to the stack trace of its origin's buffered warning. It reports whether e
// is part of that trace. If not, the caller must handle e as an ordinary line.
func (r *fileReader) attachException(e *entry) bool {
	if len(r.pending.warnings) == 0 {
		return false
	}

	// A level in the text starts a new message. A level in a collector's record proves nothing,
	// because some collectors give one to every line of a trace.
	isCollectorRecord := e.bare
	if e.hasLevel && !isCollectorRecord {
		return false
	}

	line := matchException(e.text)
	if line == nil {
		return false
	}
	if isCollectorRecord && line.prefix != "" {
		return false // an ordinary message that mentions an exception
	}

	index, known := r.originIndexes[originLabel(cmp.Or(e.origin, line.prefix))]
	if !known {
		index = r.previous.originIndex
	}
	warning := r.pending.warnings[index]
	if warning == nil {
		return false
	}

	if warning.trace.first == "" {
		warning.exceptionUnsure = true // until endStackTrace knows better
	}
	warning.trace.add(line)

	// Once a second trace has begun, a collector's record counts as a message of its own.
	if isCollectorRecord && warning.trace.complete {
		return false
	}
	return true
}

// endStackTrace stores an origin's buffered warning, because its next message has begun.
// exceptionAbove is the result of traceAbove.take for that message. If it is empty, the lines in
// between were no upside-down trace, so they certainly belong to the warning.
func (r *fileReader) endStackTrace(originIndex int64, exceptionAbove string) error {
	if w := r.pending.warnings[originIndex]; w != nil && exceptionAbove == "" {
		w.exceptionUnsure = false
	}
	return r.flushWarning(originIndex)
}

// flushWarning passes an origin's buffered warning to storeRecord, if there is one.
func (r *fileReader) flushWarning(originIndex int64) error {
	w := r.pending.warnings[originIndex]
	if w == nil {
		return nil
	}

	delete(r.pending.warnings, originIndex)
	w.exception = w.trace.String()
	return r.storeRecord(w.record)
}

// A traceAbove parses a stack trace that appears upside down, above its log message, as in the
// output of journalctl -r.
type traceAbove struct {
	root  string // the first "Caused by" read, which is the root cause
	first string // the exception on the previous line, if it could start a trace
}

// add examines a line that has no level.
func (t *traceAbove) add(text string, o *order) {
	t.first = ""
	clearlyOldestFirst := o.ascents > o.descents+longStreak
	if clearlyOldestFirst {
		return
	}

	m := matchException(text)
	if m == nil {
		return
	}
	if !m.isCause {
		t.first = m.text
	} else if t.root == "" {
		t.root = m.text
	}
}

// take returns the summary of the trace and resets t. It returns "" if the lines weren't an
// upside-down trace.
func (t *traceAbove) take() string {
	x := exception{first: t.first, root: t.root}
	*t = traceAbove{}
	if x.first == "" {
		return ""
	}
	return x.String()
}

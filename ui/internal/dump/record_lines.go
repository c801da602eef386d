package dump

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/words"
)

// dataIndent sets znode data apart from the ZooKeeper operation that reads or writes it.
const dataIndent = "    "

var blankLine line

// StepLines formats one of the controller's steps in full detail. The first line is a title. For a
// ZooKeeper call, the lines include its result, which may be nil.
func StepLines(step model.Step, result *model.Result, payloads *Payloads) []line {
	title := line{{StepStyle(step), step.String()}}

	var body []line
	switch step := step.(type) {
	case *model.Log, *model.Watch:
		// The title says everything.
		return []line{title}
	case *model.Elect:
		// An election has its own title.
		return electionLines(step)
	case *model.Call:
		title = line{{strong, callTitle(step)}}
		body = CallLines(step, result, payloads)
	case *model.OpenBatch:
		body = batchLines(step)
	case *model.Send:
		body = FieldLines(step.Request)
	case *model.Begin:
		body = eventLines(&step.Event)
	case *model.End:
		if step.Err != nil {
			body = []line{{{bad, "error "}, {bad, step.Err.Error()}}}
		}
		body = append(body, eventLines(&step.Event)...)
	case *model.Reply:
		body = FieldLines(step.Response)
	default:
		body = FieldLines(step)
	}
	return append([]line{title, blankLine}, body...)
}

// batchLines formats the start of a batch of state transitions: its reason, and the first few
// partitions or replicas in each of its groups.
func batchLines(batch *model.OpenBatch) []line {
	var lines []line
	if batch.Reason != "" {
		lines = append(lines, line{{faint, "because: "}, {plain, batch.Reason}})
	}

	for _, group := range batch.Groups {
		var names []string
		for _, member := range group.First {
			names = append(names, graph.MemberName(member))
		}
		if omitted := group.Total - len(names); omitted > 0 {
			names = append(names, "and "+text.Itoa(omitted)+" more")
		}
		lines = append(lines,
			line{{strong, group.Name + " (" + text.Itoa(group.Total) + ")"}},
			line{{plain, "  "}, {plain, words.OrNone(strings.Join(names, ", "))}},
		)
	}
	return lines
}

// WithCallStack adds a step's Kafka call stack to its formatted lines. The innermost method goes below
// the title, and its callers go at the end.
func WithCallStack(lines []line, callStack *model.CallStack) []line {
	if callStack == nil || len(*callStack) == 0 {
		return lines
	}
	stack := *callStack

	lines = slices.Insert(lines, 1, line{{faint, "in Kafka: "}, {plain, stack[0]}})
	lines = append(lines, blankLine)
	for _, caller := range stack[1:] {
		lines = append(lines, line{{faint, "called by "}, {plain, caller}})
	}
	return lines
}

// eventLines formats a controller event's sequence number, cause and fields.
func eventLines(queued *model.QueuedEvent) []line {
	lines := []line{
		{{faint, canvas.Pad("event", LabelWidth)}, {plain, "#" + text.Itoa(queued.Seq)}},
		{{faint, canvas.Pad("caused by", LabelWidth)}, {plain, words.OrNone(queued.Cause)}},
	}
	return append(lines, FieldLines(queued.Event)...)
}

// callTitle summarizes a ZooKeeper call, as in "call: 2 operations, one transaction".
func callTitle(call *model.Call) string {
	title := "call"
	if call.Purpose != "" {
		title += " " + call.Purpose
	}
	title += ": " + text.Plural(len(call.Ops), "operation")

	switch {
	case call.Atomic:
		title += ", one transaction"
	case call.Fenced && call.Writes():
		title += fmt.Sprintf(", only if /controller_epoch has version %d", call.Epoch)
	}
	return title
}

// CallLines formats each operation in a ZooKeeper call with its data. Unless result is nil, each
// operation is followed by its own result.
func CallLines(call *model.Call, result *model.Result, payloads *Payloads) []line {
	var lines []line
	if result != nil && result.Code != model.CodeOK {
		lines = append(lines, line{{bad, "no response: " + result.Code.String()}})
	}

	for i := range call.Ops {
		if i == maxListEntries {
			return append(lines, line{{faint, fmt.Sprintf("and %d more operations", len(call.Ops)-i)}})
		}

		op := &call.Ops[i]
		lines = append(lines, line{
			{faint, text.Itoa(i+1) + " "},
			{strong, op.Kind.String() + " " + op.Path},
			{faint, opQualifier(op)},
		})
		if op.Kind.Writes() && op.Kind != model.OpDelete {
			lines = append(lines, canvas.Indented(dataIndent, payloads.OfZnode(op.Path, op.Data))...)
		}
		if result != nil && i < len(result.Ops) {
			lines = append(lines, opResultLines(op, &result.Ops[i], payloads)...)
		}
	}
	return lines
}

// opResultLines formats the result of one operation, including anything that it read.
func opResultLines(op *model.Op, result *model.OpResult, payloads *Payloads) []line {
	switch {
	case result.Check != model.CodeOK:
		return []line{{{bad, "  → not applied because /controller_epoch has changed: " + result.Check.String()}}}
	case result.Code != model.CodeOK:
		return []line{{{warn, "  → " + result.Code.String()}}}
	}

	lines := []line{{{good, "  → OK"}, {faint, statText(op, result)}}}
	switch op.Kind {
	case model.OpGet:
		lines = append(lines, canvas.Indented(dataIndent, payloads.OfZnode(op.Path, result.Data))...)
	case model.OpChildren:
		lines = append(lines, line{{plain, dataIndent + words.OrNone(strings.Join(result.Children, ", "))}})
	}
	return lines
}

// statText formats the fields of the result's stat that matter for op. It returns "" if there is no stat.
func statText(op *model.Op, result *model.OpResult) string {
	stat := result.Stat
	if stat == (model.Stat{}) {
		return ""
	}
	if op.Kind == model.OpChildren {
		return fmt.Sprintf("  %d children, cversion %d", len(result.Children), stat.CVersion)
	}
	return fmt.Sprintf("  version %d  czxid %d  mzxid %d", stat.Version, stat.Czxid, stat.Mzxid)
}

// StepStyle returns the style for displaying a step, so that transitions and errors stand out and
// reads are dimmed.
func StepStyle(step model.Step) style {
	switch step := step.(type) {
	case *model.Begin, *model.End:
		return heading
	case *model.MovePartition, *model.MoveReplica, *model.Elect:
		return strong
	case *model.RefusePartition, *model.RefuseReplica:
		return bad
	case *model.Mark:
		return warn
	case *model.Log:
		if step.Level >= model.Error {
			return bad
		}
		if step.Level == model.Warn {
			return warn
		}
		return faint
	case *model.Call:
		if step.Writes() {
			return plain
		}
		return faint
	case *model.Send, *model.Link, *model.Reply:
		return plain
	}
	return faint
}

// opQualifier returns the text that follows an operation's path: the znode version that it
// expects, or whether it creates an ephemeral znode.
func opQualifier(op *model.Op) string {
	switch op.Kind {
	case model.OpGet, model.OpExists, model.OpChildren:
		return ""
	case model.OpCreate:
		if op.Ephemeral {
			return " ephemeral"
		}
		return ""
	}

	if op.Version == model.AnyVersion {
		return " any version"
	}
	return fmt.Sprintf(" if version %d", op.Version)
}

// RecordLine returns a one-line summary of a history record's step or input. The result is empty if
// the record has neither.
func RecordLine(record *history.Record) span {
	switch {
	case record.Step != nil:
		return span{StepStyle(record.Step), record.Step.String()}
	case record.Input != nil:
		return span{good, record.Input.String()}
	}
	return span{}
}

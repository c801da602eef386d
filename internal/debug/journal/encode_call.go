package journal

import (
	"strconv"
	"strings"

	"kstate/model"
)

// This file encodes ZooKeeper calls and the results of steps. A list of more than maxOpsPerLine
// operations or results states its total length, and continues on lines with the same record number:
//
//	{"n":7,"at":1700000000000,"step":"Call","purpose":"get_state","total":1500,"ops":[...]}
//	{"n":7,"more":"ops","first":1000,"ops":[...]}

// callFields encodes a ZooKeeper call with as many of its operations as fit on the first line.
func (e *encoder) callFields(call *model.Call) {
	e.stringField("purpose", call.Purpose)
	if call.Fenced {
		e.intField("fence", int64(call.Epoch))
	}
	e.flagField("atomic", call.Atomic)

	if len(call.Ops) > maxOpsPerLine {
		e.intField("total", int64(len(call.Ops)))
	}
	e.opsField(call.Ops, 0)
}

// remainingOpLines encodes the operations that didn't fit on a record's first line.
func (e *encoder) remainingOpLines(record uint64, ops []model.Op) {
	for first := maxOpsPerLine; first < len(ops); first += maxOpsPerLine {
		e.beginContinuationLine(record, "ops", first)
		e.opsField(ops, first)
		e.endLine()
	}
}

// beginContinuationLine starts a line that continues a record's named list at index first.
func (e *encoder) beginContinuationLine(record uint64, listName string, first int) {
	e.openObject()
	e.uintField("n", record)
	e.stringField("more", listName)
	e.intField("first", int64(first))
}

// opsField encodes as many operations as fit on one line, starting with ops[first].
func (e *encoder) opsField(ops []model.Op, first int) {
	e.key("ops")
	e.openArray()
	for i := first; i < min(len(ops), first+maxOpsPerLine); i++ {
		e.opElement(&ops[i])
	}
	e.closeArray()
}

func (e *encoder) opElement(op *model.Op) {
	e.comma()
	e.openObject()
	e.stringField("op", op.Kind.String())
	e.stringField("path", op.Path)
	e.flagField("watch", op.Watch)
	e.flagField("ephemeral", op.Ephemeral)
	e.flagField("sequential", op.Sequential)
	if hasVersion(op.Kind) {
		e.intField("version", int64(op.Version))
	}
	e.dataField(maskData(op.Path, op.Data))
	e.closeObject()
}

// hasVersion reports whether operations of the given kind have an expected znode version.
func hasVersion(kind model.OpKind) bool {
	return kind == model.OpSet || kind == model.OpDelete || kind == model.OpCheck
}

// resultFields encodes the result in x, using continuation lines if necessary. The caller must end
// the last line.
func (e *encoder) resultFields(x *entry) {
	result := x.result
	if result == nil {
		return
	}

	e.codeField("code", result.Code)
	if !result.ID.IsZero() {
		e.stringField("id", result.ID.String())
	}
	if result.Ops == nil {
		return
	}

	// Masking a result's data requires its znode's path, which only the call has.
	var ops []model.Op
	if call, ok := x.step.(*model.Call); ok && len(call.Ops) == len(result.Ops) {
		ops = call.Ops
	}

	if len(result.Ops) > maxOpsPerLine {
		e.intField("total", int64(len(result.Ops)))
	}
	e.opResultsField(ops, result.Ops, 0)
	for first := maxOpsPerLine; first < len(result.Ops); first += maxOpsPerLine {
		e.endLine()
		e.beginContinuationLine(x.number, "results", first)
		e.opResultsField(ops, result.Ops, first)
	}
}

// opResultsField encodes as many results of ops as fit on one line, starting with results[first].
// If ops is nil, the paths are unknown and all data is masked.
func (e *encoder) opResultsField(ops []model.Op, results []model.OpResult, first int) {
	e.key("results")
	e.openArray()
	for i := first; i < min(len(results), first+maxOpsPerLine); i++ {
		path := ""
		if ops != nil {
			path = ops[i].Path
		}
		e.opResultElement(path, &results[i])
	}
	e.closeArray()
}

func (e *encoder) opResultElement(path string, result *model.OpResult) {
	e.comma()
	e.openObject()
	e.codeField("code", result.Code)
	e.codeField("check", result.Check)
	e.dataField(maskData(path, result.Data))
	if result.Stat != (model.Stat{}) {
		e.statField(&result.Stat)
	}

	if result.Children != nil {
		e.key("children")
		e.openArray()
		for _, child := range result.Children {
			e.stringElement(child)
		}
		e.closeArray()
	}
	e.closeObject()
}

// codeField encodes a ZooKeeper error code by name, or by number if it has no name. It omits CodeOK.
func (e *encoder) codeField(field string, code model.Code) {
	if code == model.CodeOK {
		return
	}

	text := code.String()
	if strings.HasPrefix(text, "CODE(") {
		text = strconv.Itoa(int(code))
	}
	e.stringField(field, text)
}

// statField encodes stat as an array of numbers in ZooKeeper's field order.
func (e *encoder) statField(stat *model.Stat) {
	e.key("stat")
	e.openArray()
	e.intElement(stat.Czxid)
	e.intElement(stat.Mzxid)
	e.intElement(stat.Ctime)
	e.intElement(stat.Mtime)
	e.intElement(int64(stat.Version))
	e.intElement(int64(stat.CVersion))
	e.intElement(int64(stat.AVersion))
	e.intElement(stat.EphemeralOwner)
	e.intElement(int64(stat.NumChildren))
	e.intElement(stat.Pzxid)
	e.closeArray()
}

package journal

import (
	"reflect"
	"strconv"
	"strings"

	"kstate/model"
)

// An entry is a journal record that is waiting to be encoded.
type entry struct {
	number     uint64
	at         int64
	kind       Kind
	settled    bool // Taken: the engine did it alone; at is the time of its result
	inferred   bool // Taken: concluded, not seen
	event      uint64
	aside      uint64
	stepNumber uint64 // Result: the number of its step
	step       model.Step
	input      model.Input
	result     *model.Result // nil if only the time matters
	text       string
	gap        *Lost
}

// An encoder converts entries to JSON lines. It may buffer the most recent entries in order to
// merge them with the next one. Call flush to encode them.
type encoder struct {
	jsonBuffer
	run     run
	pending *entry                          // a step that waits for its result
	sent    map[model.ControlRequest]uint64 // numbers of the Sends without an answer yet
	queues  map[int32][]model.ControlRequest
	full    func() // called after a line if there are enough for a block
}

func newEncoder(full func()) *encoder {
	return &encoder{full: full, sent: map[model.ControlRequest]uint64{}, queues: map[int32][]model.ControlRequest{}}
}

// add encodes x, or buffers it if it may share a line with the next entry.
func (e *encoder) add(x *entry) {
	if p := e.pending; p != nil {
		e.pending = nil
		if x.kind == Result && x.stepNumber == p.number && x.number == p.number+1 {
			e.stepLine(p, x)
			return
		}
		e.stepLine(p, nil)
	}
	if x.kind == Taken && e.run.takes(x) {
		return
	}
	e.flushRun()
	switch x.kind {
	case Input:
		e.inputLine(x)
	case Taken:
		switch {
		case e.run.begin(x):
		case x.settled:
			e.stepLine(x, nil)
		default:
			held := *x
			e.pending = &held
		}
	case Result:
		e.resultLine(x)
	case Command, Notice:
		e.begin(x)
		e.stringField(map[Kind]string{Command: "command", Notice: "notice"}[x.kind], x.text)
		e.end()
	case Gap:
		e.begin(x)
		e.rawField("gap", encodeMasked(x.gap))
		e.end()
	case Engine:
		clear(e.sent)
		clear(e.queues)
		e.begin(x)
		e.rawField("engine", []byte(x.text))
		e.end()
	}
}

// flush encodes any buffered entries.
func (e *encoder) flush() {
	if p := e.pending; p != nil {
		e.pending = nil
		e.stepLine(p, nil)
	}
	e.flushRun()
}

func (e *encoder) begin(x *entry) {
	e.openObject()
	e.uintField("n", x.number)
	e.intField("at", x.at)
}

func (e *encoder) end() {
	e.closeObject()
	e.buf = append(e.buf, '\n')
	if len(e.buf) >= blockBytes {
		e.full()
	}
}

// TypeName returns the name of v's type, without package or pointer. Journals use this name to
// identify inputs, steps and commands.
func TypeName(v any) string {
	t := reflect.TypeOf(v)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.Name()
}

func (e *encoder) inputLine(x *entry) {
	e.begin(x)
	e.stringField("input", TypeName(x.input))
	switch s := x.input.(type) {
	case *model.Responded:
		e.responded(s)
	case *model.Asked:
		e.uintField("id", s.ID)
		e.stringField("from", s.From)
		e.stringField("ask", s.Request.RequestName())
		e.rawField("of", encodeMasked(s.Request))
	default:
		e.rawField("of", encodeMasked(s))
	}
	e.stringField("text", x.input.String())
	e.end()
}

// responded encodes a broker's response. Instead of repeating the request, it refers to the Send
// step by number. Adjacent partitions with the same topic and error are grouped together.
func (e *encoder) responded(s *model.Responded) {
	e.intField("broker", int64(s.Broker))
	if n := e.sent[s.Request]; n > 0 {
		e.uintField("send", n)
	}
	e.answered(s.Broker, s.Request)
	e.stringField("request", s.Request.Kind().String())
	e.intField("error", int64(s.Response.Error))
	if s.Response.Partitions == nil {
		return
	}
	e.key("partitions")
	e.buf = append(e.buf, '[')
	list := s.Response.Partitions
	for i := 0; i < len(list); {
		e.comma()
		e.buf = append(e.buf, '[')
		e.buf = appendString(e.buf, list[i].Topic)
		e.buf = append(e.buf, ',')
		e.buf = strconv.AppendInt(e.buf, int64(list[i].Error), 10)
		from := i
		for ; i < len(list) && list[i].Topic == list[from].Topic && list[i].Error == list[from].Error; i++ {
			e.buf = append(e.buf, ',')
			e.buf = strconv.AppendInt(e.buf, int64(list[i].Partition), 10)
		}
		e.buf = append(e.buf, ']')
	}
	e.buf = append(e.buf, ']')
}

// answered stops tracking request r and all earlier requests to the same broker.
func (e *encoder) answered(broker int32, r model.ControlRequest) {
	q := e.queues[broker]
	for i := range q {
		if q[i] == r {
			for _, x := range q[:i+1] {
				delete(e.sent, x)
			}
			e.queues[broker] = q[i+1:]
			return
		}
	}
}

// stepLine encodes step x and its result, which may be nil. The result goes on the same line unless
// the step needs several lines.
func (e *encoder) stepLine(x, result *entry) {
	c, _ := x.step.(*model.Call)
	inline := result != nil && (c == nil || len(c.Ops) <= maxOpsPerLine)
	e.openObject()
	e.uintField("n", x.number)
	if inline {
		e.uintField("to", result.number)
	}
	e.intField("at", x.at)
	if x.event > 0 {
		e.uintField("event", x.event)
	}
	if x.aside > 0 {
		e.uintField("aside", x.aside)
	}
	e.stringField("step", TypeName(x.step))
	if c != nil {
		e.call(c)
	} else {
		e.fields(x)
	}
	e.local(x)
	if inline {
		e.key("result")
		e.openObject()
		e.intField("at", result.at)
		e.result(result)
		e.closeObject()
	}
	e.end()
	for from := maxOpsPerLine; c != nil && from < len(c.Ops); from += maxOpsPerLine {
		e.more(x.number, "ops", from)
		e.ops(c.Ops[from:min(len(c.Ops), from+maxOpsPerLine)])
		e.end()
	}
	if result != nil && !inline {
		e.resultLine(result)
	}
}

func (e *encoder) local(x *entry) {
	if x.settled {
		e.trueField("settled")
	}
	if x.inferred {
		e.trueField("inferred")
	}
}

func (e *encoder) resultLine(x *entry) {
	e.begin(x)
	e.uintField("result_of", x.stepNumber)
	e.result(x)
	e.end()
}

// more begins a continuation line for record n. Continuation lines are used when one of a record's
// lists is too long for a single line.
func (e *encoder) more(n uint64, list string, from int) {
	e.openObject()
	e.uintField("n", n)
	e.stringField("more", list)
	e.intField("first", int64(from))
}

// call encodes a ZooKeeper call with as many of its operations as fit on the first line.
func (e *encoder) call(c *model.Call) {
	e.stringField("purpose", c.Purpose)
	if c.Fenced {
		e.intField("fence", int64(c.Epoch))
	}
	if c.Atomic {
		e.trueField("atomic")
	}
	if len(c.Ops) > maxOpsPerLine {
		e.intField("total", int64(len(c.Ops)))
	}
	e.ops(c.Ops[:min(maxOpsPerLine, len(c.Ops))])
}

func (e *encoder) ops(ops []model.Op) {
	e.key("ops")
	e.buf = append(e.buf, '[')
	for i := range ops {
		op := &ops[i]
		e.comma()
		e.openObject()
		e.stringField("op", op.Kind.String())
		e.stringField("path", op.Path)
		if op.Watch {
			e.trueField("watch")
		}
		if op.Ephemeral {
			e.trueField("ephemeral")
		}
		if op.Sequential {
			e.trueField("sequential")
		}
		if op.Kind > model.OpCreate {
			e.intField("version", int64(op.Version))
		}
		e.dataField(maskData(op.Path, op.Data))
		e.closeObject()
	}
	e.buf = append(e.buf, ']')
}

// result encodes a step's result. If the result has too many operations for one line, it uses
// continuation lines.
func (e *encoder) result(x *entry) {
	r := x.result
	if r == nil {
		return
	}
	if r.Code != model.CodeOK {
		e.stringField("code", codeText(r.Code))
	}
	if !r.ID.IsZero() {
		e.stringField("id", r.ID.String())
	}
	if r.Ops == nil {
		return
	}
	var ops []model.Op
	if c, ok := x.step.(*model.Call); ok && len(c.Ops) == len(r.Ops) {
		ops = c.Ops
	}
	if len(r.Ops) > maxOpsPerLine {
		e.intField("total", int64(len(r.Ops)))
	}
	e.results(ops, r.Ops, 0)
	for from := maxOpsPerLine; from < len(r.Ops); from += maxOpsPerLine {
		e.end()
		e.more(x.number, "results", from)
		e.results(ops, r.Ops, from)
	}
}

// codeText returns the name of c, or its number if it has no name.
func codeText(c model.Code) string {
	if s := c.String(); !strings.HasPrefix(s, "CODE(") {
		return s
	}
	return strconv.Itoa(int(c))
}

// results encodes as many operation results as fit on one line, starting with list[from]. Znode
// data is masked unless its path is known to hold no secrets.
func (e *encoder) results(ops []model.Op, list []model.OpResult, from int) {
	e.key("results")
	e.buf = append(e.buf, '[')
	for i := from; i < min(len(list), from+maxOpsPerLine); i++ {
		r, path := &list[i], ""
		if ops != nil {
			path = ops[i].Path
		}
		e.comma()
		e.openObject()
		if r.Code != model.CodeOK {
			e.stringField("code", codeText(r.Code))
		}
		if r.Check != model.CodeOK {
			e.stringField("check", codeText(r.Check))
		}
		e.dataField(maskData(path, r.Data))
		if r.Stat != (model.Stat{}) {
			e.stat(&r.Stat)
		}
		if r.Children != nil {
			e.key("children")
			e.buf = append(e.buf, '[')
			for _, c := range r.Children {
				e.comma()
				e.buf = appendString(e.buf, c)
			}
			e.buf = append(e.buf, ']')
		}
		e.closeObject()
	}
	e.buf = append(e.buf, ']')
}

// stat encodes s as an array of numbers in ZooKeeper's field order.
func (e *encoder) stat(s *model.Stat) {
	e.key("stat")
	sep := byte('[')
	for _, v := range [...]int64{s.Czxid, s.Mzxid, s.Ctime, s.Mtime, int64(s.Version), int64(s.CVersion), int64(s.AVersion), s.EphemeralOwner, int64(s.NumChildren), s.Pzxid} {
		e.buf = append(e.buf, sep)
		e.buf = strconv.AppendInt(e.buf, v, 10)
		sep = ','
	}
	e.buf = append(e.buf, ']')
}

package journal

import (
	"strconv"

	"kstate/model"
)

// entriesShown is how many partitions of a request are written. The others can be worked
// out from the earlier records.
const entriesShown = 100

// fields encodes the fields of a step other than a ZooKeeper call.
func (e *encoder) fields(x *entry) {
	switch s := x.step.(type) {
	case *model.Begin:
		e.stringField("cause", s.Event.Cause)
		e.intField("enqueued_at", s.Event.EnqueuedAt)
	case *model.Send:
		e.send(x.number, s)
	case *model.Link:
		for _, r := range e.queues[s.Broker.ID] {
			delete(e.sent, r)
		}
		delete(e.queues, s.Broker.ID)
		e.rawField("of", encodeMasked(s))
	case *model.Reply:
		e.uintField("ask", s.RequestID)
		e.rawField("of", encodeMasked(s.Response))
	case *model.Alarm, *model.Draw, *model.Probe:
		e.rawField("of", encodeMasked(s))
	}
	e.stringField("text", x.step.String())
}

// send encodes a request to a broker, including the text of its first entriesShown partitions.
func (e *encoder) send(n uint64, s *model.Send) {
	e.sent[s.Request] = n
	e.queues[s.Broker] = append(e.queues[s.Broker], s.Request)
	e.intField("broker", int64(s.Broker))
	e.stringField("request", s.Request.Kind().String())
	var h model.RequestHeader
	var text func(i int) string
	switch r := s.Request.(type) {
	case *model.LeaderAndIsrRequest:
		h, text = r.RequestHeader, func(i int) string { return r.Entries[i].String() }
	case *model.UpdateMetadataRequest:
		h, text = r.RequestHeader, func(i int) string { return r.Entries[i].String() }
	case *model.StopReplicaRequest:
		h, text = r.RequestHeader, func(i int) string { return r.Entries[i].String() }
	}
	e.intField("version", int64(h.Version))
	e.intField("controller_epoch", int64(h.ControllerEpoch))
	e.intField("broker_epoch", h.BrokerEpoch)
	e.intField("total", int64(s.Request.Size()))
	e.key("entries")
	e.buf = append(e.buf, '[')
	for i := range min(entriesShown, s.Request.Size()) {
		e.comma()
		e.buf = appendString(e.buf, text(i))
	}
	e.buf = append(e.buf, ']')
}

// A run is a sequence of state transitions that differ only in their partition or replica. It is
// encoded as a single line.
type run struct {
	first    entry
	last     uint64
	step     string
	from, to string
	reason   string
	n        int
	subjects []byte // "topic","p@b p@b","topic",...; the last string is still open
	topic    string
}

// runMax is the largest number of transitions on one line.
const runMax = 10_000

// A move is a partition or replica state transition, reduced to the fields that a run needs.
type move struct {
	step, from, to, reason string
	partition              model.TopicPartition
	broker                 int32 // -1 for a partition
}

func moveOf(s model.Step) (m move, ok bool) {
	switch s := s.(type) {
	case *model.MovePartition:
		return move{"MovePartition", s.From.String(), s.To.String(), s.Reason, s.TopicPartition, -1}, true
	case *model.MoveReplica:
		return move{"MoveReplica", s.From.String(), s.To.String(), s.Reason, s.TopicPartition, s.Broker}, true
	case *model.RefusePartition:
		return move{refusalPrefix(s.Invalid) + "Partition", s.From.String(), s.To.String(), s.Reason, s.TopicPartition, -1}, true
	case *model.RefuseReplica:
		return move{refusalPrefix(s.Invalid) + "Replica", s.From.String(), s.To.String(), s.Reason, s.TopicPartition, s.Broker}, true
	}
	return move{}, false
}

func refusalPrefix(invalid bool) string {
	if invalid {
		return "Refuse"
	}
	return "Fail"
}

// begin starts a new run with x. It returns false if x is not a state transition.
func (r *run) begin(x *entry) bool {
	m, ok := moveOf(x.step)
	if !ok || !x.settled {
		return false
	}
	r.first, r.last, r.n = *x, x.number, 0
	r.step, r.from, r.to, r.reason, r.topic = m.step, m.from, m.to, m.reason, ""
	r.subjects = r.subjects[:0]
	r.subject(&m)
	return true
}

// takes appends x to the run if it can share the run's line, and reports whether it did.
func (r *run) takes(x *entry) bool {
	if r.n == 0 || r.n == runMax || !x.settled || x.number != r.last+1 || x.at != r.first.at || x.event != r.first.event || x.aside != r.first.aside || x.inferred != r.first.inferred {
		return false
	}
	m, ok := moveOf(x.step)
	if !ok || m.step != r.step || m.from != r.from || m.to != r.to || m.reason != r.reason {
		return false
	}
	r.last = x.number
	r.subject(&m)
	return true
}

func (r *run) subject(m *move) {
	if r.n == 0 || m.partition.Topic != r.topic {
		if r.n > 0 {
			r.subjects = append(r.subjects, '"', ',')
		}
		r.subjects = appendString(r.subjects, m.partition.Topic)
		r.subjects = append(r.subjects, ',', '"')
		r.topic = m.partition.Topic
	} else {
		r.subjects = append(r.subjects, ' ')
	}
	r.n++
	r.subjects = strconv.AppendInt(r.subjects, int64(m.partition.Partition), 10)
	if m.broker >= 0 {
		r.subjects = append(r.subjects, '@')
		r.subjects = strconv.AppendInt(r.subjects, int64(m.broker), 10)
	}
}

// flushRun encodes the buffered run of transitions, if any.
func (e *encoder) flushRun() {
	r := &e.run
	if r.n == 0 {
		return
	}
	e.openObject()
	e.uintField("n", r.first.number)
	if r.last > r.first.number {
		e.uintField("to", r.last)
	}
	e.intField("at", r.first.at)
	if r.first.event > 0 {
		e.uintField("event", r.first.event)
	}
	if r.first.aside > 0 {
		e.uintField("aside", r.first.aside)
	}
	e.stringField("step", r.step)
	e.stringField("from", r.from)
	e.stringField("into", r.to)
	if r.reason != "" {
		e.stringField("reason", r.reason)
	}
	e.intField("moves", int64(r.n))
	e.key("subjects")
	e.buf = append(e.buf, '[')
	e.buf = append(e.buf, r.subjects...)
	e.buf = append(e.buf, '"', ']')
	e.local(&r.first)
	e.end()
	r.n = 0
}

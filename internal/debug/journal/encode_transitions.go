package journal

import (
	"strconv"

	"kstate/model"
)

// The controller often makes the same state transition for thousands of partitions or replicas in a
// row. Such a run of transitions is encoded as one line. Its subjects list each topic once, followed
// by a string of its partitions. This line covers the replicas a-0@1, a-1@1 and b-0@1:
//
//	{"n":5,"to":7,...,"step":"MoveReplica","from":"NewReplica","into":"OnlineReplica",
//	 "moves":3,"subjects":["a","0@1 1@1","b","0@1"],"settled":true}

// maxMovesPerLine is the largest number of transitions in a run.
const maxMovesPerLine = 10_000

// A stateChange holds what all transitions in a run have in common.
type stateChange struct {
	step     string // the step's name in the journal, such as "MoveReplica"
	from, to string
	reason   string
}

// A move is one state transition of a partition or replica, whether successful or not.
type move struct {
	stateChange
	partition model.TopicPartition
	broker    int32 // model.NoBroker for a partition's transition
}

func (m *move) isReplica() bool { return m.broker >= 0 }

// moveOf converts step to a move. It returns false if step is not a state transition.
func moveOf(step model.Step) (move, bool) {
	switch s := step.(type) {
	case *model.MovePartition:
		change := stateChange{"MovePartition", s.From.String(), s.To.String(), s.Reason}
		return move{change, s.TopicPartition, model.NoBroker}, true
	case *model.MoveReplica:
		change := stateChange{"MoveReplica", s.From.String(), s.To.String(), s.Reason}
		return move{change, s.TopicPartition, s.Broker}, true
	case *model.RefusePartition:
		change := stateChange{refusalPrefix(s.Invalid) + "Partition", s.From.String(), s.To.String(), s.Reason}
		return move{change, s.TopicPartition, model.NoBroker}, true
	case *model.RefuseReplica:
		change := stateChange{refusalPrefix(s.Invalid) + "Replica", s.From.String(), s.To.String(), s.Reason}
		return move{change, s.TopicPartition, s.Broker}, true
	}
	return move{}, false
}

// The step name of an unsuccessful transition begins with one of these prefixes.
const (
	invalidMovePrefix = "Refuse" // the state machine doesn't allow the transition
	failedMovePrefix  = "Fail"   // the transition is allowed, but it failed
)

func refusalPrefix(invalid bool) string {
	if invalid {
		return invalidMovePrefix
	}
	return failedMovePrefix
}

// A transitionRun collects consecutive transitions that differ only in their partition or replica.
type transitionRun struct {
	moves      int // 0 if no run is in progress
	first      entry
	lastNumber uint64 // record number of the latest move
	change     stateChange

	// subjects holds the elements of the JSON array so far. The last string lacks its closing quote,
	// so that more partitions of lastTopic can be appended.
	subjects  []byte
	lastTopic string
}

// start begins a new run with entry x, whose step is m.
func (r *transitionRun) start(x *entry, m *move) {
	*r = transitionRun{first: *x, change: m.stateChange, subjects: r.subjects[:0]}
	r.add(x, m)
}

// accepts reports whether entry x, whose step is m, can share the run's line.
func (r *transitionRun) accepts(x *entry, m *move) bool {
	if r.moves == 0 || r.moves == maxMovesPerLine {
		return false
	}

	isNextStep := x.kind == Taken && x.settled && x.number == r.lastNumber+1
	sameContext := x.at == r.first.at &&
		x.event == r.first.event &&
		x.adminRequestID == r.first.adminRequestID &&
		x.inferred == r.first.inferred
	return isNextStep && sameContext && m.stateChange == r.change
}

// add appends entry x, whose step is m, to the run.
func (r *transitionRun) add(x *entry, m *move) {
	topic := m.partition.Topic
	switch {
	case r.moves == 0:
		r.beginTopic(topic)
	case topic != r.lastTopic:
		r.subjects = append(r.subjects, '"', ',')
		r.beginTopic(topic)
	default:
		r.subjects = append(r.subjects, ' ')
	}

	r.subjects = strconv.AppendInt(r.subjects, int64(m.partition.Partition), 10)
	if m.isReplica() {
		r.subjects = append(r.subjects, '@')
		r.subjects = strconv.AppendInt(r.subjects, int64(m.broker), 10)
	}

	r.moves++
	r.lastNumber = x.number
}

// beginTopic appends a topic's name to the subjects and opens the string of its partitions.
func (r *transitionRun) beginTopic(topic string) {
	r.subjects = appendString(r.subjects, topic)
	r.subjects = append(r.subjects, ',', '"')
	r.lastTopic = topic
}

// flushRun encodes the run in progress, if any.
func (e *encoder) flushRun() {
	run := &e.run
	if run.moves == 0 {
		return
	}

	e.beginStepLine(&run.first, run.lastNumber, run.change.step)
	e.stringField("from", run.change.from)
	e.stringField("into", run.change.to)
	if run.change.reason != "" {
		e.stringField("reason", run.change.reason)
	}
	e.intField("moves", int64(run.moves))

	e.key("subjects")
	e.openArray()
	e.buf = append(e.buf, run.subjects...)
	e.buf = append(e.buf, '"')
	e.closeArray()

	e.stepFlags(&run.first)
	e.endLine()
	run.moves = 0
}

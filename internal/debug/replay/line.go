package replay

import (
	"strings"
	"time"

	"kstate/internal/query"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
)

// A Line is one record of a cluster's history, in the form used for printing and for storage in a
// bundle (a zip file for sharing that history).
type Line struct {
	At   int64  `json:"at"`   // Unix milliseconds
	Type string `json:"type"` // one of the lineType constants
	What string `json:"what"` // the description that is printed

	// Where the record came from.
	Who     string `json:"who,omitempty"`
	Zxid    string `json:"zxid,omitempty"`
	Session string `json:"session,omitempty"`
	Event   uint64 `json:"event,omitempty"` // the sequence number of the controller's event

	// The state transition, if any.
	Subject string `json:"subject,omitempty"` // the partition orders-0, or the replica orders-0@3
	From    string `json:"from,omitempty"`
	To      string `json:"to,omitempty"`
	Reason  string `json:"reason,omitempty"`

	// The partition's resulting state, as far as it is known.
	Leader      *int32  `json:"leader,omitempty"`
	LeaderEpoch *int32  `json:"leader_epoch,omitempty"`
	ISR         []int32 `json:"isr,omitempty"`

	Inferred bool `json:"inferred,omitempty"` // the record was deduced, not observed

	// Doubt is set if the line is a warning about the recording itself. It holds the kind of problem,
	// such as "damaged" or "missing".
	Doubt string `json:"doubt,omitempty"`
}

// The values of Line.Type.
const (
	lineTypeTransition = "transition" // a partition or replica changed its state
	lineTypeEvent      = "event"      // the controller began an event
	lineTypeStep       = "step"       // any other step of the controller
	lineTypeWrite      = "write"      // znodes were changed
	lineTypeInput      = "input"      // any other input
	lineTypeLeadership = "leadership" // a partition's leader and ISR
	lineTypeFailure    = "failure"    // a warning or error that Kafka logged
	lineTypeWarning    = "doubt"      // a part of the recording is damaged or missing

	// These occur only in bundles, which need them to restore the entries.
	lineTypeEnd    = "end"    // the controller ended an event
	lineTypeRemark = "remark" // a text for the reader
)

// Some values of Line.Doubt and Entry.WarningKind.
const (
	dataDamaged    = "damaged"
	dataMissing    = "missing"
	lastRecordTorn = "torn"
)

// lineOf converts e to a Line. It picks the most specific type that applies.
func lineOf(e *Entry) *Line {
	l := &Line{
		At:       e.At,
		Type:     lineTypeStep,
		What:     query.Record{Record: &e.Record}.Text(),
		Who:      e.Who,
		Event:    e.EventSeq,
		Inferred: e.Inferred,
		Doubt:    e.WarningKind,
	}

	switch step := e.Step.(type) {
	case nil:
		l.Type = lineTypeInput
	case *model.Begin:
		l.Type = lineTypeEvent
	case *model.MovePartition:
		l.setTransition(step.TopicPartition.String(), step.From.String(), step.To.String(), step.Reason)
		l.setLeadership(step.Leadership)
	case *model.MoveReplica:
		l.setTransition(step.Replica.String(), step.From.String(), step.To.String(), step.Reason)
		l.setLeadership(step.Leadership)
	case *model.Log:
		if isRecordingWarning(e) {
			l.Type = lineTypeWarning
			l.What = step.Text
		}
	}

	// An input from ZooKeeper's transaction log has its own description and origin.
	if write, ok := e.Input.(*history.Written); ok {
		l.Type = lineTypeWrite
		l.What = write.What
		l.Who = write.Who
		l.Zxid = write.Zxid
		l.Session = write.Session
	}
	return l
}

func (l *Line) setTransition(subject, from, to, reason string) {
	l.Type = lineTypeTransition
	l.Subject = subject
	l.From = from
	l.To = to
	l.Reason = reason
}

// setLeadership copies a partition's state, which may be nil, into l. A state from Kafka's logs may
// have placeholders for its leader and leader epoch, and these are left out.
func (l *Line) setLeadership(state *model.LeaderIsrAndControllerEpoch) {
	if state == nil {
		return
	}

	l.ISR = state.ISR
	if state.Leader != unnamedLeader {
		l.Leader = &state.Leader
	}
	if state.LeaderEpoch != notLogged {
		l.LeaderEpoch = &state.LeaderEpoch
	}
}

// String formats l as its local time, zxid, author and description, omitting any that are empty:
//
//	2026-12-17 14:24:41.367  0x67  broker 1  leader 1, ISR 1,2,3 -> 1,3, leader epoch 1
//
// The description of an inferred record begins with "~". A warning about the recording is only "!"
// and its description.
func (l *Line) String() string {
	var b strings.Builder
	for _, span := range l.Spans() {
		b.WriteString(span.Text)
	}
	return text.Printable(b.String())
}

// Spans is like String but returns styled text for a terminal.
func (l *Line) Spans() []term.Span {
	if l.Doubt != "" {
		return []term.Span{term.Warn.Of("! " + l.What)}
	}

	timestamp := time.UnixMilli(l.At).Format("2006-01-02 15:04:05.000")
	columns := []term.Span{term.Faint.Of(l.Zxid), term.Strong.Of(l.Who), l.styledDescription()}

	spans := make([]term.Span, 0, 1+2*len(columns))
	spans = append(spans, term.Faint.Of(timestamp))
	for _, column := range columns {
		if column.Text != "" {
			spans = append(spans, term.Plain.Of("  "), column)
		}
	}
	return spans
}

// styledDescription returns l.What, highlighted if it reports a failure or a partition without a leader.
func (l *Line) styledDescription() term.Span {
	description := l.What
	if l.Inferred {
		description = "~ " + description
	}

	switch {
	case l.Type == lineTypeFailure:
		return term.Warn.Of(description)
	case l.Leader != nil && *l.Leader == model.NoLeader:
		return term.Removed.Of(description)
	}
	return term.Plain.Of(description)
}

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

// A Line is a history record in the form used for printing and for storage in a bundle.
type Line struct {
	At   int64  `json:"at"`   // Unix milliseconds
	Type string `json:"type"` // transition, event, input, step, write, leadership, failure or doubt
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

	Inferred bool   `json:"inferred,omitempty"` // the record was deduced, not observed
	Doubt    string `json:"doubt,omitempty"`    // see Entry.Doubt
}

func lineOf(e *Entry) *Line {
	l := &Line{
		At:       e.At,
		Type:     "step",
		What:     query.Record{Record: &e.Record}.Text(),
		Who:      e.Who,
		Event:    e.EventSeq,
		Inferred: e.Inferred,
		Doubt:    e.Doubt,
	}

	switch step := e.Step.(type) {
	case nil:
		l.Type = "input"
	case *model.Begin:
		l.Type = "event"
	case *model.MovePartition:
		l.setTransition(step.TopicPartition.String(), step.From.String(), step.To.String(), step.Reason)
		l.setLeadership(step.Leadership)
	case *model.MoveReplica:
		l.setTransition(step.Replica.String(), step.From.String(), step.To.String(), step.Reason)
		l.setLeadership(step.Leadership)
	case *model.Log:
		if e.Doubt != "" {
			l.Type = "doubt"
			l.What = step.Text
		}
	}

	if write, ok := e.Input.(*history.Written); ok {
		l.Type = "write"
		l.What = write.What
		l.Who = write.Who
		l.Zxid = write.Zxid
		l.Session = write.Session
	}
	return l
}

func (l *Line) setTransition(subject, from, to, reason string) {
	l.Type = "transition"
	l.Subject = subject
	l.From = from
	l.To = to
	l.Reason = reason
}

// setLeadership copies the known parts of a partition's state, which may be nil, into l.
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

// String formats l for display, with its timestamp in local time. A "!" marks a warning about
// damaged or missing data, and a "~" marks an inferred record.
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
		return term.Warn.Each("! " + l.What)
	}

	what := term.Plain.Of(l.What)
	switch {
	case l.Type == "failure":
		what.Style = term.Warn
	case l.Leader != nil && *l.Leader == model.NoLeader:
		what.Style = term.Removed
	}
	if l.Inferred {
		what.Text = "~ " + what.Text
	}

	// The timestamp comes first. Each column that isn't empty follows after a separator.
	timestamp := time.UnixMilli(l.At).Format("2006-01-02 15:04:05.000")
	columns := []term.Span{term.Faint.Of(l.Zxid), term.Strong.Of(l.Who), what}
	spans := make([]term.Span, 0, 1+2*len(columns))
	spans = append(spans, term.Faint.Of(timestamp))
	for _, column := range columns {
		if column.Text != "" {
			spans = append(spans, term.Plain.Of("  "), column)
		}
	}
	return spans
}

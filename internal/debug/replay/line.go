package replay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/report"
	"kstate/internal/query"
	"kstate/internal/util/term"
	"kstate/model"
)

// A Line is a history record in the form used for printing and for storage in a bundle.
type Line struct {
	At          int64   `json:"at"`   // ms since 1970
	Type        string  `json:"type"` // transition, event, input, step, write, leadership, failure or doubt
	What        string  `json:"what"`
	Who         string  `json:"who,omitempty"`
	Zxid        string  `json:"zxid,omitempty"`
	Session     string  `json:"session,omitempty"`
	Event       uint64  `json:"event,omitempty"`
	Subject     string  `json:"subject,omitempty"` // orders-0, or the replica orders-0@3
	From        string  `json:"from,omitempty"`
	To          string  `json:"to,omitempty"`
	Reason      string  `json:"reason,omitempty"`
	Leader      *int32  `json:"leader,omitempty"`
	LeaderEpoch *int32  `json:"leader_epoch,omitempty"`
	ISR         []int32 `json:"isr,omitempty"`
	Inferred    bool    `json:"inferred,omitempty"`
	Doubt       string  `json:"doubt,omitempty"`
}

func lineOf(e *Entry) *Line {
	l := &Line{At: e.At, Type: "step", What: query.Record{Record: &e.Record}.Text(), Who: e.Who, Event: e.EventSeq, Inferred: e.Inferred, Doubt: e.Doubt}
	switch s := e.Step.(type) {
	case nil:
		l.Type = "input"
	case *model.Begin:
		l.Type = "event"
	case *model.MovePartition:
		l.Type, l.Subject, l.From, l.To, l.Reason = "transition", s.TopicPartition.String(), s.From.String(), s.To.String(), s.Reason
		l.lead(s.Leadership)
	case *model.MoveReplica:
		l.Type, l.Subject, l.From, l.To, l.Reason = "transition", s.Replica.String(), s.From.String(), s.To.String(), s.Reason
		l.lead(s.Leadership)
	case *model.Log:
		if e.Doubt != "" {
			l.Type, l.What = "doubt", s.Text
		}
	}
	if w, ok := e.Input.(*model.Written); ok {
		l.Type, l.What, l.Who, l.Zxid, l.Session = "write", w.What, w.Who, w.Zxid, w.Session
	}
	return l
}

func (l *Line) lead(x *model.LeaderIsrAndControllerEpoch) {
	if x != nil {
		l.ISR = x.ISR
	}
	if x != nil && x.Leader != unnamedLeader {
		l.Leader = &x.Leader
	}
	if x != nil && x.LeaderEpoch != notLogged {
		l.LeaderEpoch = &x.LeaderEpoch
	}
}

// String formats l for display, with its timestamp in local time. A "!" marks a warning about
// damaged or missing data, and a "~" marks an inferred record.
func (l *Line) String() string {
	var b strings.Builder
	for _, s := range l.Spans() {
		b.WriteString(s.Text)
	}
	return model.Printable(b.String())
}

// Spans is like String but returns styled text for a terminal.
func (l *Line) Spans() []term.Span {
	what := term.Plain.Of(l.What)
	switch {
	case l.Doubt != "":
		return term.Warn.Each("! " + l.What)
	case l.Type == "failure":
		what.Style = term.Warn
	case l.Leader != nil && *l.Leader == model.NoLeader:
		what.Style = term.Removed
	}
	if l.Inferred {
		what.Text = "~ " + what.Text
	}
	columns := []term.Span{term.Faint.Of(l.Zxid), term.Strong.Of(l.Who), what}
	out := append(make([]term.Span, 0, 1+2*len(columns)), term.Faint.Of(time.UnixMilli(l.At).Format("2006-01-02 15:04:05.000")))
	for _, s := range columns {
		if s.Text != "" {
			out = append(out, term.Plain.Of("  "), s)
		}
	}
	return out
}

// Leadership passes each line of tp's leadership history during the span to the callback. The
// history starts with the initial leader and ISR and lists each change to them. It also includes
// logged failures that involve tp and all warnings about damaged or missing data. Leadership
// returns false if the source has no information about tp in that span.
func (s *Source) Leadership(tp model.TopicPartition, span Span, print func(*Line) error) (found bool, err error) {
	var was *model.LeaderIsrAndControllerEpoch
	var cause *Entry // the one before; nil at the beginning
	p := &Player{to: span.To}
	failures := newFailurePrinter(tp, print)
	look := func() error {
		is := p.cluster.leadership(tp)
		if is == was || is != nil && was != nil && is.Leader == was.Leader && is.LeaderEpoch == was.LeaderEpoch && slices.Equal(is.ISR, was.ISR) {
			return nil
		}
		l := &Line{At: cmp.Or(span.From, p.firstTreeAt, p.now), Type: "leadership", Subject: tp.String(), What: describeLeadershipChange(was, is)}
		if cause != nil && cause.announced != nil && is != nil {
			l.What = cause.announced.describe(was, is)
		}
		if cause == nil {
			l.What = "at the beginning: " + l.What
		} else {
			by := lineOf(cause)
			l.At, l.Who, l.Zxid, l.Session, l.Inferred = by.At, by.Who, by.Zxid, by.Session, by.Inferred
		}
		l.lead(is)
		was, found = is, true
		return cmp.Or(failures.flush(), print(l))
	}
	p.onResult = func(step model.Step, r model.Result) { // other records may have come while it waited
		if call, ok := step.(*model.Call); ok && cause != nil && p.err == nil {
			cause = &Entry{Record: model.Record{At: r.At, Step: step}, Who: map[bool]string{true: "the controller", false: "read by the controller"}[call.Writes()]}
		}
	}
	p.visit = func(e *Entry) (err error) {
		if e.At >= span.From && (cause != nil || e.Doubt == "") {
			err = look()
			cause = e
		}
		if e.At >= span.From && failures.concerns(e) {
			found = true
			return cmp.Or(err, failures.add(e))
		}
		if e.Doubt != "" {
			return cmp.Or(err, print(lineOf(e)))
		}
		return err
	}
	if err = p.play(s); err == nil {
		err = cmp.Or(look(), failures.flush())
	}
	return found, err
}

func describeLeadershipChange(was, is *model.LeaderIsrAndControllerEpoch) string {
	if is == nil {
		return "its state is gone"
	}
	leader, isr := "leader "+model.LeaderName(is.Leader), model.IDsOrNone(is.ISR)
	if is.Leader == unnamedLeader {
		leader = "leader not logged"
	} else if was != nil && was.Leader != is.Leader && was.Leader != unnamedLeader {
		leader = report.LeaderChange(was.Leader, is.Leader)
		if isUnclean(was, is) {
			leader += " (UNCLEAN)"
		}
	}
	if was != nil && !slices.Equal(was.ISR, is.ISR) {
		isr = model.IDsOrNone(was.ISR) + " -> " + isr
	}
	text := leader + ", ISR " + isr
	if is.LeaderEpoch != notLogged {
		text += fmt.Sprintf(", leader epoch %d", is.LeaderEpoch)
	}
	if was != nil && was.LeaderEpoch != notLogged && is.LeaderEpoch > was.LeaderEpoch+1 {
		text += " (epochs are missing, so this may have happened earlier)"
	} else if was != nil && was.PartitionEpoch >= 0 && is.PartitionEpoch > was.PartitionEpoch+1 {
		text += " (a write before it is missing, so the ISR may have been different)"
	}
	return text
}

// isUnclean reports whether a partition's new leader was absent from its previous ISR. It returns
// false if either state is nil. It also returns false if the partition epochs aren't consecutive,
// because an ISR change may have been missed.
func isUnclean(was, is *model.LeaderIsrAndControllerEpoch) bool {
	return was != nil && is != nil && is.Leader >= 0 && !slices.Contains(was.ISR, is.Leader) && is.PartitionEpoch == was.PartitionEpoch+1
}

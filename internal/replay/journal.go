package replay

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"kstate/internal/debugger"
	"kstate/internal/journal"
	"kstate/internal/settings"
	"kstate/internal/znodes"
	"kstate/model"
)

// Journal is a recording of kstate's. A new engine takes the recorded steps again. If it can't, because
// the beginning is gone or another version has recorded them, a doubt says so, and only the transitions
// are followed.
func Journal(path string) (*Source, error) {
	in, err := journal.Open(path, false)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	s := &Source{Name: path, Mode: model.ReplayMode, Play: func(p *Player) error { return playJournal(p, path) }}
	if _, err := debugger.NewReplay(in); err != nil {
		s.Mode = model.TraceMode
	}
	return s, nil
}

func playJournal(p *Player, path string) error {
	in, err := journal.Open(path, false)
	if err != nil {
		return err
	}
	defer in.Close()
	s := newSketch()
	var rec *journal.Record
	if engine, refused := debugger.NewReplay(in); refused == nil {
		defer engine.Close()
		c := &controller{Replay: engine, p: p, states: states{tree: znodes.New()}}
		if rec, err = c.play(); rec != nil && err != nil {
			p.Doubt("differs", err.Error()+"; from here on only the transitions are shown")
			var last model.Record
			p.stage.note(&last, true)
			s.Cluster, s.controller, err = last.Before.View.Thaw(), last.Before.Controller, nil
		}
	} else if !in.Complete() {
		p.Doubt("missing", fmt.Sprintf("%s begins with record %d, so only the transitions are shown", in.Paths()[0], in.Header.From))
	}
	for ; err == nil && p.err == nil; rec, err = in.Read() {
		if p.stage = s; rec != nil {
			s.takeRecorded(p, rec)
		}
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		p.Doubt("torn", err.Error())
	} else if err != nil && err != io.EOF {
		p.Doubt("damaged", err.Error())
	}
	return nil
}

// takeRecorded follows a record without an engine.
func (s *sketch) takeRecorded(p *Player, rec *journal.Record) {
	e := Entry{Record: model.Record{At: rec.At, EventSeq: rec.Event, Inferred: rec.Inferred}}
	switch _, answer := rec.Input.(*model.Responded); {
	case rec.Kind == journal.Gap:
		p.Doubt("missing", rec.Text)
		return
	case rec.Kind == journal.Input && !answer:
		e.Input = rec.Input
	case rec.Kind != journal.Taken:
		return
	case rec.Step == "Begin":
		e.Step = &model.Begin{Event: named(rec.Text)}
	case rec.Step == "End":
		e.Step = &model.End{Event: named(rec.Text)}
	case rec.Subjects == nil:
		e.Step = &model.Log{Logger: "journal", Level: model.Info, Text: cmp.Or(rec.Text, rec.Purpose)}
	}
	if rec.Subjects == nil {
		s.take(p, e)
	}
	for _, subject := range rec.Subjects {
		if e.Step = transition(subject, rec.From, rec.Into, rec.Text); e.Step == nil || !strings.HasPrefix(rec.Step, "Move") {
			e.Step = &model.Log{Logger: "journal", Level: model.Warn, Text: fmt.Sprintf("%s can't go from %s to %s: %s", subject, rec.From, rec.Into, rec.Text)}
		}
		s.take(p, e)
	}
	for _, op := range rec.Ops { // an observer records only writes that it has seen
		if ref := model.ParsePath(op.Path); rec.Settled && ref.Kind == model.PartitionStateZnode && p.err == nil {
			if l, present, err := model.DecodePartitionState(op.Path, op.Data); present && err == nil {
				s.meet(ref.TopicPartition(), l.ISR...)
				s.PutLeadership(ref.TopicPartition(), &l)
			}
		}
	}
}

// controller is the engine that plays a journal, with what it has learned of its surroundings.
type controller struct {
	*debugger.Replay
	states
	p        *Player
	informed bool // it has read the cluster
	paused   bool // before the next step
	ties     *debugger.Ties
}

// play returns the error that ends it, and the record if the engine disagrees with that.
func (c *controller) play() (*journal.Record, error) {
	c.Before = c.take
	c.Settled = func(s model.Step, r model.Result) {
		if c.p.settled != nil {
			c.p.settled(s, r)
		}
		c.ties.Settled(s, &r)
		if call, ok := s.(*model.Call); ok {
			c.tree.Learn(call, &r, c.ties.Session)
		}
	}
	for c.p.err == nil {
		switch rec, err := c.Next(); {
		case err != nil:
			return rec, err
		case rec.Kind == journal.Engine:
			c.informed, c.ties = false, debugger.NewTies()
			c.Engine.TraceOrigins()
			c.p.stage, c.p.settings = c, settings.Shown(c.Engine.Config())
		case rec.Kind != journal.Command:
		case strings.HasPrefix(rec.Text, "ResetLab"):
			c.tree = znodes.New()
		case strings.HasPrefix(rec.Text, "StepBy") || strings.HasPrefix(rec.Text, "Continue"):
			c.paused = c.Engine != nil && c.Engine.At() != nil
		}
	}
	return nil, nil
}

func (c *controller) take(r model.Record) {
	if _, ends := r.Step.(*model.End); ends {
		c.informed = c.Engine.IsActive()
	}
	if r.Step != nil {
		r.Stop, c.paused = c.paused, false
	}
	c.p.emit(Entry{Record: r})
	c.ties.Take(&r, c.Engine)
}

func (c *controller) note(r *model.Record, needed bool) {
	if r.Digest = c.Engine.Digest(); !needed {
		return
	}
	m := debugger.MomentOf(c.Engine)
	if m.Brokers, m.Channels = m.View.BrokerStatuses(), c.ties.Channels(); c.informed {
		m.Znodes = new(c.tree.Fork())
	}
	c.ties.Checkpoint(m, c.Engine)
	r.Before = m
}

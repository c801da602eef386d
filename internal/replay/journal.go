package replay

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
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
	session  int64
	channels []model.Channel
	queues   map[int32][]model.ControlRequest
}

// play returns the error that ends it, and the record if the engine disagrees with that.
func (c *controller) play() (*journal.Record, error) {
	c.Before = c.take
	c.Settled = func(call *model.Call, r model.Result) {
		if c.p.settled != nil {
			c.p.settled(call, r)
		}
		c.tree.Learn(call, &r, c.session)
	}
	for c.p.err == nil {
		switch rec, err := c.Next(); {
		case err != nil:
			return rec, err
		case rec.Kind == journal.Engine:
			c.informed, c.channels, c.queues = false, nil, map[int32][]model.ControlRequest{}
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
	switch x := cmp.Or[any](r.Step, r.Input).(type) {
	case *model.Started:
		c.session = x.Session
	case *model.SessionRenewed:
		c.session = x.Session
	case *model.Link:
		delete(c.queues, x.Broker.ID)
		c.channels = slices.DeleteFunc(c.channels, func(o model.Channel) bool { return o.Broker == x.Broker.ID })
		if x.Up {
			c.channels = append(c.channels, model.Channel{Broker: x.Broker.ID, Connected: true})
			slices.SortFunc(c.channels, func(a, b model.Channel) int { return cmp.Compare(a.Broker, b.Broker) })
		}
	case *model.Send:
		c.setQueue(x.Broker, append(c.queues[x.Broker], x.Request), r.At)
	case *model.Responded:
		if i := slices.Index(c.queues[x.Broker], x.Request); i >= 0 {
			c.setQueue(x.Broker, c.queues[x.Broker][i+1:], r.At)
		}
	}
}

func (c *controller) setQueue(broker int32, queue []model.ControlRequest, at int64) {
	i := slices.IndexFunc(c.channels, func(o model.Channel) bool { return o.Broker == broker })
	if i < 0 {
		return
	}
	x := &c.channels[i]
	if len(queue) > x.Depth {
		x.Sent++
	}
	if len(queue) == 0 {
		x.Head, x.HeadSince = "", 0
	} else if x.Depth == 0 || len(queue) < x.Depth {
		x.Head, x.HeadSince = queue[0].String(), at
	}
	c.queues[broker], x.Depth = queue, len(queue)
}

func (c *controller) note(r *model.Record, needed bool) {
	if r.Digest = c.Engine.Digest(); !needed {
		return
	}
	m := debugger.MomentOf(c.Engine)
	if m.Brokers, m.Channels = m.View.BrokerStatuses(), slices.Clone(c.channels); c.informed {
		m.Znodes = new(c.tree.Fork())
	}
	r.Before = m
}

package timeline

import (
	"context"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// question is what the screen wants to know of a moment, beyond its frame.
type question struct {
	serial           int
	frame            *model.Frame
	inspect, explain model.Subject
}

// details is the answer. It takes long on a large cluster, so it comes in parts.
type details struct {
	serial      int
	complete    bool
	attention   *model.Attention
	inspection  *model.Inspection
	explanation *model.Explanation
	stepZnodes  *model.StepZnodes
}

func (t *timeline) ask() {
	if t.past == nil {
		return
	}
	t.asked.serial++
	t.asked.frame = t.past
	select {
	case <-t.questions:
	default:
	}
	if t.questions <- t.asked; t.patience == nil {
		t.patience = time.After(detailTimeout)
	}
}

// answer works beside the timeline. It gives a question up if there is a newer one.
func answer(ctx context.Context, questions <-chan question, answers chan<- details, m whatif.Monitor, config func() state.Config) {
	send := func(d details) (wanted bool) {
		select {
		case answers <- d:
			return len(questions) == 0
		case <-ctx.Done():
			return false
		}
	}
	for {
		var q question
		select {
		case <-ctx.Done():
			return
		case q = <-questions:
		}
		t := Znodes(q.frame)
		d := q.read(t)
		if !send(d) {
			continue
		}
		if d.attention = findings(&m, q.frame, t, config()); !send(d) {
			continue
		}
		if d.explanation, d.complete = q.why(t, config()), true; t != nil {
			d.attention = m.Try()
		}
		send(d)
	}
}

// MirrorLag is how far the mirror of a live cluster may be behind its controller, in ms.
const MirrorLag = 5000

// Znodes is a fork of the znodes of a frame of the past; nil if they are not known.
func Znodes(f *model.Frame) *znodes.Tree {
	h, n := f.History, f.Past.Record
	m, _ := h.Moment(n)
	t, ok := znodes.Of(m)
	if !ok {
		return nil
	}
	if f.Mode == model.ControlMode {
		CatchUp(&t, h, n, f.Now, 0)
	}
	return &t
}

// CatchUp adds to a mirror what its controller had just written before a record, or read in the same
// event. now is the time of that record; session owns the controller's ephemeral znodes.
func CatchUp(t *znodes.Tree, h model.HistoryView, n int, now, session int64) {
	for i := h.After(now - MirrorLag); i < n; i++ {
		if call, ok := h.Record(i).Step.(*model.Call); ok && (call.Writes() || h.Record(i).EventSeq == h.Record(n-1).EventSeq) {
			t.Learn(call, h.Record(i).Result, session)
		}
	}
}

const noZnodes = "this moment has no znodes"

func peekAt(f *model.Frame, t *znodes.Tree) func(path string) model.Znode {
	return func(path string) model.Znode {
		switch {
		case t == nil:
			return model.Znode{Path: path, Err: noZnodes}
		case f.Mode == model.ReplayMode && strings.HasPrefix(path, model.ConfigPath) && t.Find(path) == nil:
			return model.Znode{Path: path, Err: "it is not in the journal"}
		}
		return t.Znode(path)
	}
}

// read looks up the znodes of the inspected subject, and those that the next step writes.
func (q *question) read(t *znodes.Tree) details {
	peek := peekAt(q.frame, t)
	d := details{serial: q.serial, inspection: &model.Inspection{Subject: q.inspect, At: q.frame.Now}}
	for _, path := range q.inspect.Paths() {
		d.inspection.Znodes = append(d.inspection.Znodes, peek(path))
	}
	if call, ok := q.frame.At.(*model.Call); ok && call.Writes() && !q.frame.Mode.Beside() {
		d.stepZnodes = &model.StepZnodes{Position: q.frame.Position, Changes: debugger.Overwrites(call, peek)}
	}
	return d
}

func findings(m *whatif.Monitor, f *model.Frame, t *znodes.Tree, config state.Config) *model.Attention {
	if t == nil {
		a := rules.OfTransitions(f)
		if !f.Mode.Beside() {
			a.Unknown = noZnodes
		}
		return a
	}
	m.Jump()
	return m.Look(t.Fork(), configAt(f, config), f)
}

// configAt takes back what the operator has changed in the controller's settings since a moment.
func configAt(f *model.Frame, present state.Config) state.Config {
	if !f.Mode.Beside() {
		then := engine.DefaultConfig(0)
		config.Restore(&then, f.Settings)
		present.DeleteTopicEnable, present.UncleanLeaderElectionEnable = then.DeleteTopicEnable, model.IsOn(then.BrokerConfig[model.UncleanSetting])
	}
	return present
}

func (q *question) why(t *znodes.Tree, cfg state.Config) *model.Explanation {
	f, s := q.frame, q.explain
	switch {
	case s.Kind == model.NoSubject:
		return nil
	case t == nil:
		return model.NoExplanation(s, "Not known: "+noZnodes+". The log (v) has what the controller wrote about it.")
	}
	file := whatif.FileOf(*t, configAt(f, cfg))
	if f.Mode.Beside() {
		e, err := whatif.Explain(file, state.ClusterOf(file), s)
		if err != nil {
			return model.NoExplanation(s, err.Error())
		}
		return e
	}
	memory := rules.Memory{View: f.View, Controller: f.Controller, Config: engine.DefaultConfig(f.Controller.ID), Channels: f.Channels, Now: f.Now, Queued: f.QueueLen, Peek: t.Znode}
	if f.Event != nil {
		memory.Queued++
	}
	config.Restore(&memory.Config, f.Settings)
	e := debugger.Explained(memory, s)
	whatif.Try(file, e)
	return e
}

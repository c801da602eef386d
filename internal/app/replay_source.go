package app

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/replay"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// PastOptions name a past: a File, Logs or Data.
type PastOptions struct {
	File string // a journal or a bundle
	Logs []replay.Log
	Data []string // ZooKeeper's directories
	ReplayOptions
	At     string // see CheckMoment; where a screen opens
	Derive bool   // the transitions of Data
	Only   string // the one znode of Data that matters; empty for all
	most   int    // transactions before At that are wanted; 0 for all
}

// Recording is a past that has been opened.
type Recording struct {
	*replay.Source
	Span replay.Span
	at   *moment // nil for the end
}

// OpenRecording opens a past. An EmptyRangeError means that To is before From.
func OpenRecording(ctx context.Context, opt PastOptions) (r *Recording, err error) {
	r = &Recording{}
	switch {
	case opt.Data != nil:
		return openTransactions(ctx, opt)
	case opt.Logs != nil:
		r.Source = replay.Logs(opt.Logs, time.Local)
	default:
		if r.Source, err = replay.Open(opt.File); err != nil {
			return nil, err
		}
	}
	r.GivenUp = ctx.Err
	var ends int64
	for _, text := range []string{opt.From, opt.To, opt.At} {
		if m, _ := parseMoment(text); m.isZxid {
			return nil, fmt.Errorf("%s: only ZooKeeper's data can be searched by zxid; give a time", text)
		} else if m.daily && ends == 0 {
			if ends, err = r.Ends(); err != nil {
				return nil, err
			}
		}
	}
	last := latest(time.UnixMilli(ends), time.Now())
	from, to, err := limits(last, opt.From, opt.To)
	if from != nil {
		r.Span.From = from.time.UnixMilli()
	}
	if to != nil {
		r.Span.To = to.time.UnixMilli()
	}
	if err == nil {
		r.at, _, err = limits(last, opt.At, "")
	}
	return r, err
}

// opens tells whether an entry is later than the moment at which a screen opens.
func (r *Recording) opens(e *replay.Entry) bool {
	if r.at == nil || !r.at.isZxid {
		return r.at != nil && e.At > r.at.time.UnixMilli()
	}
	w, ok := e.Input.(*model.Written)
	if !ok {
		return false
	}
	m, _ := parseMoment(w.Zxid)
	return m.zxid > r.at.zxid
}

// transactionBytes is about what a transaction takes in a history, with its moment and its transitions.
const transactionBytes = 10_000

// ReplayScreen reads a past, and shows it until ctx ends.
func ReplayScreen(ctx context.Context, opt PastOptions, t TimeOptions) (Screen, error) {
	opt.Derive, opt.most = true, int(t.HistoryBytes/transactionBytes)
	r, err := OpenRecording(ctx, opt)
	if err != nil {
		return Screen{}, err
	}
	l, err := r.Load(r.Span, t.HistoryBytes, r.opens)
	if err != nil {
		return Screen{}, err
	}
	h := l.Frame.History
	if t.start.Record = l.Start; r.at != nil && !r.at.isZxid {
		if at := r.at.time.UnixMilli(); at < h.At(0).At || at > h.At(h.N-1).At {
			l.Frame.Notices.Add(at, model.Warn, "there are no records around "+r.at.String()+"; this is the nearest moment")
		} else {
			t.start.Time = at
		}
	} else if r.at != nil && l.Start > h.First {
		t.start.Time = h.Record(l.Start - 1).At
	}
	if l.Remark != "" {
		l.Frame.Notices.Add(0, model.Info, l.Remark)
	}
	if l.Frame.Notices == nil {
		l.Frame.Notices.Add(0, model.Info, "[ and ] go from cause to cause, 7 lists them, and @ goes to a time")
	}
	end := timeline.FrameAt(&l.Frame, h, l.Last)
	last := cmp.Or(timeline.Znodes(end), new(znodes.New()))
	config := recordedConfig(end, last)
	end.Past, end.Notices = nil, l.Frame.Notices
	frames := make(chan model.Frame, 1)
	frames <- *end
	now := func(context.Context) (znodes.Tree, state.Config, error) { return new(*last).Fork(), config, nil }
	return withTime(ctx, Screen{frames, func(model.Command) {}}, now, t), nil
}

// recordedConfig has the settings of a recorded controller, as far as they are known.
func recordedConfig(f *model.Frame, t *znodes.Tree) state.Config {
	cfg := engine.DefaultConfig(0)
	cfg.IBP, cfg.InterBrokerListener = model.NoIBP, state.InferTree(t).InterBrokerListener
	config.Restore(&cfg, f.Settings)
	return treeConfig(&cfg, t)
}

package app

import (
	"cmp"
	"context"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/replay"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// ReplayScreen loads the recording specified by opt and returns a Screen for browsing it. The
// Screen runs until ctx is done.
func ReplayScreen(ctx context.Context, opt replay.PastOptions, t TimeOptions) (Screen, error) {
	opt.Derive, opt.MaxTransactions = true, int(t.HistoryBytes/replay.TransactionBytes)
	r, err := replay.OpenRecording(ctx, opt)
	if err != nil {
		return Screen{}, err
	}
	l, err := r.Load(r.Span, t.HistoryBytes, r.Opens)
	if err != nil {
		return Screen{}, err
	}
	h := l.Frame.History
	if t.Breakpoints != nil && !hasStacks(h) {
		if err := t.Breakpoints.RefuseMethods(); err != nil {
			return Screen{}, err
		}
	}
	if t.start.Record = l.Start; r.At != nil && !r.At.IsZxid {
		if at := r.At.Time.UnixMilli(); at < h.At(0).At || at > h.At(h.N-1).At {
			l.Frame.Notices.Add(at, model.Warn, "there are no records around "+r.At.String()+"; showing the nearest moment")
		} else {
			t.start.Time = at
		}
	} else if r.At != nil && l.Start > h.First {
		t.start.Time = h.Record(l.Start - 1).At
	}
	if l.Remark != "" {
		l.Frame.Notices.Add(0, model.Info, l.Remark)
	}
	if l.Frame.Notices == nil {
		l.Frame.Notices.Add(0, model.Info, "[ and ] jump between events, the log lists them, and @ jumps to a time")
	}
	end := timeline.FrameAt(&l.Frame, h, l.Last)
	last := cmp.Or(timeline.Znodes(end), new(znodes.New()))
	snap := l.Snapshot(end, last, opt.Given).WithAnswers(l.Answers())
	end.Past, end.Notices = nil, l.Frame.Notices
	frames := make(chan model.Frame, 1)
	frames <- *end
	now := func(context.Context) (*state.Snapshot, error) { return snap, nil }
	return withForks(ctx, Screen{frames, func(model.Command) {}}, now, t), nil
}

// hasStacks reports whether an engine has taken any of the steps. None has for Kafka's logs or an observer's journal.
func hasStacks(h model.HistoryView) bool {
	for i := range h.N {
		if h.At(i).Origin != nil {
			return true
		}
	}
	return false
}

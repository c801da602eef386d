package replay

import (
	"context"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// PastOptions specifies which recording to open and which part of it to use. Set one of File,
// Files, Logs and Data.
type PastOptions struct {
	File  userfile.Source   // a journal or a bundle
	Files []userfile.Source // that, or Kafka's logs: their content tells
	Logs  []userfile.Source // Kafka's own log files
	Data  []userfile.Source // ZooKeeper's files
	source.ReplayOptions
	Say             func(string)   // gets what was skipped or guessed in Logs, where that is no reason for doubt
	Given           *config.Broker // the settings that the past does not show; may be nil
	At              string         // see source.CheckMoment; where a screen opens
	Derive          bool           // the transitions of Data
	Only            string         // the one state znode that matters; empty for all
	MaxTransactions int            // transactions before At that are wanted; 0 for all
}

// A Recording is an opened Source together with the time range and starting point that the user chose.
type Recording struct {
	*Source
	Span Span           // the part that From and To choose
	At   *source.Moment // where a screen opens; nil for the end
}

// OpenRecording opens the recording that opt specifies. It returns a source.EmptyRangeError if
// opt.To is before opt.From.
func OpenRecording(ctx context.Context, opt PastOptions) (r *Recording, err error) {
	r = &Recording{}
	switch {
	case opt.Data != nil:
		return openTransactions(ctx, opt)
	case opt.Logs != nil:
		if r.Source, err = Logs(ctx, opt.Logs, model.ParsePath(opt.Only).Topic, time.Local, opt.Say); err != nil {
			return nil, err
		}
	case opt.Files != nil:
		if r.Source, err = openAny(ctx, opt.Files, kafkalog.Options{Zone: time.Local, About: model.ParsePath(opt.Only).Topic}, opt.Say); err != nil {
			return nil, err
		}
	default:
		if r.Source, err = OpenSource(opt.File); err != nil {
			return nil, err
		}
	}
	r.ctx = ctx
	var ends int64
	for _, text := range []string{opt.From, opt.To, opt.At} {
		if m, _ := source.ParseMoment(text); m.IsZxid {
			return nil, fmt.Errorf("%s: only ZooKeeper's data can be searched by zxid; give a time", text)
		} else if m.Daily && ends == 0 {
			if ends, err = r.Ends(); err != nil {
				return nil, err
			}
		}
	}
	last := source.Latest(time.UnixMilli(ends), time.Now())
	from, to, err := source.ParseRange(last, opt.From, opt.To)
	if from != nil {
		r.Span.From = from.Time.UnixMilli()
	}
	if to != nil {
		r.Span.To = to.Time.UnixMilli()
	}
	if err == nil {
		r.At, _, err = source.ParseRange(last, opt.At, "")
	}
	return r, err
}

// Opens reports whether e comes after r.At, the point in the recording where the dashboard opens.
// It returns false if r.At is nil.
func (r *Recording) Opens(e *Entry) bool {
	if r.At == nil || !r.At.IsZxid {
		return r.At != nil && e.At > r.At.Time.UnixMilli()
	}
	w, ok := e.Input.(*model.Written)
	if !ok {
		return false
	}
	m, _ := source.ParseMoment(w.Zxid)
	return m.Zxid > r.At.Zxid
}

// TransactionBytes is about what a transaction takes in a history, with its moment and its transitions.
const TransactionBytes = 10_000

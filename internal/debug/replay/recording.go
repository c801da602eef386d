package replay

import (
	"context"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/util/userfile"
	"kstate/model/history"
	"kstate/model/znode"
)

// PastOptions specifies which recording to open and which part of it to use.
type PastOptions struct {
	// The recording. Set one of these four fields.
	File  userfile.Source   // a journal or a bundle
	Files []userfile.Source // a journal, a bundle or Kafka's logs, recognized by their contents
	Logs  []userfile.Source // Kafka's log files
	Data  []userfile.Source // ZooKeeper's snapshots and transaction logs

	source.ReplayOptions // the time range and the chroot

	Say   func(string)   // receives notes about minor things that were skipped or guessed in Kafka's logs
	Given *config.Broker // settings that the recording doesn't show; may be nil
	At    string         // the moment at which the dashboard opens; see source.CheckMoment

	Derive          bool   // infer the controller's state transitions from Data
	Only            string // the path of the one partition state znode that matters; empty for all znodes
	MaxTransactions int    // the most successful writes in Data to play up to At; 0 for no limit
}

// A Recording is an opened Source together with the time range and starting point that the user chose.
type Recording struct {
	*Source
	Span Span           // the range that the options From and To select
	At   *source.Moment // the moment at which the dashboard opens; nil for the end
}

// OpenRecording opens the recording that opt specifies. It returns a source.EmptyRangeError if
// opt.To is before opt.From.
func OpenRecording(ctx context.Context, opt PastOptions) (*Recording, error) {
	if opt.Data != nil {
		return openTransactions(ctx, opt)
	}

	s, err := openFiles(ctx, opt)
	if err != nil {
		return nil, err
	}
	s.ctx = ctx

	latest, err := referenceTime(s, opt)
	if err != nil {
		return nil, err
	}

	r := &Recording{Source: s}
	from, to, err := source.ParseRange(latest, opt.From, opt.To)
	if from != nil {
		r.Span.From = from.Time.UnixMilli()
	}
	if to != nil {
		r.Span.To = to.Time.UnixMilli()
	}
	if err != nil {
		return r, err
	}

	r.At, _, err = source.ParseRange(latest, opt.At, "")
	return r, err
}

// openFiles opens the journal, bundle or Kafka logs that opt specifies.
func openFiles(ctx context.Context, opt PastOptions) (*Source, error) {
	topic := znode.ParsePath(opt.Only).Topic
	switch {
	case opt.Logs != nil:
		return Logs(ctx, opt.Logs, topic, time.Local, opt.Say)
	case opt.Files != nil:
		return openAny(ctx, opt.Files, kafkalog.Options{Zone: time.Local, About: topic}, opt.Say)
	}
	return Open(opt.File)
}

// referenceTime returns the time against which the moments in opt are resolved. A time of day, such
// as "14:30", depends on when the recording ends. Finding that out takes a whole playback, so it is
// done only for such a moment. It is an error for a moment to be a zxid.
func referenceTime(s *Source, opt PastOptions) (time.Time, error) {
	var endMillis int64
	for _, text := range []string{opt.From, opt.To, opt.At} {
		moment, _ := source.ParseMoment(text) // ParseRange reports any error later.
		if moment.IsZxid {
			return time.Time{}, fmt.Errorf("%s: only ZooKeeper's data can be searched by zxid; give a time", text)
		}

		if moment.Daily && endMillis == 0 {
			var err error
			endMillis, err = s.Ends()
			if err != nil {
				return time.Time{}, err
			}
		}
	}
	return source.Latest(time.UnixMilli(endMillis), time.Now()), nil
}

// Opens reports whether e comes after r.At, the point in the recording where the dashboard opens.
// It returns false if r.At is nil.
func (r *Recording) Opens(e *Entry) bool {
	if r.At == nil {
		return false
	}
	if !r.At.IsZxid {
		return e.At > r.At.Time.UnixMilli()
	}

	write, ok := e.Input.(*history.Written)
	if !ok {
		return false
	}
	written, _ := source.ParseMoment(write.Zxid)
	return written.Zxid > r.At.Zxid
}

// TransactionBytes is roughly the memory that a transaction takes in a history, including its
// moment and the transitions inferred from it.
const TransactionBytes = 10_000

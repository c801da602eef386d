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

// RecordingOptions specifies which recording to open and which part of it to use.
type RecordingOptions struct {
	// The recording. Set one of these four fields.
	File          userfile.Source   // a journal or a bundle
	Files         []userfile.Source // a journal, a bundle or Kafka's logs, recognized by their contents
	Logs          []userfile.Source // Kafka's log files
	ZooKeeperData []userfile.Source // ZooKeeper's snapshots and transaction logs

	// The part to use. From, To and At are as the user typed them: a date and time, a time of day
	// such as "14:30" or, for ZooKeeper's data only, a zxid.
	source.ReplayOptions        // From, To and Chroot
	At                   string // the point at which the dashboard opens; empty for the end
	OnlyPath             string // the path of the one partition state znode that matters; empty for all znodes

	Notify       func(string)   // receives notes about minor things that were skipped or guessed in Kafka's logs
	BrokerConfig *config.Broker // broker settings that the recording doesn't show; may be nil

	// These apply only to ZooKeeper's data.
	InferTransitions bool // infer the controller's state transitions from its writes
	MaxTransactions  int  // the most successful writes to play up to At; 0 for no limit
}

// A Recording is an opened Source together with the time range and starting point that the user chose.
type Recording struct {
	*Source
	Span Span           // the range that the options From and To select
	At   *source.Moment // the time or zxid at which the dashboard opens; nil for the end
}

// OpenRecording opens the recording that opt specifies. It returns a source.EmptyRangeError if
// opt.To is before opt.From.
func OpenRecording(ctx context.Context, opt RecordingOptions) (*Recording, error) {
	if opt.ZooKeeperData != nil {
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
	span, err := parseTimeSpan(latest, opt.From, opt.To)
	if err != nil {
		return nil, err
	}
	at, err := parseOpeningPoint(latest, opt.At)
	if err != nil {
		return nil, err
	}
	return &Recording{Source: s, Span: span, At: at}, nil
}

// openFiles opens the journal, bundle or Kafka logs that opt specifies.
func openFiles(ctx context.Context, opt RecordingOptions) (*Source, error) {
	topic := znode.ParsePath(opt.OnlyPath).Topic // empty for all topics
	switch {
	case opt.Logs != nil:
		return Logs(ctx, opt.Logs, topic, time.Local, opt.Notify)
	case opt.Files != nil:
		return openAny(ctx, opt.Files, kafkalog.Options{Zone: time.Local, About: topic}, opt.Notify)
	}
	return Open(opt.File)
}

// referenceTime returns the latest time that a time of day in opt, such as "14:30", can refer to.
// That depends on when s ends. Finding the end takes a whole playback, so it is done only if opt has
// a time of day. referenceTime fails if opt has a zxid, which s can't be searched for.
func referenceTime(s *Source, opt RecordingOptions) (time.Time, error) {
	var endMillis int64
	for _, text := range []string{opt.From, opt.To, opt.At} {
		point, _ := source.ParseMoment(text) // a syntax error is reported when text is parsed again
		if point.IsZxid {
			return time.Time{}, fmt.Errorf("%s: only ZooKeeper's data can be searched by zxid; give a time", text)
		}

		isTimeOfDay := point.Daily
		if isTimeOfDay && endMillis == 0 {
			var err error
			endMillis, err = s.EndMillis()
			if err != nil {
				return time.Time{}, err
			}
		}
	}
	return source.Latest(time.UnixMilli(endMillis), time.Now()), nil
}

// parseTimeSpan parses the range between two times, either of which may be empty. A time of day is
// resolved relative to latest.
func parseTimeSpan(latest time.Time, fromText, toText string) (Span, error) {
	from, to, err := source.ParseRange(latest, fromText, toText)
	if err != nil {
		return Span{}, err
	}

	var span Span
	if from != nil {
		span.From = from.Time.UnixMilli()
	}
	if to != nil {
		span.To = to.Time.UnixMilli()
	}
	return span, nil
}

// parseOpeningPoint parses a time or a zxid, as the start of an open-ended range. It returns nil if
// text is empty.
func parseOpeningPoint(latest time.Time, text string) (*source.Moment, error) {
	start, _, err := source.ParseRange(latest, text, "")
	return start, err
}

// IsAfterOpening reports whether e comes after r.At, the point in the recording where the dashboard opens.
// It returns false if r.At is nil.
func (r *Recording) IsAfterOpening(e *Entry) bool {
	if r.At == nil {
		return false
	}
	if !r.At.IsZxid {
		return e.At > r.At.Time.UnixMilli()
	}

	// Only writes have a zxid, which they store as text.
	write, ok := e.Input.(*history.Written)
	if !ok {
		return false
	}
	parsed, _ := source.ParseMoment(write.Zxid)
	return parsed.Zxid > r.At.Zxid
}

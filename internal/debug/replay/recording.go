package replay

import (
	"context"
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
	JournalOrBundle userfile.Source   // a journal or a bundle
	AnyFiles        []userfile.Source // a journal, a bundle or Kafka's logs, recognized by their contents
	Logs            []userfile.Source // Kafka's log files
	ZooKeeperData   []userfile.Source // ZooKeeper's snapshots and transaction logs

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
	Span    Span           // the range that the options From and To select
	OpensAt *source.Moment // the time or zxid at which the dashboard opens; nil for the end
}

// OpenRecording opens the recording that opt specifies. It returns a source.EmptyRangeError if
// opt.To is before opt.From.
func OpenRecording(ctx context.Context, opt RecordingOptions) (*Recording, error) {
	if opt.ZooKeeperData != nil {
		return openTransactions(ctx, opt)
	}

	s, err := openSource(ctx, opt)
	if err != nil {
		return nil, err
	}
	s.ctx = ctx // so that canceling ctx stops any playback of s

	latest, err := checkTimes(s, opt.From, opt.To, opt.At)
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
	return &Recording{Source: s, Span: span, OpensAt: at}, nil
}

// openSource opens the journal, bundle or Kafka logs that opt specifies.
func openSource(ctx context.Context, opt RecordingOptions) (*Source, error) {
	topic := znode.ParsePath(opt.OnlyPath).Topic // empty for all topics
	switch {
	case opt.Logs != nil:
		return Logs(ctx, opt.Logs, topic, time.Local, opt.Notify)
	case opt.AnyFiles != nil:
		return openAnyFiles(ctx, opt.AnyFiles, kafkalog.Options{Zone: time.Local, About: topic}, opt.Notify)
	}
	return OpenJournalOrBundle(opt.JournalOrBundle)
}

// IsPastOpeningPoint reports whether e comes after r.OpensAt, the point in the recording where the dashboard
// opens. It returns false if r.OpensAt is nil.
func (r *Recording) IsPastOpeningPoint(e *Entry) bool {
	if r.OpensAt == nil {
		return false
	}
	if !r.OpensAt.IsZxid {
		return e.At > r.OpensAt.Time.UnixMilli()
	}

	// Only writes have a zxid, which they store as text.
	write, ok := e.Input.(*history.Written)
	if !ok {
		return false
	}
	parsed, err := source.ParseMoment(write.Zxid)
	return err == nil && parsed.Zxid > r.OpensAt.Zxid
}

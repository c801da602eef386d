package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/triage"
	"kstate/internal/query"
	"kstate/internal/util/pipeline"
	"kstate/internal/util/progress"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A Source is a recorded cluster history that can be played any number of times.
type Source struct {
	Name string
	Mode model.Mode // ReplayMode or TraceMode
	Play func(*Player) error

	ctx context.Context // ends a play, and shows its progress; may be nil
}

// An Entry is one record produced by playing a Source.
type Entry struct {
	model.Record
	Who   string // empty if that is not known
	Doubt string // the kind, if the record says what is damaged or missing: torn, damaged, missing, ...

	failure   *triage.Failure // if it is a warning or an error in Kafka's logs
	announced *announcement   // if a leader has logged which ISR it changes
}

// A clusterState tracks the state of the cluster while a Source is being played.
type clusterState interface {
	// annotate adds to a record its moment if that is needed, and its digest.
	annotate(r *model.Record, needed bool)
	leadership(model.TopicPartition) *model.LeaderIsrAndControllerEpoch
}

// A Player receives the entries of a Source during playback.
type Player struct {
	visit        func(*Entry) error             // gets each one before it has changed the stage
	onResult     func(model.Step, model.Result) // may be nil
	to           int64                          // ms since 1970; 0 for no limit
	from         int64                          // the same; only a summary leaves out what is earlier
	forDashboard bool                           // steps that are derived say where Kafka's controller would be; only a screen shows that

	ctx            context.Context // of the source
	cluster        clusterState
	settings       []model.SettingValue
	bundleSettings *config.Broker      // when a bundle was made
	bundleAnswers  state.BrokerAnswers // the same
	remark         string
	summary        []model.SummaryEntry // of Kafka's logs, once they are played
	doubtCount     int                  // other than a torn end
	now            int64                // of the last entry
	firstTreeAt    int64                // the time of the first tree, if there is one
	position       uint64
	err            error
}

var errStopPlayback = errors.New("the rest is not wanted")

// Err returns a non-nil error once playback should stop. The source should then return that error.
func (p *Player) Err() error { return p.err }

func (p *Player) emit(e Entry) {
	if p.to != 0 && e.At > p.to {
		p.err = cmp.Or(p.err, errStopPlayback)
	}
	if p.err == nil {
		p.position++
		p.now, e.Position = e.At, p.position
		p.err = p.visit(&e)
	}
}

// Doubt emits a warning that data is damaged or missing at the current point in the history.
func (p *Player) Doubt(kind, text string) {
	if kind != string(kafkalog.Torn) {
		p.doubtCount++
	}
	p.emit(Entry{Record: model.Record{At: p.now, Step: &model.Log{Logger: "kstate", Level: model.Warn, Text: text}}, Doubt: kind})
}

func (p *Player) play(s *Source) error {
	p.cluster = newPartialCluster()
	p.ctx = cmp.Or(s.ctx, context.Background())
	visit, task := p.visit, progress.Begin(p.ctx, "reading the history", progress.Records)
	defer task.End()
	p.visit = func(e *Entry) error {
		task.Add(1)
		return cmp.Or(p.ctx.Err(), visit(e))
	}
	if err := cmp.Or(s.Play(p), p.err); !errors.Is(err, errStopPlayback) {
		return err
	}
	return nil
}

// A Span is a time range in Unix milliseconds. A zero From or To leaves that end unbounded.
type Span struct{ From, To int64 }

// Ends plays s and returns the time of its last record in Unix milliseconds.
func (s *Source) Ends() (int64, error) {
	p := &Player{visit: func(*Entry) error { return nil }}
	err := p.play(s)
	return p.now, err
}

// Lines passes each record in the span to the callback. Warnings about damaged or missing data are
// included even if they precede the span.
func (s *Source) Lines(span Span, print func(*Line) error) error {
	_, err := s.LinesAndSummary(span, print)
	return err
}

// LinesAndSummary is like Lines but also returns a summary of the span. Only Kafka's logs provide a
// summary. The callback runs on a separate goroutine, because printing the log of an outage takes
// nearly as long as analyzing it.
func (s *Source) LinesAndSummary(span Span, print func(*Line) error) ([]model.SummaryEntry, error) {
	p := &Player{from: span.From, to: span.To}
	p.onResult = func(step model.Step, r model.Result) {
		if x := (query.Record{Record: &model.Record{At: r.At, Step: step, Result: &r}}); x.Bad() {
			p.emit(Entry{Record: *x.Record})
		}
	}
	err := pipeline.Run(func(put pipeline.Put[*Line]) error {
		p.visit = func(e *Entry) error {
			if e.At < span.From && e.Doubt == "" {
				return nil
			}
			line := lineOf(e)
			return put(line, len(line.What))
		}
		return p.play(s)
	}, print)
	return p.summary, err
}

// Loaded holds a recorded history that Source.Load has read into memory.
type Loaded struct {
	Frame model.Frame // has the mode, the name, the history and the doubts as notices
	Start int         // the record at which to open it
	Last  int         // the last one at which the cluster is known: a controller forgets it when it resigns
	// Remark is what an operator should know of this past, although nothing is missing in it; may be empty.
	Remark string

	doubts  map[string]string   // their kinds, by text
	given   *config.Broker      // when a bundle was made
	answers state.BrokerAnswers // the same
}

// Snapshot returns the cluster snapshot for frame f of this history, using t as its znodes. The
// given settings, which may be nil, override those stored in a bundle. They don't override a
// recorded controller's own settings.
func (l *Loaded) Snapshot(f *model.Frame, t *znodes.Tree, given *config.Broker) *state.Snapshot {
	snap := state.SnapshotOf(*t, config.OfShown(f.Settings)).With(l.given).With(given)
	if !f.Mode.Beside() {
		return snap.With(config.OfShown(f.Settings))
	}
	return snap
}

// Answers returns the broker responses collected when the bundle was created. They apply to the
// last moment of its history.
func (l *Loaded) Answers() state.BrokerAnswers { return l.answers }

// Load reads the records in the span into memory, using at most about the given number of bytes. If
// the records don't all fit, it keeps those around the first entry that satisfies the predicate. If
// there is no such entry, it keeps the latest records.
func (s *Source) Load(span Span, bytes int64, opens func(*Entry) bool) (*Loaded, error) {
	h, l := model.NewHistory(bytes), &Loaded{Frame: model.Frame{Mode: s.Mode, ReadOnly: true, Source: s.Name}, Start: -1, Last: -1, doubts: map[string]string{}}
	p := &Player{from: span.From, to: span.To, forDashboard: true}
	var n int
	var limit int64
	var resigned bool
	add := func(r model.Record) {
		p.cluster.annotate(&r, h.NeedsMoment(&r) || n == l.Start)
		if _, ends := r.Step.(*model.End); ends && r.Before.Controller.Self && r.Before.View.Epoch > 0 {
			l.Last, resigned = n, false
		} else if ends {
			resigned = true
		} else if _, remark := r.Input.(*model.Remarked); remark && !resigned && r.EventSeq == 0 {
			l.Last = n // by then, a broker may have been silent for long
		}
		h.Append(r)
		n++
	}
	p.onResult = h.SetResult
	p.visit = func(e *Entry) error {
		if e.Doubt != "" {
			l.Frame.Doubts++
			l.Frame.Notices.Add(e.At, model.Warn, e.Step.(*model.Log).Text)
			l.doubts[e.Step.(*model.Log).Text] = e.Doubt
		}
		switch {
		case e.At < span.From || e.Doubt != "" && n == 0:
			return nil
		case l.Start >= 0 && h.Added() > limit:
			l.Frame.Notices.Add(e.At, model.Warn, "the end of this recording does not fit in memory; give a later --at, or a larger --history-size")
			return errStopPlayback
		}
		if l.Start < 0 && opens(e) {
			l.Start, limit = n, h.Added()+bytes/2
		}
		add(e.Record)
		return nil
	}
	if err := p.play(s); err != nil {
		return nil, err
	}
	if n == 0 {
		return nil, fmt.Errorf("%s has no records from that time", s.Name)
	}
	add(model.Record{Position: p.position + 1, At: p.now, Input: &model.ReplayEnd{}})
	l.given, l.answers, l.Frame.Summary = p.bundleSettings, p.bundleAnswers, p.summary
	l.Frame.History, l.Frame.Settings, l.Remark = h.Snapshot(), p.settings, p.remark
	if _, said := l.doubts[Earlier]; !said && l.Frame.History.First > 0 {
		l.Frame.Notices.Add(p.now, model.Warn, Earlier)
	}
	if !resigned || l.Last < l.Frame.History.First {
		l.Last = n - 1
	}
	if l.Start < 0 {
		l.Start = l.Last
	}
	return l, nil
}

// Earlier says that a past was too long.
const Earlier = "the beginning of this recording does not fit in memory; give an earlier --at, or a larger --history-size"

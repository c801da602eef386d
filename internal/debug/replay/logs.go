package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/triage"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// Logs reads the given broker logs and returns a Source that merges them by time. Timestamps
// without a time zone are interpreted in the given zone. If a topic is given, lines about other
// topics may be omitted. The callback receives notes about minor problems, such as input that Logs
// skipped or had to guess at.
func Logs(ctx context.Context, logs []userfile.Source, topic string, zone *time.Location, say func(string)) (*Source, error) {
	r, err := readLogs(ctx, logs, kafkalog.Options{Zone: zone, About: topic})
	if err != nil {
		return nil, err
	}
	return r.source(ctx, say), nil
}

// parsedLogs holds Kafka logs that have been read and are ready to play.
type parsedLogs struct {
	*kafkalog.Log
	name       string
	confirming map[int32]bool // see noteConfirming
}

func readLogs(ctx context.Context, logs []userfile.Source, opt kafkalog.Options) (r *parsedLogs, err error) {
	r = &parsedLogs{name: logs[0].Name, confirming: map[int32]bool{}}
	if len(logs) > 1 {
		r.name = model.Plural(len(logs), "log") + " of Kafka"
	}
	opt.Matters = func(level model.Level, text string) bool {
		noteConfirming(r.confirming, text)
		return matters(level, text)
	}
	r.Log, err = kafkalog.Read(ctx, logs, opt)
	return r, err
}

func (r *parsedLogs) source(ctx context.Context, say func(string)) *Source {
	for _, note := range r.Notes {
		say(note)
	}
	var once sync.Once
	return &Source{Name: r.name, Mode: model.TraceMode, Play: func(p *Player) error {
		k := newLogCluster(p, r.confirming)
		p.cluster, p.remark = k, strings.Join(r.Notes, "; ")
		first, last := r.Extent()
		k.extent = triage.Extent{From: max(first, p.from), To: min(last, cmp.Or(p.to, last))}
		copies, err := r.Play(ctx, func(l *kafkalog.Line) error { k.read(l); return p.err }, func(d kafkalog.Doubt) {
			if p.to == 0 || d.At <= p.to {
				p.Doubt(string(d.Kind), d.Text)
			}
		})
		if copies > 0 {
			once.Do(func() { say("skipped (duplicate): " + model.Plural(copies, "line")) })
		}
		if k.applyAssumedChange(); err == nil && p.position == 0 && p.err == nil {
			if !r.OfBroker() {
				return fmt.Errorf("%s: no line says what a broker or a controller did; give a broker's server.log, controller.log or state-change.log", r.name)
			}
			k.entry = Entry{Record: model.Record{At: k.extent.To}}
			k.remark("the log has no warning, and says nothing of leaders, a start or a stop")
		}
		if err == nil {
			k.reportUnreached()
			k.reportUnconfirmed()
		}
		whole := err == nil || errors.Is(err, errStopPlayback) && p.to != 0 && k.line != nil && k.line.At > p.to // else the memory for a screen is full
		if whole && first != 0 && k.extent.From <= k.extent.To {
			p.summary = k.triage.Summary(triage.Coverage{Extent: k.extent, Ends: r.Ends(), StateChanges: k.hasStateChangeLog,
				Controller: len(k.hasControllerLog) > 0, Damaged: p.doubtCount > 0, NotGiven: r.NotGiven})
		}
		return err
	}}
}

// matters reports whether a log line may be relevant. It returns false only for lines that
// logCluster.read would ignore.
func matters(level model.Level, text string) bool {
	if bare := strings.TrimPrefix(text, "["); strings.HasPrefix(bare, "Controller ") || strings.HasPrefix(bare, "Partition ") {
		return true
	}
	return triage.Matters(level, text) || lineRules.Mention(text)
}

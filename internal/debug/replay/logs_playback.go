package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/triage"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// playableLogs plays Kafka's logs to a Player, any number of times.
type playableLogs struct {
	logs *parsedLogs
	ctx  context.Context

	notify         func(string) // receives the note about duplicate lines
	duplicatesNote sync.Once    // one note is enough for all playbacks
}

// play implements Source.Play. It gives p the cluster's state, the notes from reading the logs and, if
// playback covers all of the requested time range, a summary.
func (l *playableLogs) play(p *Player) error {
	cluster := newLogCluster(p, l.overlapWithRange(p), l.logs.confirmsISRChanges)
	p.cluster = cluster
	p.operatorNote = strings.Join(l.logs.Notes, "; ")

	if err := l.playLines(p, cluster); err != nil {
		if stoppedAtEndOfRange(cluster, err) {
			p.summary = l.summarize(cluster)
		}
		return err
	}

	foundNothing := p.Err() == nil && p.position == 0
	if foundNothing && !l.logs.HasBrokerLines() {
		return fmt.Errorf("%s: no line says what a broker or a controller did; "+
			"give a broker's server.log, controller.log or state-change.log", l.logs.name)
	}
	if foundNothing {
		remark := &model.Remarked{Text: "the log has no warning, and says nothing of leaders, a start or a stop"}
		p.emit(Entry{Record: history.Record{At: cluster.extent.To, Input: remark}})
	}

	// Say what is unresolved when the logs end.
	cluster.reportFailingLinks()
	cluster.reportUnconfirmedProposals()

	p.summary = l.summarize(cluster)
	return nil
}

// overlapWithRange returns the time that both the logs and p's requested range cover. If they don't
// overlap, it ends before it begins.
func (l *playableLogs) overlapWithRange(p *Player) triage.Extent {
	firstAt, lastAt := l.logs.Extent()
	to := cmp.Or(p.to, lastAt) // 0 means no limit
	return triage.Extent{From: max(firstAt, p.from), To: min(lastAt, to)}
}

// playLines feeds the lines to cluster until they end or p stops, and warns p about damaged logs.
func (l *playableLogs) playLines(p *Player, cluster *logCluster) error {
	onLine := func(line *kafkalog.Line) error {
		cluster.read(line)
		return p.Err()
	}
	onWarning := func(warning kafkalog.Doubt) {
		if !p.isPastEnd(warning.At) {
			p.Warn(string(warning.Kind), warning.Text)
		}
	}

	duplicates, err := l.logs.Play(l.ctx, onLine, onWarning)
	if duplicates > 0 {
		l.duplicatesNote.Do(func() { l.notify("skipped (duplicate): " + text.Plural(duplicates, "line")) })
	}

	// If the last line proposed an ISR change, no failure has followed it.
	cluster.applyAssumedISRChange()
	return err
}

// stoppedAtEndOfRange reports whether err only means that cluster has read a line after the requested
// time range. Playback also stops early when the dashboard's memory is full.
func stoppedAtEndOfRange(cluster *logCluster, err error) bool {
	lastLine := cluster.line
	return errors.Is(err, errStopPlayback) && lastLine != nil && cluster.player.isPastEnd(lastLine.At)
}

// summarize returns the summary of the lines that cluster has read, or nil if the logs are empty or
// lie outside the requested time range.
func (l *playableLogs) summarize(cluster *logCluster) []frame.SummaryEntry {
	firstAt, _ := l.logs.Extent()
	if firstAt == 0 || cluster.extent.From > cluster.extent.To {
		return nil
	}

	return cluster.triage.Summary(triage.Coverage{
		Extent:           cluster.extent,
		Ends:             l.logs.Ends(),
		StateChanges:     cluster.hasStateChangeLog,
		Controller:       len(cluster.controllersWithLog) > 0,
		Damaged:          cluster.player.warningCount > 0,
		OmittedRotations: l.logs.OmittedRotations,
	})
}

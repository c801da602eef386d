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
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// Logs reads the given broker logs and returns a Source that merges them by time. Timestamps
// without a time zone are interpreted in the given zone. If a topic is given, lines about other
// topics may be omitted. Logs calls notify with notes about minor problems, such as input that it
// skipped or had to guess at.
func Logs(
	ctx context.Context, files []userfile.Source, topic string, zone *time.Location, notify func(string),
) (*Source, error) {
	logs, err := readLogs(ctx, files, kafkalog.Options{Zone: zone, About: topic})
	if err != nil {
		return nil, err
	}
	return logs.source(ctx, notify), nil
}

// parsedLogs holds Kafka logs that have been read and are ready to play.
type parsedLogs struct {
	*kafkalog.Log
	name string // the file's name, or a phrase such as "3 logs of Kafka"

	// confirmsISRChanges holds the brokers that log the outcome of the ISR changes that they propose.
	confirmsISRChanges map[int32]bool

	duplicatesNote sync.Once // The logs may be played several times, but one note is enough.
}

// readLogs reads the given files, and keeps the lines that may be relevant to playback.
func readLogs(ctx context.Context, files []userfile.Source, opt kafkalog.Options) (*parsedLogs, error) {
	name := files[0].Name
	if len(files) > 1 {
		name = fmt.Sprintf("%d logs of Kafka", len(files))
	}

	// Playback must know from the start which brokers confirm their ISR changes. The filter sees
	// each line beforehand, so it collects them as a side effect.
	confirmsISRChanges := map[int32]bool{}
	opt.Matters = func(level model.Level, message string) bool {
		addIfConfirming(confirmsISRChanges, message)
		return mayBeRelevant(level, message)
	}

	log, err := kafkalog.Read(ctx, files, opt)
	return &parsedLogs{Log: log, name: name, confirmsISRChanges: confirmsISRChanges}, err
}

// mayBeRelevant reports whether a log line may matter to playback. It returns false only for lines
// that logCluster.read would ignore.
func mayBeRelevant(level model.Level, message string) bool {
	unbracketed := strings.TrimPrefix(message, "[")
	return strings.HasPrefix(unbracketed, "Controller ") ||
		strings.HasPrefix(unbracketed, "Partition ") ||
		triage.Matters(level, message) || // failures, and the starts and stops of brokers
		lineRules.Mention(message) // state changes, elections, deletions and reassignments
}

// source passes the notes from reading the logs to notify, and returns a Source that plays the logs.
func (logs *parsedLogs) source(ctx context.Context, notify func(string)) *Source {
	for _, note := range logs.Notes {
		notify(note)
	}

	play := func(p *Player) error { return logs.playTo(ctx, p, notify) }
	return &Source{Name: logs.name, Mode: frame.TraceMode, Play: play}
}

// playTo plays the logs to p. If it covers all of the requested time range, it also sets p.summary.
func (logs *parsedLogs) playTo(ctx context.Context, p *Player, notify func(string)) error {
	firstAt, lastAt := logs.Extent()
	to := cmp.Or(p.to, lastAt) // 0 means no limit
	overlap := triage.Extent{From: max(firstAt, p.from), To: min(lastAt, to)}

	cluster := newLogCluster(p, overlap, logs.confirmsISRChanges)
	p.cluster = cluster
	p.operatorNote = strings.Join(logs.Notes, "; ")

	err := logs.playLines(ctx, cluster, notify)
	if err == nil {
		err = logs.emitClosingRemarks(cluster)
	}

	// Playback stops early at the end of the range, but also when the dashboard's memory is full.
	// Only in the first case would a summary be complete.
	stoppedAtRangeEnd := errors.Is(err, errStopPlayback) && cluster.line != nil && p.isPastEnd(cluster.line.At)
	isComplete := err == nil || stoppedAtRangeEnd
	hasOverlap := firstAt != 0 && overlap.From <= overlap.To
	if isComplete && hasOverlap {
		p.summary = logs.summarize(cluster)
	}
	return err
}

// playLines feeds the lines to cluster, and passes warnings about damaged logs to its player.
func (logs *parsedLogs) playLines(ctx context.Context, cluster *logCluster, notify func(string)) error {
	p := cluster.player
	onLine := func(line *kafkalog.Line) error {
		cluster.read(line)
		return p.err
	}
	onDamage := func(damage kafkalog.Doubt) {
		if !p.isPastEnd(damage.At) {
			p.Warn(string(damage.Kind), damage.Text)
		}
	}

	duplicates, err := logs.Play(ctx, onLine, onDamage)
	if duplicates > 0 {
		logs.duplicatesNote.Do(func() { notify("skipped (duplicate): " + text.Plural(duplicates, "line")) })
	}

	// If the last line proposed an ISR change, no failure has followed it.
	cluster.applyAssumedProposal()
	return err
}

// emitClosingRemarks says what is unresolved when the logs end, or that they show nothing of interest.
// It returns an error if they don't seem to be Kafka's logs at all.
func (logs *parsedLogs) emitClosingRemarks(cluster *logCluster) error {
	p := cluster.player
	if emittedNothing := p.err == nil && p.position == 0; emittedNothing {
		if !logs.HasBrokerLines() {
			return fmt.Errorf("%s: no line says what a broker or a controller did; "+
				"give a broker's server.log, controller.log or state-change.log", logs.name)
		}
		cluster.entry = Entry{Record: history.Record{At: cluster.extent.To}} // the time of the remark
		cluster.remark("the log has no warning, and says nothing of leaders, a start or a stop")
	}

	cluster.reportFailingLinks()         // brokers to which the controller failed to connect
	cluster.reportUnconfirmedProposals() // proposed ISR changes without an outcome
	return nil
}

func (logs *parsedLogs) summarize(cluster *logCluster) []frame.SummaryEntry {
	return cluster.triage.Summary(triage.Coverage{
		Extent:           cluster.extent,
		Ends:             logs.Ends(),
		StateChanges:     cluster.hasStateChangeLog,
		Controller:       len(cluster.hasControllerLog) > 0,
		Damaged:          cluster.player.warningCount > 0,
		OmittedRotations: logs.OmittedRotations,
	})
}

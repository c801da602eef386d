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
// topics may be omitted. The callback receives notes about minor problems, such as input that Logs
// skipped or had to guess at.
func Logs(ctx context.Context, logs []userfile.Source, topic string, zone *time.Location, say func(string)) (*Source, error) {
	parsed, err := readLogs(ctx, logs, kafkalog.Options{Zone: zone, About: topic})
	if err != nil {
		return nil, err
	}
	return parsed.source(ctx, say), nil
}

// parsedLogs holds Kafka logs that have been read and are ready to play.
type parsedLogs struct {
	*kafkalog.Log
	name       string
	confirming map[int32]bool // the brokers that log the outcome of their ISR changes

	sayDuplicatesOnce sync.Once // The logs may be played several times.
}

// readLogs reads the given files, and keeps the lines that may be relevant to playback.
func readLogs(ctx context.Context, files []userfile.Source, opt kafkalog.Options) (*parsedLogs, error) {
	logs := &parsedLogs{name: files[0].Name, confirming: map[int32]bool{}}
	if len(files) > 1 {
		logs.name = text.Plural(len(files), "log") + " of Kafka"
	}

	// The filter sees each line before playback, so it is also the place to find the confirming brokers.
	opt.Matters = func(level model.Level, message string) bool {
		noteConfirming(logs.confirming, message)
		return mayBeRelevant(level, message)
	}

	var err error
	logs.Log, err = kafkalog.Read(ctx, files, opt)
	return logs, err
}

// mayBeRelevant reports whether a log line may matter to playback. It returns false only for lines
// that logCluster.read would ignore.
func mayBeRelevant(level model.Level, message string) bool {
	unbracketed := strings.TrimPrefix(message, "[")
	return strings.HasPrefix(unbracketed, "Controller ") ||
		strings.HasPrefix(unbracketed, "Partition ") ||
		triage.Matters(level, message) ||
		lineRules.Mention(message)
}

// source passes the notes from reading the logs to say, and returns a Source that plays the logs.
func (logs *parsedLogs) source(ctx context.Context, say func(string)) *Source {
	for _, note := range logs.Notes {
		say(note)
	}

	play := func(p *Player) error { return logs.playTo(ctx, p, say) }
	return &Source{Name: logs.name, Mode: frame.TraceMode, Play: play}
}

// playTo plays the logs to p. It ends with remarks about unresolved problems, and sets p.summary.
func (logs *parsedLogs) playTo(ctx context.Context, p *Player, say func(string)) error {
	firstAt, lastAt := logs.Extent()
	extent := triage.Extent{From: max(firstAt, p.from), To: min(lastAt, cmp.Or(p.to, lastAt))}
	cluster := newLogCluster(p, extent, logs.confirming)
	p.cluster = cluster
	p.remark = strings.Join(logs.Notes, "; ")

	err := logs.playLines(ctx, cluster, say)
	if err == nil && p.err == nil && p.position == 0 {
		// The logs produced no entry at all. For a broker's log, that is good news.
		if !logs.HasBrokerLines() {
			return fmt.Errorf("%s: no line says what a broker or a controller did; "+
				"give a broker's server.log, controller.log or state-change.log", logs.name)
		}
		cluster.entry = Entry{Record: history.Record{At: extent.To}}
		cluster.remark("the log has no warning, and says nothing of leaders, a start or a stop")
	}
	if err == nil {
		cluster.reportUnreached()
		cluster.reportUnconfirmed()
	}

	// Playback also stops early when the dashboard's memory is full. A summary would then be incomplete.
	stoppedAtRangeEnd := errors.Is(err, errStopPlayback) && cluster.line != nil && p.isPastEnd(cluster.line.At)
	logsOverlapRange := firstAt != 0 && extent.From <= extent.To
	if (err == nil || stoppedAtRangeEnd) && logsOverlapRange {
		p.summary = logs.summarize(cluster)
	}
	return err
}

// playLines feeds the lines to cluster, and passes warnings about damaged logs to its player.
func (logs *parsedLogs) playLines(ctx context.Context, cluster *logCluster, say func(string)) error {
	p := cluster.player
	onLine := func(line *kafkalog.Line) error {
		cluster.read(line)
		return p.err
	}
	onDoubt := func(d kafkalog.Doubt) {
		if !p.isPastEnd(d.At) {
			p.Doubt(string(d.Kind), d.Text)
		}
	}

	duplicates, err := logs.Play(ctx, onLine, onDoubt)
	if duplicates > 0 {
		logs.sayDuplicatesOnce.Do(func() { say("skipped (duplicate): " + text.Plural(duplicates, "line")) })
	}
	cluster.applyAssumedChange()
	return err
}

func (logs *parsedLogs) summarize(cluster *logCluster) []frame.SummaryEntry {
	return cluster.triage.Summary(triage.Coverage{
		Extent:           cluster.extent,
		Ends:             logs.Ends(),
		StateChanges:     cluster.hasStateChangeLog,
		Controller:       len(cluster.hasControllerLog) > 0,
		Damaged:          cluster.player.doubtCount > 0,
		OmittedRotations: logs.OmittedRotations,
	})
}

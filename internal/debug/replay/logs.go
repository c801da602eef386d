package replay

import (
	"context"
	"fmt"
	"strings"
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/triage"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/frame"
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
}

// readLogs reads the given files, and keeps the lines that may be relevant to playback.
func readLogs(ctx context.Context, files []userfile.Source, opt kafkalog.Options) (*parsedLogs, error) {
	name := files[0].Name
	if len(files) > 1 {
		name = fmt.Sprintf("%d logs of Kafka", len(files))
	}

	// Playback must know from the start which brokers confirm their ISR changes, so look for them in
	// the same pass that filters the lines.
	confirmsISRChanges := map[int32]bool{}
	inspectLine := func(level model.Level, message string) (keep bool) {
		addIfConfirming(confirmsISRChanges, message)
		return mayBeRelevant(level, message)
	}
	opt.Matters = inspectLine

	log, err := kafkalog.Read(ctx, files, opt)
	if err != nil {
		return nil, err
	}
	return &parsedLogs{Log: log, name: name, confirmsISRChanges: confirmsISRChanges}, nil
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

	playable := &playableLogs{logs: logs, ctx: ctx, notify: notify}
	return &Source{Name: logs.name, Mode: frame.TraceMode, Play: playable.play}
}

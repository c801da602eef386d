package triage

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"kstate/model"
)

// This file reads warnings and errors. Each message is looked up in problemKinds, counted for the
// summary, and returned to the caller as a Failure with an explanation.

// A Failure is a warning or error from a Kafka log, with kstate's explanation of it.
type Failure struct {
	Level     model.Level
	Logged    string               // the full message, including its exception
	Partition model.TopicPartition // the affected partition; zero if the message names none
	Meaning   string               // the explanation; empty if kstate has none
	What      string               // Meaning and Logged combined for display
	Offline   bool                 // the partition is offline, which no other line shows unless TRACE is on
}

// readFailure classifies, counts and explains the current line.
func (r *Reader) readFailure(text string, _ []string) {
	m := r.parse(text)
	f := m.failure
	f.Level = r.line.Level
	r.result.Failure = &f

	kind := m.kind
	if r.dropsCommittedRecords(&f) {
		kind = droppedRecords
	}

	run := r.broker.lastRun
	switch {
	case kind.isProblem():
		r.countFailure(kind, m)
		r.explainFailure(&f, kind, m)
	case r.line.At < r.history.from:
		// Before the requested time range, only problems are counted.
	case kind == nil:
		run.unexplained.add(unexplainedLine(r.line.At, &f))
	default:
		r.history.harmlessLines++
	}

	if kind == forcedShutdown {
		run.forcedStop = true
	}
	if m.exit != noExit {
		run.enter(failed, r.line.At)
		run.halted = m.exit == immediateExit
	}
}

// readKnownFailure is like readFailure, but ignores an unrecognized line below WARN.
func (r *Reader) readKnownFailure(text string, _ []string) {
	if r.line.Level >= model.Warn || r.parse(text).kind != nil {
		r.readFailure(text, nil)
	}
}

// readDisabledDeletion reads that the controller has dropped the deletion requests. It ignores an
// empty set of topics, which every new controller logs if deletion is disabled.
// Kafka: TopicDeletionManager.init.
func (r *Reader) readDisabledDeletion(text string, _ []string) {
	if !strings.Contains(text, "Set() since") {
		clear(r.history.deletions)
		r.readFailure(text, nil)
	}
}

func unexplainedLine(at int64, f *Failure) unexplained {
	if f.Level >= model.Error {
		return unexplained{errors: 1, example: f.What, at: at}
	}
	return unexplained{warnings: 1, example: f.What, at: at}
}

func (r *Reader) countFailure(kind *problemKind, m *parsedMessage) {
	// Kafka announces an exit twice. The second line is not another problem.
	run := r.broker.lastRun
	justFailed := run.phase == failed && r.line.At-run.phaseBeganAt < sameIncidentMillis
	if kind == unknownExit && justFailed {
		return
	}

	t := r.countProblem(r.line, kind, m.subjects)
	if m.exit != noExit {
		t.fatal = true
	}
	t.example.keepBetter(m.example)
	t.addConnectionClues(m.connection)
}

// explainFailure sets f.Meaning and f.Offline, and puts the meaning before Kafka's message in f.What.
func (r *Reader) explainFailure(f *Failure, kind *problemKind, m *parsedMessage) {
	f.Meaning = m.explanation
	if m.subjects.partitions != nil {
		f.Offline = kind == offlinePartition
		if kind.refusal != "" {
			f.Meaning = r.explainRefusal(f.Partition, m.condensed, kind.refusal)
		}
	}

	// Without a more specific explanation, use the problem's title.
	if f.Meaning == "" {
		s := m.subjects
		if r.broker.Broker != unknown {
			s.brokers = []int32{r.broker.Broker}
		}
		f.Meaning = s.fill(kind.title)
	}
	f.What = f.Meaning + ". Kafka logged: " + f.What
}

// explainRefusal describes which of the controller's requests for tp the current broker rejected.
// It returns "" if the broker's ID is unknown.
func (r *Reader) explainRefusal(tp model.TopicPartition, logged, why string) string {
	id := r.broker.Broker
	if id == unknown {
		return ""
	}

	leadership := r.history.cluster.LoggedLeadership(tp)
	wasElected := leadership != nil && leadership.Leader == id && !strings.Contains(logged, "become-follower")
	switch {
	case strings.Contains(logged, "StopReplica"), strings.Contains(logged, "stop replica"):
		return fmt.Sprintf("broker %d cannot stop or delete its replica of %s: %s", id, tp, why)
	case strings.Contains(logged, "become-leader"), wasElected:
		return fmt.Sprintf("broker %d was elected and refused to lead, so nobody serves %s: %s", id, tp, why)
	}
	return fmt.Sprintf("broker %d refused its replica of %s: %s", id, tp, why)
}

// readTruncation records the offset to which a follower has truncated its log. A truncation is
// routine unless it drops committed records (see dropsCommittedRecords).
// Kafka: UnifiedLog.truncateTo, AbstractFetcherThread.truncate.
func (r *Reader) readTruncation(text string, m []string) {
	offset, err := strconv.ParseInt(m[1], 10, 64)
	if err != nil {
		return
	}
	if tp, ok := partitionIn(text); ok {
		r.broker.truncations[tp] = offset
	}
}

// fallingWatermark captures the old and the new offset of a high watermark.
var fallingWatermark = regexp.MustCompile(`Non-monotonic update of high watermark from \(offset=(\d+).* to \(offset=(\d+)`)

// dropsCommittedRecords reports whether f says that the high watermark fell because of the
// partition's last truncation. Since Kafka 2.7, nothing else shows that committed records were
// dropped. The two lines may be far apart, because Kafka rebuilds the producer state in between.
//
// After a clean election, a former leader also lowers its high watermark, to that of the new leader.
// But it keeps all records below the old watermark, which is why the offsets are compared.
func (r *Reader) dropsCommittedRecords(f *Failure) bool {
	truncatedTo, wasTruncated := r.broker.truncations[f.Partition]
	if !wasTruncated || !strings.Contains(f.Logged, "Non-monotonic") {
		return false
	}
	m := fallingWatermark.FindStringSubmatch(f.Logged)
	if m == nil {
		return false
	}

	oldWatermark, _ := strconv.ParseInt(m[1], 10, 64)
	newWatermark, _ := strconv.ParseInt(m[2], 10, 64)
	return oldWatermark > truncatedTo && newWatermark <= truncatedTo
}

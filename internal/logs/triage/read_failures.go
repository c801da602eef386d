package triage

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// A Failure is a warning or error from a Kafka log, with kstate's explanation of it.
type Failure struct {
	Level     model.Level
	Logged    string               // the full message, including its exception
	Partition model.TopicPartition // the affected partition; zero if the message names none
	Meaning   string               // the explanation; empty if kstate has none
	What      string               // Meaning and Logged combined for display
	Offline   bool                 // the partition is offline, which no other line shows unless TRACE is on
}

// A message holds a log line's text and exception. It is the key under which the line's analysis is cached.
type message struct{ text, exception string }

// A parsedMessage is the cached analysis of a log message. It holds only the results that don't depend on
// other lines.
type parsedMessage struct {
	failure     Failure      // with Level and Meaning unset
	essence     string       // the message shortened by gist, plus its exception
	kind        *problemKind // nil if the message isn't recognized
	subjects    subjects
	explanation string // the result of problemKind.explain, if any
	example     quotation
	exits       bool // the message means that the broker is exiting
	halts       bool // the exit is immediate
	connection
}

// An outage repeats a few messages many thousand times. So many are remembered, if they are no longer than that.
const (
	maxMeanings    = 4096
	longestMeaning = 2048
)

// parse takes the text of the line that is being read, without its author.
func (r *Reader) parse(text string) *parsedMessage {
	key := message{r.line.Text, r.line.Exception}
	if m := r.parsed[key]; m != nil {
		return m
	}
	m := newMeaning(key, text)
	if len(r.parsed) == maxMeanings {
		clear(r.parsed)
	}
	if len(key.text) <= longestMeaning {
		r.parsed[key] = m
	}
	return m
}

func newMeaning(line message, text string) *parsedMessage {
	m := &parsedMessage{failure: Failure{Logged: text, What: logtext.Shown(text)}, essence: elideMiddle(line.text)}
	if line.exception != "" {
		m.failure.Logged += ": " + line.exception
		m.failure.What = strings.TrimRight(m.failure.What, ":") + ": " + logtext.Shown(line.exception)
		m.essence += ": " + line.exception
	}
	m.failure.Partition, _ = partitionIn(m.essence)
	has := func(phrase string) bool { return strings.Contains(m.essence, phrase) }
	m.exits = slices.ContainsFunc(exitPhrases, has)
	m.halts = m.exits && slices.ContainsFunc(haltPhrases, has)
	m.kind = kindOf(m.essence)
	if m.kind == nil && m.exits {
		m.kind = unknownExit
	}
	if m.kind == nil {
		return m
	}
	m.subjects = m.kind.subjectsIn(m.essence)
	if m.kind.explain != nil && m.subjects.partitions != nil {
		m.explanation = m.kind.explain(m.failure.Partition, m.essence)
	}
	m.example = quotation{strings.Clone(logtext.Shown(cmp.Or(line.exception, line.text))), line.exception != ""}
	if m.kind.effectOf&failedConnection != 0 {
		m.connection = connectionIn(m.essence)
	}
	return m
}

func connectionIn(logged string) (c connection) {
	if strings.Contains(logged, "disconnected before the response was read") {
		c.unanswered = 1
	}
	c.loopback = strings.Contains(logged, "127.0.0.1:") || strings.Contains(logged, " localhost:")
	return c
}

func (r *Reader) readFailure(text string, _ []string) {
	m := r.parse(text)
	f := m.failure
	f.Level = r.line.Level
	r.result.Failure = &f

	kind := m.kind
	if r.dropsCommitted(&f) {
		kind = droppedRecords
	}
	run := r.broker.lastRun
	isProblem := kind != nil && kind.course != harmless
	switch {
	case r.line.At < r.history.from && !isProblem:
	case kind == nil:
		run.unexplained.add(unexplainedLine(r.line.At, &f))
	case kind.course == harmless:
		r.history.harmlessLines++
	case kind == unknownExit && run.phase == failed && r.line.At-run.phaseBeganAt < sameIncidentMillis: // Kafka says twice that it exits
	default:
		r.countFailure(kind, m)
	}
	if isProblem {
		r.explain(&f, kind, m)
	}
	run.forcedStop = run.forcedStop || kind == forcedShutdown
	if m.exits {
		run.enter(failed, r.line.At)
		run.halted = m.halts
	}
}

func unexplainedLine(at int64, f *Failure) unexplained {
	if f.Level >= model.Error {
		return unexplained{errors: 1, example: f.What, at: at}
	}
	return unexplained{warnings: 1, example: f.What, at: at}
}

func (r *Reader) countFailure(kind *problemKind, m *parsedMessage) {
	t := r.count(r.line, kind, m.subjects)
	t.fatal = t.fatal || m.exits
	t.example.keepBetter(m.example)
	t.addConnectionClues(m.connection)
}

// explain puts the meaning of a line before Kafka's words.
func (r *Reader) explain(f *Failure, kind *problemKind, m *parsedMessage) {
	f.Meaning = m.explanation
	if m.subjects.partitions != nil {
		f.Offline = kind == offlinePartition
		if kind.refusal != "" {
			f.Meaning = r.explainRefusal(f.Partition, m.essence, kind.refusal)
		}
	}
	if f.Meaning == "" {
		s := m.subjects
		if r.broker.Broker != unknown {
			s.brokers = []int32{r.broker.Broker}
		}
		f.Meaning = s.fill(kind.title)
	}
	f.What = f.Meaning + ". Kafka logged: " + f.What
}

// readKnownFailure passes over a line at INFO that the table does not have.
func (r *Reader) readKnownFailure(text string, _ []string) {
	if r.line.Level >= model.Warn || r.parse(text).kind != nil {
		r.readFailure(text, nil)
	}
}

// readDisabledDeletion passes over the line without a topic, which every new controller logs if deletion is off.
// Kafka: TopicDeletionManager.init.
func (r *Reader) readDisabledDeletion(text string, _ []string) {
	if !strings.Contains(text, "Set() since") {
		clear(r.history.deletions)
		r.readFailure(text, nil)
	}
}

// readTruncation notes that a follower has cut its log. That is routine, unless its high watermark falls with it: from 2.7 on,
// nothing else shows that committed records were dropped. Kafka: UnifiedLog.truncateTo, AbstractFetcherThread.truncate.
func (r *Reader) readTruncation(text string, m []string) {
	offset, err := strconv.ParseInt(m[1], 10, 64)
	if tp, ok := partitionIn(text); ok && err == nil {
		r.broker.truncations[tp] = offset
	}
}

var fallingWatermark = regexp.MustCompile(`Non-monotonic update of high watermark from \(offset=(\d+).* to \(offset=(\d+)`)

// dropsCommitted pairs a warning with the partition's last truncation. Between the two, Kafka rebuilds the state of
// the producers, which may take long. After a clean election, a former leader also lowers its high watermark, to that
// of the new leader. But then it has kept all records below it.
func (r *Reader) dropsCommitted(f *Failure) bool {
	cut, isTruncated := r.broker.truncations[f.Partition]
	if !isTruncated || !strings.Contains(f.Logged, "Non-monotonic") {
		return false
	}
	m := fallingWatermark.FindStringSubmatch(f.Logged)
	if m == nil {
		return false
	}
	from, _ := strconv.ParseInt(m[1], 10, 64)
	to, _ := strconv.ParseInt(m[2], 10, 64)
	return from > cut && to <= cut
}

// Explain describes the most significant problem in messages, which are log lines that were pasted
// without timestamps. It returns "" if it has no explanation for them.
func Explain(messages []string) string {
	rank := len(problemKinds)
	for _, logged := range messages {
		if kind := kindOf(logged); kind != nil && kind.course != harmless {
			rank = min(rank, slices.Index(problemKinds, kind))
		}
	}
	if rank == len(problemKinds) {
		if len(messages) > 1 { // one message may be wrapped
			return Explain([]string{strings.Join(messages, "")})
		}
		if len(messages) == 1 && kindOf(messages[0]) != nil {
			return "Healthy brokers log this too"
		}
		return ""
	}
	kind := problemKinds[rank]
	var s subjects
	for _, logged := range messages {
		if kindOf(logged) == kind {
			s.add(kind.subjectsIn(logged))
		}
	}
	s.sort()
	text := fmt.Sprintf("Its problem: %s. Cause: %s", s.fill(kind.title), s.fill(kind.cause))
	if kind.next != "" {
		text += ". Next: " + s.fill(kind.next)
	}
	return text
}

// explainRefusal returns "" if it is not known who has refused.
func (r *Reader) explainRefusal(tp model.TopicPartition, logged, why string) string {
	id := r.broker.Broker
	known := r.history.cluster.LoggedLeadership(tp)
	wasElected := known != nil && known.Leader == id && !strings.Contains(logged, "become-follower")
	switch {
	case id == unknown:
		return ""
	case strings.Contains(logged, "StopReplica"), strings.Contains(logged, "stop replica"):
		return fmt.Sprintf("broker %d cannot stop or delete its replica of %s: %s", id, tp, why)
	case strings.Contains(logged, "become-leader"), wasElected:
		return fmt.Sprintf("broker %d was elected and refused to lead, so nobody serves %s: %s", id, tp, why)
	}
	return fmt.Sprintf("broker %d refused its replica of %s: %s", id, tp, why)
}

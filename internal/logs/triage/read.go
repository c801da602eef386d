package triage

import (
	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// A Cluster provides the partition state that the caller has reconstructed from the lines read so far.
type Cluster interface {
	// LoggedLeadership returns the partition's last logged leader and ISR, or nil if none was logged.
	LoggedLeadership(model.TopicPartition) *model.LeaderIsrAndControllerEpoch
	Assignment(model.TopicPartition) model.ReplicaAssignment
	Topic(name string) *model.Topic
}

// unknown stands for a broker ID or an epoch that no line has given.
const unknown = -1

// A Reader analyzes broker log lines, which it must receive in chronological order.
//
// Read handles the lines that can be understood without the cluster's state. The caller tracks that
// state, and reports the events that follow from it through the Note methods.
type Reader struct {
	history *history

	// The line that is being read.
	line   *kafkalog.Line
	broker *broker // the broker that wrote it
	result Reading

	messageCache map[message]*parsedMessage // the cache of Reader.parse
	disconnected map[string]bool            // the log authors that have lost contact with ZooKeeper
	lastRemark   timedRemark                // the latest text passed to remarkOnce
}

// A Reading holds the entries that one log line adds to the event list.
type Reading struct {
	Remarks []string
	Failure *Failure // nil unless the line is a warning or an error
}

// NewReader returns a Reader whose summary omits problems that ended before from, given in Unix milliseconds.
func NewReader(cluster Cluster, from int64) *Reader {
	return &Reader{
		history:      newHistory(cluster, from),
		messageCache: map[message]*parsedMessage{},
		disconnected: map[string]bool{},
	}
}

// Matters reports whether a line with the given level and text could be relevant to Reader.Read.
func Matters(level model.Level, text string) bool {
	return level >= model.Warn || rules.Mention(text) || serverEventIn(text) != noServerEvent
}

// Read analyzes log line l, whose message is passed in text without its controller or broker
// prefix. It returns the line's entries for the event list, and whether the line was relevant.
// Relevant lines include warnings, errors and messages about a broker's startup, shutdown or
// ZooKeeper session.
func (r *Reader) Read(l *kafkalog.Line, text string) (reading Reading, relevant bool) {
	r.history.lineNumber++
	r.line = l
	r.broker = r.history.ensureBroker(l.Writer())
	r.result = Reading{}

	event := serverEventIn(text)
	if event != serverStarting && event != serverStarted {
		r.broker.detectMissingStart(l.At)
	}

	relevant = true
	rule, m := rules.Match(text)
	switch {
	case rule != nil:
		rule.Read(r, text, m)
	case event != noServerEvent:
		r.readServerEvent(event)
	case l.Level >= model.Warn:
		r.readFailure(text, nil)
	default:
		relevant = false
	}

	r.broker.lastRun.lastLineAt = l.At
	return r.result, relevant
}

// remark adds a sentence about the current line to the event list.
func (r *Reader) remark(text string) { r.result.Remarks = append(r.result.Remarks, text) }

// countProblem adds l, which need not be the current line, to the tally of a problem and of each partition
// that it names. It returns the tally.
func (r *Reader) countProblem(l *kafkalog.Line, kind *problemKind, s subjects) *tally {
	h := r.history
	run := h.ensureBroker(l.Writer()).runAt(l.At)
	t := h.addToTally(run, l.At, kind, s, l.Exception)

	for _, topic := range s.topics {
		h.watchTopic(topic)
	}
	for _, tp := range s.partitions {
		h.watchTopic(tp.Topic)

		// If the problem had ended for this partition, the line begins a new occurrence.
		h.resolveIfEnded(t, tp)
		if kind == offlinePartition {
			h.carryOver(t, tp)
		}

		pt := t.partitions[tp]
		if pt.firstAt == never {
			pt.firstAt = l.At
		}
		pt.lines++
		pt.lastAt = l.At
		pt.lastLine = h.lineNumber
		pt.leadership = h.cluster.LoggedLeadership(tp)
		pt.minISR = s.minISR
		t.partitions[tp] = pt
	}
	return t
}

func aboutPartition(tp model.TopicPartition) subjects {
	return subjects{partitions: []model.TopicPartition{tp}}
}

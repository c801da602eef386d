package kafkalog

import (
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// This file tells callers which broker wrote a line and how far that broker's log reaches. It derives
// both from the origins. An origin is one file, or one pod or host within a file. It is "mixed" if
// it has lines from several brokers.

// A Writer identifies a broker whose log was read.
type Writer struct {
	Broker int32  // the broker ID, or -1 if no line shows it
	Log    string // if Broker is -1, the file or pod name without its rotation suffix
}

// Writer returns the broker that wrote the line. If the file mixes lines from several brokers, the
// ID is known only if the line itself contains it.
func (l *Line) Writer() Writer {
	o := l.origin
	if !o.mixed {
		return o.writerWithID(o.broker)
	}
	if m := brokerIDPattern.FindStringSubmatch(truncate(l.Text, maxLayoutBytes)); m != nil {
		return o.writerWithID(m[1])
	}
	return o.writerWithoutID()
}

// writerWithID returns the Writer for a broker ID, or writerWithoutID if the ID is empty or invalid.
func (o *origin) writerWithID(id string) Writer {
	if id == "" { // ParseInt would allocate an error for every line
		return o.writerWithoutID()
	}
	n, err := strconv.ParseInt(id, 10, 32)
	if err != nil {
		return o.writerWithoutID()
	}
	return Writer{Broker: int32(n)}
}

func (o *origin) writerWithoutID() Writer { return Writer{Broker: model.NoBroker, Log: o.log} }

// UnnamedWriter returns the Writer that represents l's file or pod when the broker ID is unknown.
func (l *Line) UnnamedWriter() Writer { return l.origin.writerWithoutID() }

// A LogEnd describes where one Writer's log ends.
type LogEnd struct {
	At       int64 // time of the last line, relevant or not, in Unix milliseconds
	IsBroker bool  // some line shows that the writer is a broker
}

// Ends reports where each broker's log ends. If a file mixes lines from several brokers, only the
// lines that contain a broker's ID count as part of its log.
func (l *Log) Ends() map[Writer]LogEnd {
	ends := map[Writer]LogEnd{}
	for _, o := range l.origins {
		if !o.mixed {
			extendLog(ends, o.writerWithID(o.broker), LogEnd{At: o.latest, IsBroker: o.isClearlyBroker()})
			continue
		}

		extendLog(ends, o.writerWithoutID(), LogEnd{At: o.latest})
		for id, at := range o.lastLineAt {
			extendLog(ends, o.writerWithID(id), LogEnd{At: at, IsBroker: true})
		}
	}
	return ends
}

// extendLog merges the end of one part of w's log into ends.
func extendLog(ends map[Writer]LogEnd, w Writer, part LogEnd) {
	known := ends[w]
	ends[w] = LogEnd{At: max(known.At, part.At), IsBroker: known.IsBroker || part.IsBroker}
}

// Extent returns the times of the earliest and latest lines in all the logs, in Unix milliseconds.
// Both are 0 if no line has a timestamp.
func (l *Log) Extent() (from, to int64) {
	for _, o := range l.origins {
		if o.earliest != 0 && (from == 0 || o.earliest < from) {
			from = o.earliest
		}
		to = max(to, o.latest)
	}
	return from, to
}

// HasBrokerLines reports whether the logs contain any line that clearly came from a Kafka broker rather
// than from another program.
func (l *Log) HasBrokerLines() bool {
	return slices.ContainsFunc(l.origins, (*origin).isClearlyBroker)
}

func (o *origin) isClearlyBroker() bool { return o.broker != "" || o.logsSegments }

// isAboutSegments reports whether a message is about log segments. A broker writes these even when
// nothing else happens.
func isAboutSegments(text string) bool {
	for _, head := range [...]string{"[Log partition=", "[LocalLog ", "[UnifiedLog ", "[ProducerStateManager ", "Rolled new log segment "} {
		if strings.HasPrefix(text, head) {
			return true
		}
	}
	return false
}

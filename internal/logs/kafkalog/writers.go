package kafkalog

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// This file tells callers which broker wrote a line and how far that broker's log reaches. A log is
// usually spread over rotated files, of which only some may show the broker's ID.

// A Writer identifies a broker whose log was read.
type Writer struct {
	Broker int32  // the broker ID, or -1 if no line shows it
	Log    string // if Broker is -1, the file or pod name without its rotation suffix
}

// Writer returns the broker that wrote the line. If the file mixes lines from several brokers, the
// ID is known only if the line itself contains it.
func (l *Line) Writer() Writer {
	id := l.origin.broker
	if l.origin.mixed {
		id = ""
		if m := brokerIDPattern.FindStringSubmatch(truncate(l.Text, maxLayoutBytes)); m != nil {
			id = m[1]
		}
	}
	return l.origin.writer(id)
}

// writer returns the Writer for a broker ID. If the ID is empty or invalid, the Writer has o's log
// name instead.
func (o *origin) writer(id string) Writer {
	if id != "" {
		if n, err := strconv.ParseInt(id, 10, 32); err == nil {
			return Writer{Broker: int32(n)}
		}
	}
	return Writer{Broker: model.NoBroker, Log: o.log}
}

// UnnamedWriter returns the Writer that represents l's file or pod when the broker ID is unknown.
func (l *Line) UnnamedWriter() Writer { return l.origin.writer("") }

// A LogEnd describes where one Writer's log ends.
type LogEnd struct {
	At       int64 // time of the last line, relevant or not, in Unix milliseconds
	OfBroker bool  // some line shows that the writer is a broker
}

// Ends reports where each broker's log ends. If a file mixes lines from several brokers, only the
// lines that contain a broker's ID count as part of its log.
func (l *Log) Ends() map[Writer]LogEnd {
	ends := map[Writer]LogEnd{}
	for _, o := range l.origins {
		if !o.mixed {
			extendLog(ends, o.writer(o.broker), LogEnd{At: o.latest, OfBroker: o.broker != "" || o.storesLogs})
			continue
		}

		extendLog(ends, o.writer(""), LogEnd{At: o.latest})
		for id, at := range o.lastLineAt {
			extendLog(ends, o.writer(id), LogEnd{At: at, OfBroker: true})
		}
	}
	return ends
}

// extendLog merges the end of one part of w's log into ends.
func extendLog(ends map[Writer]LogEnd, w Writer, part LogEnd) {
	known := ends[w]
	ends[w] = LogEnd{At: max(known.At, part.At), OfBroker: known.OfBroker || part.OfBroker}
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

// OfBroker reports whether the logs contain any line that clearly came from a Kafka broker rather
// than from another program.
func (l *Log) OfBroker() bool {
	for _, o := range l.origins {
		if o.broker != "" || o.storesLogs {
			return true
		}
	}
	return false
}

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

// rotationSuffix matches the end of a file name that log4j or logrotate has extended, as in
// server.log.2026-12-17-14 and server.log-20261217.gz.
var rotationSuffix = regexp.MustCompile(`\.log[.-][\w.-]*`)

// logName returns the name that all rotated files of a log share, followed by the origin's label.
func logName(file, label string) string {
	return rotationSuffix.ReplaceAllString(strings.TrimSpace(file+" "+label), ".log")
}

// rotatedFileName matches server.log and rotated files such as server.log.1, but not a copy such as
// server.log.bak.
var rotatedFileName = regexp.MustCompile(`\.log(?:$|[.-]\d)`)

// findOmittedRotations fills l.NotGiven by searching the directories of the sources. Kafka rotates its logs
// every hour, so the cause of an event is often in the previous file.
func (l *Log) findOmittedRotations(sources []userfile.Source) {
	searched := map[string]bool{}
	for _, s := range sources {
		dir, name := filepath.Split(s.Name)
		log := logName(name, "")
		_, onDisk := s.Beside(dir)
		if !onDisk || searched[dir+log] || !rotatedFileName.MatchString(name) {
			continue
		}
		searched[dir+log] = true

		entries, _ := os.ReadDir(filepath.Clean(dir)) // a file may be readable where its directory is not
		for _, e := range entries {
			path := filepath.Join(dir, e.Name())
			if logName(e.Name(), "") == log && rotatedFileName.MatchString(e.Name()) && !l.seenFiles[path] {
				l.NotGiven = append(l.NotGiven, path)
			}
		}
	}
}

// brokerLogFile matches the logs that Kafka's default log4j.properties puts into one directory.
var brokerLogFile = regexp.MustCompile(`\b(?:server|controller|state-change|log-cleaner|kafka-authorizer|kafka-request)\.log$`)

// joinRotations shares the broker ID and the end time among the origins that belong together.
func (l *Log) joinRotations() {
	// A file without a broker ID gets it from the other files of the same log.
	logs := l.summarizeBy(func(o *origin) string { return o.log })
	for _, o := range l.origins {
		o.inheritBroker(logs[o.log])
	}

	// Each file gets the end time of its log. Several brokers may use one log name, so the key
	// includes the author.
	authorAndLog := func(o *origin) string { return o.author() + " " + o.log }
	brokerLogs := l.summarizeBy(authorAndLog)
	for _, o := range l.origins {
		o.latest = brokerLogs[authorAndLog(o)].latest
	}

	// A log that never shows an ID gets it from the other logs in its directory.
	directoryOf := func(o *origin) string { return brokerLogFile.ReplaceAllString(o.log, "") }
	directories := l.summarizeBy(directoryOf)
	for _, o := range l.origins {
		o.inheritBroker(directories[directoryOf(o)])
	}
}

// summarizeBy combines the origins that have the same key. In each summary, only broker, mixed and
// latest are set.
func (l *Log) summarizeBy(keyOf func(*origin) string) map[string]*origin {
	summaries := map[string]*origin{}
	for _, o := range l.origins {
		key := keyOf(o)
		if summaries[key] == nil {
			summaries[key] = &origin{}
		}

		summary := summaries[key]
		summary.latest = max(summary.latest, o.latest)
		summary.mixed = summary.mixed || o.mixed
		if o.broker != "" {
			summary.setBroker(o.broker)
		}
	}
	return summaries
}

// inheritBroker gives o the summary's broker ID, if o has none and the summary's is unambiguous.
func (o *origin) inheritBroker(summary *origin) {
	if o.broker == "" && !summary.mixed {
		o.broker = summary.broker
	}
}

package kafkalog

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/util/userfile"
)

// Who has written a line, and how far that broker's log goes.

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
		if m := brokerIDPattern.FindStringSubmatch(l.Text[:min(len(l.Text), maxLayoutBytes)]); m != nil {
			id = m[1]
		}
	}
	return l.origin.writer(id)
}

func (o *origin) writer(id string) Writer {
	if id != "" {
		if n, err := strconv.ParseInt(id, 10, 32); err == nil {
			return Writer{Broker: int32(n)}
		}
	}
	return Writer{Broker: -1, Log: o.log}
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
	note := func(w Writer, at int64, ofBroker bool) {
		ends[w] = LogEnd{At: max(ends[w].At, at), OfBroker: ends[w].OfBroker || ofBroker}
	}
	for _, o := range l.origins {
		if !o.mixed {
			note(o.writer(o.broker), o.latest, o.broker != "" || o.storesLogs)
			continue
		}
		note(o.writer(""), o.latest, false)
		for id, at := range o.lastLineAt {
			note(o.writer(id), at, true)
		}
	}
	return ends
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

// isAboutSegments knows the lines that a broker writes when nothing else happens.
func isAboutSegments(text string) bool {
	for _, head := range [...]string{"[Log partition=", "[LocalLog ", "[UnifiedLog ", "[ProducerStateManager ", "Rolled new log segment "} {
		if strings.HasPrefix(text, head) {
			return true
		}
	}
	return false
}

// rotationSuffix is what log4j and logrotate append to the name of an older file.
var rotationSuffix = regexp.MustCompile(`\.log[.-][\w.-]*`)

func logName(file, label string) string {
	return rotationSuffix.ReplaceAllString(strings.TrimSpace(file+" "+label), ".log")
}

// rolledName is that of a log, or of one of its older files, but not that of a copy such as server.log.bak.
var rolledName = regexp.MustCompile(`\.log(?:$|[.-]\d)`)

// findNotGiven looks beside the files, because Kafka rolls its logs every hour: a cause is often in the file before.
func (l *Log) findNotGiven(sources []userfile.Source) {
	searched := map[string]bool{}
	for _, s := range sources {
		dir, name := filepath.Split(s.Name)
		log := logName(name, "")
		if _, onDisk := s.Beside(dir); !onDisk || searched[dir+log] || !rolledName.MatchString(name) {
			continue
		}
		searched[dir+log] = true
		entries, _ := os.ReadDir(filepath.Clean(dir)) // a file may be readable where its directory is not
		for _, e := range entries {
			path := filepath.Join(dir, e.Name())
			if logName(e.Name(), "") == log && rolledName.MatchString(e.Name()) && !l.seen[path] {
				l.NotGiven = append(l.NotGiven, path)
			}
		}
	}
}

// brokerLogFile are the logs that a broker writes into one directory, by Kafka's log4j.properties.
var brokerLogFile = regexp.MustCompile(`\b(?:server|controller|state-change|log-cleaner|kafka-authorizer|kafka-request)\.log$`)

// joinRotations gives each file of a rotated log the broker's id if only others have it, and the end of that broker's
// newest file: several brokers may share one log. A log that never shows an id gets that of the others in its directory.
func (l *Log) joinRotations() {
	logs := l.joinedBy(func(o *origin) string { return o.log })
	for _, o := range l.origins {
		o.inheritBroker(logs[o.log])
	}
	authorAndLog := func(o *origin) string { return o.author() + " " + o.log }
	ownLogs := l.joinedBy(authorAndLog)
	directoryOf := func(o *origin) string { return brokerLogFile.ReplaceAllString(o.log, "") }
	directories := l.joinedBy(directoryOf)
	for _, o := range l.origins {
		o.latest = ownLogs[authorAndLog(o)].latest
		o.inheritBroker(directories[directoryOf(o)])
	}
}

// joinedBy sums up the origins that have the same key.
func (l *Log) joinedBy(key func(*origin) string) map[string]*origin {
	joined := map[string]*origin{}
	for _, o := range l.origins {
		whole := cmp.Or(joined[key(o)], &origin{})
		joined[key(o)] = whole
		whole.latest = max(whole.latest, o.latest)
		whole.mixed = whole.mixed || o.mixed
		if o.broker != "" {
			whole.setBroker(o.broker)
		}
	}
	return joined
}

func (o *origin) inheritBroker(whole *origin) {
	if o.broker == "" && !whole.mixed {
		o.broker = whole.broker
	}
}

package kafkalog

import (
	"regexp"
	"strconv"
	"strings"
)

// Who has written a line, and how far that broker's log goes.

// Writer is a broker whose log was read.
type Writer struct {
	Broker int32  // -1 if no line shows the id
	Log    string // tells such brokers apart: the file or pod, without the suffix of a rotation; else empty
}

// Writer is who has written the line. In a file with the lines of several brokers, only the line itself can tell.
func (l *Line) Writer() Writer {
	id := l.origin.broker
	if l.origin.mixed {
		id = ""
		if m := ownID.FindStringSubmatch(l.Text[:min(len(l.Text), longestBetween)]); m != nil {
			id = m[1]
		}
	}
	if n, err := strconv.ParseInt(id, 10, 32); err == nil {
		return Writer{Broker: int32(n)}
	}
	return l.UnnamedWriter()
}

// UnnamedWriter is the Writer of those lines in the same log that do not show a broker's id.
func (l *Line) UnnamedWriter() Writer { return Writer{Broker: -1, Log: l.origin.log} }

// LogEnds is the time of the last line in the same log, also if that line does not matter; ms since 1970. In a file
// with the lines of several brokers, only those count that name the same one.
func (l *Line) LogEnds() int64 {
	if w := l.origin; w.mixed && l.Writer().Broker >= 0 {
		return max(l.At, w.ends[strconv.Itoa(int(l.Writer().Broker))])
	}
	return l.origin.latest
}

// Extent is the time of the first and the last line of all logs, in ms since 1970; 0 if no line has a time.
func (l *Log) Extent() (from, to int64) {
	for _, o := range l.origins {
		if from == 0 || o.earliest < from {
			from = o.earliest
		}
		to = max(to, o.latest)
	}
	return from, to
}

// OfBroker tells whether some line shows that a broker has written it, and not another program.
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

// rotation is what log4j and logrotate append to the name of an older file.
var rotation = regexp.MustCompile(`\.log[.-][\w.-]*`)

func logName(file, label string) string {
	return rotation.ReplaceAllString(strings.TrimSpace(file+" "+label), ".log")
}

// joinRotations gives each file of a rotated log the end of the newest one, and the broker's id if only others have it.
func (l *Log) joinRotations() {
	whole := map[string]origin{}
	for _, o := range l.origins {
		w := whole[o.log]
		w.latest = max(w.latest, o.latest)
		w.mixed = w.mixed || o.mixed
		if o.broker != "" {
			w.setBroker(o.broker)
		}
		whole[o.log] = w
	}
	for _, o := range l.origins {
		w := whole[o.log]
		o.latest = w.latest
		if o.broker == "" && !w.mixed {
			o.broker = w.broker
		}
	}
}

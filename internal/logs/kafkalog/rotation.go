package kafkalog

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"kstate/internal/util/userfile"
)

// A broker's log is usually spread over rotated files, of which only some may show the broker's ID.
// This file recognizes the files that belong together by their names. It works on origins, each of
// which is one file, or one pod or host within a file.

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

// brokerLogFile matches the logs that Kafka's default log4j.properties puts into one directory.
var brokerLogFile = regexp.MustCompile(`\b(?:server|controller|state-change|log-cleaner|kafka-authorizer|kafka-request)\.log$`)

// findOmittedRotations returns the rotated files that lie next to the sources but weren't read. Kafka
// rotates its logs every hour, so the cause of an event is often in the previous file.
func (l *Log) findOmittedRotations(sources []userfile.Source) (omitted []string) {
	searched := map[string]bool{}
	for _, s := range sources {
		dir, name := filepath.Split(s.Name)
		log := logName(name, "")
		_, onDisk := s.Beside(dir)
		if !onDisk || searched[dir+log] || !rotatedFileName.MatchString(name) {
			continue
		}
		searched[dir+log] = true

		for _, path := range filesOfLog(dir, log) {
			if !l.seenFiles[path] {
				omitted = append(omitted, path)
			}
		}
	}
	return omitted
}

// filesOfLog returns the paths of the current and the rotated files of a log in dir.
func filesOfLog(dir, log string) (paths []string) {
	entries, _ := os.ReadDir(filepath.Clean(dir)) // a file may be readable where its directory is not
	for _, e := range entries {
		if logName(e.Name(), "") == log && rotatedFileName.MatchString(e.Name()) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}

// joinRotations shares the broker ID and the end time among the origins that belong together.
func (l *Log) joinRotations() {
	// A file without a broker ID gets it from the other files of the same log.
	for _, files := range l.groupOrigins(byLog) {
		shareBrokerID(files)
	}
	// Several brokers may use one log name, so only the files of one broker share an end time.
	for _, files := range l.groupOrigins(byBrokerAndLog) {
		shareEndTime(files)
	}
	// A log that never shows an ID gets it from the other logs in its directory.
	for _, files := range l.groupOrigins(byDirectory) {
		shareBrokerID(files)
	}
}

func byLog(o *origin) string          { return o.log }
func byBrokerAndLog(o *origin) string { return o.author() + " " + o.log }
func byDirectory(o *origin) string    { return brokerLogFile.ReplaceAllString(o.log, "") }

func (l *Log) groupOrigins(keyOf func(*origin) string) map[string][]*origin {
	groups := map[string][]*origin{}
	for _, o := range l.origins {
		key := keyOf(o)
		groups[key] = append(groups[key], o)
	}
	return groups
}

// shareBrokerID gives all origins the broker ID that some of them show. It does nothing if they show
// several IDs.
func shareBrokerID(origins []*origin) {
	id := ""
	for _, o := range origins {
		conflicts := id != "" && o.broker != "" && o.broker != id
		if o.mixed || conflicts {
			return
		}
		if o.broker != "" {
			id = o.broker
		}
	}

	for _, o := range origins {
		o.broker = id
	}
}

// shareEndTime sets the time of each origin's last line to the latest among them.
func shareEndTime(origins []*origin) {
	var latest int64
	for _, o := range origins {
		latest = max(latest, o.latest)
	}
	for _, o := range origins {
		o.latest = latest
	}
}

package kafkalog

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
)

// Other programs write into a broker's files: Kafka's script for ZooKeeper uses the same server.log, and the JVM
// the same standard output.

// zooKeeperLoggers begin the names of loggers that a ZooKeeper server has, and no broker. It embeds Jetty.
var zooKeeperLoggers = []string{
	"org.apache.zookeeper.server.", "org.apache.zookeeper.audit.", "org.apache.zookeeper.metrics.", "org.apache.zookeeper.util.ServiceUtils",
	"o.a.z.s.", "o.a.zookeeper.server.", "org.eclipse.jetty.",
}

// zooKeeperLayout is in each line of a ZooKeeper server that has its own settings for logging.
const zooKeeperLayout = "[myid:"

// isOfZooKeeper reports whether a ZooKeeper server has written an entry.
func (e *entry) isOfZooKeeper() bool {
	if strings.HasPrefix(e.logger, "org.apache.zookeeper.common.") { // both log it, so it does not show that the broker runs
		return e.level < model.Warn
	}
	return e.inZooKeeperLayout || slices.ContainsFunc(zooKeeperLoggers, func(prefix string) bool { return strings.HasPrefix(e.logger, prefix) })
}

func (o *origin) recordLogger(e *entry) {
	isKafkas := strings.HasPrefix(e.logger, "kafka.") || strings.HasPrefix(e.logger, "k.") || strings.HasPrefix(e.logger, "state.")
	o.kafkaLogger = o.kafkaLogger || isKafkas
	o.otherLogger = o.otherLogger || e.inZooKeeperLayout || (!isKafkas && strings.Contains(e.logger, "."))
}

// skipOtherPrograms leaves out the files and containers beside a broker's that have none of Kafka's loggers, such as
// those of Kafka Connect or of an application. Their clients log the same words as a broker does.
func (l *Log) skipOtherPrograms() {
	if !l.OfBroker() {
		return
	}
	for _, o := range l.origins {
		o.skipped = o.otherLogger && !o.kafkaLogger && o.broker == "" && !o.storesLogs && !brokerLogFile.MatchString(o.log)
		if o.skipped && o.latest != 0 {
			l.skip(o.log, "not of a broker")
			o.earliest = 0
			o.latest = 0
		}
	}
}

// jvmCrash begins the report of a crash, of which a later line names the file with the details.
const jvmCrash = "A fatal error has been detected by the Java Runtime"

// fatalPhrases begin what a JVM says when it dies or one of its threads does, and what systemd and Docker Compose say
// of its death. These lines have no level.
var fatalPhrases = []string{
	"Terminating due to java.", "Aborting due to java.", jvmCrash, "There is insufficient memory for the Java Runtime",
	`Exception in thread "`, "Exception: java.lang.OutOfMemoryError thrown from", "Could not create the Java Virtual Machine",
	"kafka.service: Main process exited, code=killed, status=9", "exited with code 137",
}

// outOfMemory is also printed by itself, if the JVM has no memory left to say more.
const outOfMemory = "java.lang.OutOfMemoryError"

// A fatalMessage is a message saying that a JVM or one of its threads has died. Such messages have no log level.
type fatalMessage struct {
	prefix, text string
	below        entry // the next timestamped line; zero until it has been read
}

// addIfFatal makes such a line an error just after the line before it. It reports false for any other line.
func (r *fileReader) addIfFatal(e *entry) (taken bool, err error) {
	at := r.indexFatalPhrase(e.text)
	if at < 0 {
		return false, nil
	}
	d := fatalMessage{prefix: e.origin + strings.TrimRight(e.text[:at], "# "), text: e.text[at:]}
	mayBeReversed := r.lastTimed.time.wall == 0 || r.order.descents > r.order.ascents
	if !mayBeReversed {
		return true, r.addFatal(d, &r.lastTimed, 1)
	}
	if len(r.pendingFatals) < maxTracked {
		r.pendingFatals = append(r.pendingFatals, d)
	}
	return r.entries > 0, nil // otherwise it may be all that was pasted
}

// addPendingFatals is for the end of a file, whose order is known by then.
func (r *fileReader) addPendingFatals() (err error) {
	offset := int64(-1)
	if r.order.reversed() {
		offset = 1
	}
	waiting := r.pendingFatals
	r.pendingFatals = nil
	for _, d := range waiting {
		if d.below.time.wall != 0 {
			err = cmp.Or(err, r.addFatal(d, &d.below, offset))
		}
	}
	return err
}

// addFatal gives it the time of another line, moved by some ms: within one, the order would be lost.
func (r *fileReader) addFatal(d fatalMessage, beside *entry, offset int64) error {
	e := entry{time: beside.time, outer: beside.outer, origin: beside.origin, level: model.Error, hasLevel: true, hasLogger: true, text: d.text}
	e.time.wall += offset
	isOfContainer := strings.HasSuffix(beside.origin, "| [") // the line beside it may be of another one
	if _, known := r.origins[originLabel(d.prefix)]; known {
		e.origin = d.prefix
	} else if isOfContainer {
		e.origin = strings.TrimRight(d.prefix, "| ") + " |"
		if _, known := r.origins[originLabel(e.origin)]; !known {
			return nil
		}
	}
	return r.add(e)
}

// indexFatalPhrase returns where such words begin in a line, or -1.
func (r *fileReader) indexFatalPhrase(text string) int {
	if isFrame(text) {
		return -1
	}
	if shortException(text) == "" { // the message of an exception only quotes them
		for _, phrase := range fatalPhrases {
			if at := strings.Index(text, phrase); at >= 0 {
				return at
			}
		}
	}
	mayBeInTrace := r.afterZooKeeper || r.warnings[r.lastOrigin] != nil || r.order.descents >= r.order.ascents
	if mayBeInTrace || matchException(text) == nil {
		return -1
	}
	return strings.Index(text, outOfMemory)
}

// attachCrashReport makes the name of a JVM's report the exception of its crash.
func (r *fileReader) attachCrashReport(text string) {
	w := r.warnings[r.lastOrigin]
	if w == nil || !strings.HasPrefix(w.text, jvmCrash) || !strings.Contains(text, "hs_err") {
		return
	}
	_, path, _ := strings.Cut(text, "# ")
	w.trace.first = "a fatal error, with the details in " + path
}

package kafkalog

import (
	"slices"
	"strings"

	"kstate/model"
)

// Other programs write into a broker's files: Kafka's script for ZooKeeper uses the same server.log, and the JVM
// the same standard output.

const connectLogger = "org.apache.kafka.connect."

// otherLoggers begin the names of loggers that no broker has. A ZooKeeper server and Kafka Connect embed Jetty.
var otherLoggers = []string{
	"org.apache.zookeeper.server.", "org.apache.zookeeper.audit.", "org.apache.zookeeper.metrics.", "org.apache.zookeeper.util.ServiceUtils",
	"o.a.z.s.", "o.a.zookeeper.server.", "org.eclipse.jetty.", "org.glassfish.", "org.reflections.", connectLogger,
}

// zooKeeperLayout is in each line of a ZooKeeper server that has its own settings for logging.
const zooKeeperLayout = "[myid:"

// isOfOtherProgram reports whether a ZooKeeper server or Kafka Connect has written an entry.
func (o *origin) isOfOtherProgram(e *entry) bool {
	if strings.HasPrefix(e.logger, connectLogger) {
		o.hasConnect = true
	}
	switch {
	case e.ofZooKeeper:
		return true
	case o.hasConnect && o.broker == "": // its clients log as those in a broker do
		return true
	case strings.HasPrefix(e.logger, "org.apache.zookeeper.common."): // both log it, so it does not show that the broker runs
		return e.level < model.Warn
	}
	return slices.ContainsFunc(otherLoggers, func(prefix string) bool { return strings.HasPrefix(e.logger, prefix) })
}

// jvmCrash begins the report of a crash, of which a later line names the file with the details.
const jvmCrash = "A fatal error has been detected by the Java Runtime"

// jvmPhrases begin what a JVM says when it dies, or one of its threads does. These lines have no time.
var jvmPhrases = []string{
	"Terminating due to java.", "Aborting due to java.", jvmCrash, "There is insufficient memory for the Java Runtime",
	`Exception in thread "`, "Exception: java.lang.OutOfMemoryError thrown from",
}

// outOfMemory is also printed by itself, if the JVM has no memory left to say more.
const outOfMemory = "java.lang.OutOfMemoryError"

// asJVMError makes such a line an error just after the line before. Other entries stay as they are.
func (r *fileReader) asJVMError(e entry) entry {
	if e.leveled || r.lastTimed.time.wall == 0 {
		return e
	}
	at := r.jvmPhraseIn(e.text)
	if at < 0 {
		return e
	}
	last := &r.lastTimed
	fault := entry{time: last.time, outer: last.outer, origin: last.origin, level: model.Error, leveled: true, logged: true, text: e.text[at:]}
	fault.time.wall++ // within a millisecond, it would be sorted before that line
	prefix := e.origin + e.text[:at]
	if _, known := r.origins[label(prefix)]; known { // the line before may be of another container
		fault.origin = prefix
	}
	return fault
}

// jvmPhraseIn returns where the words of a JVM begin in a line, or -1.
func (r *fileReader) jvmPhraseIn(text string) int {
	if isFrame(text) {
		return -1
	}
	for _, phrase := range jvmPhrases {
		if at := strings.Index(text, phrase); at >= 0 {
			return at
		}
	}
	if inTrace := r.afterOther || r.warnings[r.lastOrigin] != nil; inTrace {
		return -1
	}
	if m := matchException(text); m != nil {
		return strings.Index(text, outOfMemory)
	}
	return -1
}

// takeCrashReport makes the name of a JVM's report the exception of its crash.
func (r *fileReader) takeCrashReport(text string) {
	w := r.warnings[r.lastOrigin]
	if w == nil || !strings.HasPrefix(w.text, jvmCrash) || !strings.Contains(text, "hs_err") {
		return
	}
	_, path, _ := strings.Cut(text, "# ")
	w.thrown.first = "a fatal error, with the details in " + path
}

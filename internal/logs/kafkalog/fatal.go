package kafkalog

import (
	"cmp"
	"strings"

	"kstate/model"
)

// The JVM shares a broker's standard output, where it reports its own death without a time or a level.
// This file turns such fatal messages into errors, and gives each the time of a neighboring message.

// jvmCrash starts the JVM's crash message. A later line names the file that has the details.
const jvmCrash = "A fatal error has been detected by the Java Runtime"

// fatalPhrases start the messages of a JVM that dies or loses a thread, and those in which systemd
// and Docker Compose report its death.
var fatalPhrases = []string{
	"Terminating due to java.",
	"Aborting due to java.",
	jvmCrash,
	"There is insufficient memory for the Java Runtime",
	`Exception in thread "`,
	"Exception: java.lang.OutOfMemoryError thrown from",
	"Could not create the Java Virtual Machine",
	"kafka.service: Main process exited, code=killed, status=9",
	"exited with code 137",
}

// outOfMemory is also printed by itself, if the JVM has no memory left to say more.
const outOfMemory = "java.lang.OutOfMemoryError"

// A fatalMessage says that a JVM or one of its threads has died. It has no level or time of its own,
// so it becomes an error one millisecond away from a neighboring line. Within the same millisecond,
// its position would be lost.
type fatalMessage struct {
	prefix, text string
	below        entry // the next timestamped line; zero until it has been read
}

// The time of a fatalMessage relative to its neighbor, in milliseconds.
const (
	justBefore int64 = -1
	justAfter  int64 = 1
)

// addIfFatal adds e as an error if it is a fatal message. It reports whether that consumes e.
func (r *fileReader) addIfFatal(e *entry) (consumed bool, err error) {
	start := r.indexFatalPhrase(e.text)
	if start < 0 {
		return false, nil
	}
	m := fatalMessage{prefix: e.origin + strings.TrimRight(e.text[:start], "# "), text: e.text[start:]}

	mayBeReversed := !r.previous.kafkaEntry.time.isSet() || r.order.descents > r.order.ascents
	if !mayBeReversed {
		return true, r.addFatal(m, &r.previous.kafkaEntry, justAfter)
	}

	if len(r.pending.fatals) < maxTracked {
		r.pending.fatals = append(r.pending.fatals, m)
	}
	// If no line had a time so far, the message may be all that was pasted, so the caller needs it too.
	return r.timedMessages > 0, nil
}

// offerTimeToFatals makes the message e the neighbor of the fatal messages above it that have none
// yet, and of those that will follow it.
func (r *fileReader) offerTimeToFatals(e *entry) {
	r.previous.kafkaEntry = *e
	fatals := r.pending.fatals
	for i := len(fatals) - 1; i >= 0 && !fatals[i].below.time.isSet(); i-- {
		fatals[i].below = *e
	}
}

// addPendingFatals adds the fatal messages that had to wait until the file's order was known.
func (r *fileReader) addPendingFatals() (firstErr error) {
	offset := justBefore
	if r.order.reversed() {
		offset = justAfter
	}

	pending := r.pending.fatals
	r.pending.fatals = nil
	for _, m := range pending {
		if m.below.time.isSet() {
			err := r.addFatal(m, &m.below, offset)
			firstErr = cmp.Or(firstErr, err)
		}
	}
	return firstErr
}

// addFatal adds m as an error, at the time of its neighbor plus offset.
func (r *fileReader) addFatal(m fatalMessage, neighbor *entry, offset int64) error {
	e := entry{
		time:      neighbor.time,
		outerTime: neighbor.outerTime,
		origin:    neighbor.origin,
		level:     model.Error,
		hasLevel:  true,
		hasLogger: true,
		text:      m.text,
	}
	e.time.wall += offset

	// Docker Compose interleaves its containers' lines, so the neighbor's origin can't be used there.
	isCompose := strings.HasSuffix(neighbor.origin, "| [")
	if r.hasOrigin(m.prefix) {
		e.origin = m.prefix
	} else if isCompose {
		e.origin = strings.TrimRight(m.prefix, "| ") + " |"
		if !r.hasOrigin(e.origin) {
			return nil
		}
	}
	return r.addEntry(e)
}

func (r *fileReader) hasOrigin(prefix string) bool {
	_, known := r.originIndexes[originLabel(prefix)]
	return known
}

// indexFatalPhrase returns the index at which a fatal message starts in text, or -1.
func (r *fileReader) indexFatalPhrase(text string) int {
	if isFrame(text) {
		return -1
	}

	// An exception's message would only be quoting the phrase.
	if shortException(text) == "" {
		for _, phrase := range fatalPhrases {
			if i := strings.Index(text, phrase); i >= 0 {
				return i
			}
		}
	}

	// An OutOfMemoryError counts only if it can't be part of a logged stack trace.
	followsWarning := r.pending.warnings[r.previous.originIndex] != nil
	mayBeNewestFirst := r.order.descents >= r.order.ascents
	mayBeInTrace := followsWarning || r.previous.fromZooKeeper || mayBeNewestFirst
	if mayBeInTrace || matchException(text) == nil {
		return -1
	}
	return strings.Index(text, outOfMemory)
}

// attachCrashReport adds the path of the JVM's crash report to the buffered crash message, as its
// exception, if text names that file.
func (r *fileReader) attachCrashReport(text string) {
	w := r.pending.warnings[r.previous.originIndex]
	if w == nil || !strings.HasPrefix(w.text, jvmCrash) || !strings.Contains(text, "hs_err") {
		return
	}
	_, path, _ := strings.Cut(text, "# ")
	w.trace.first = "a fatal error, with the details in " + path
}

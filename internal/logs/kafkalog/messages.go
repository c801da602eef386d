package kafkalog

import (
	"math"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file turns the entries of a file, which are its parsed lines, into the records that are sorted
// and played back. An entry starts a message if it has a time, and a level or a controller's prefix.
// Other entries may continue one, as a stack trace does. Each message belongs to an origin: the file
// itself, or one pod or host within it.

// addEntry processes one entry, whatever format it came from.
func (r *fileReader) addEntry(e entry) error {
	// A line without a level may be a fatal message of the JVM, or a stack trace that is upside down.
	if !e.hasLevel {
		if consumed, err := r.addIfFatal(&e); consumed || err != nil {
			return err
		}
		r.pending.traceAbove.add(e.text, &r.order)
	}
	if r.attachException(&e) {
		return nil
	}

	startsMessage := e.time.isSet() && (e.hasLevel || startsWithControllerPrefix(e.text))
	if startsMessage {
		return r.addMessage(&e)
	}

	// The entry has no place in the timeline, but may still provide information.
	r.log.addUntimed(&e)
	if looksLikeController(e.text) && !isRestOfMessage(e) {
		r.unreadable.add(r.line.number)
	}
	r.detectBrokerSetting(e.text)
	r.attachCrashReport(e.text)
	r.truncation.checkContinuation(e.text, r.line.number)
	return nil
}

// A message is an entry that starts a log message, once its time and origin have been determined.
type message struct {
	entry
	at          int64 // Unix milliseconds
	originIndex int64 // index in Log.origins

	// exceptionAbove summarizes an upside-down stack trace on the preceding lines. It is the
	// message's exception if the file turns out to be newest first.
	exceptionAbove string
}

// addMessage processes an entry that starts a new message.
func (r *fileReader) addMessage(e *entry) error {
	r.timedMessages++
	r.truncation.mayContinue = false

	originsBefore := len(r.originIndexes)
	index, o := r.findOrAddOrigin(e.origin)
	isNewOrigin := len(r.originIndexes) > originsBefore
	r.previous.originIndex = index

	exceptionAbove := r.pending.traceAbove.take()
	if err := r.endStackTrace(index, exceptionAbove); err != nil {
		return err
	}

	// Every message is evidence of the file's order and of the program that wrote it.
	brokerID := o.detectBroker(e.text)
	at := r.timeOf(e, &o.clock)
	r.order.markPartStart(at, isNewOrigin)
	r.order.observe(at, e.text)
	o.recordLogger(e)

	// A ZooKeeper server may write into the same file. Its lines are only counted.
	r.previous.fromZooKeeper = e.isFromZooKeeperServer()
	if r.previous.fromZooKeeper {
		r.zooKeeperLines.add(r.line.number)
		r.zooKeeperWarned = r.zooKeeperWarned || e.level >= model.Warn
		return nil
	}

	r.observeStart(e, o)
	r.offerTimeToFatals(e)
	r.truncation.loggerLast = r.truncation.loggerLast || e.loggerLast
	r.causesDropped = r.causesDropped || e.exception.causesDropped
	o.recordMessage(brokerID, at, e.text)
	return r.storeIfRelevant(&message{entry: *e, at: at, originIndex: index, exceptionAbove: exceptionAbove})
}

// storeIfRelevant makes a record of m if it is complete and Options.Matters selects it. If a stack
// trace may follow, the record waits for the origin's next message.
func (r *fileReader) storeIfRelevant(m *message) error {
	switch {
	case len(m.text) <= maxTextBytes:
		// The message is kept whole.
	case m.level >= model.Warn:
		m.text = logtext.Shorten(m.text, maxTextBytes-exceptionTailBytes, exceptionTailBytes) // the reason comes last
	default:
		m.text = wholeWords(m.text[:maxTextBytes])
	}

	// A controller's message may seem irrelevant only because its end is missing.
	relevant := r.log.opt.Matters(m.level, m.text)
	if relevant || startsWithControllerPrefix(m.text) {
		if isCut := r.truncation.checkMessage(&m.entry, r.line.number); isCut {
			return nil
		}
	}
	if !relevant {
		return r.storeSignOfLife(m)
	}
	if !m.hasLevel {
		r.withoutLevel.add(r.line.number)
	}
	if hasAnotherLine(m.text) {
		r.unreadable.add(r.line.number)
		return nil
	}

	allCoarseSoFar := r.coarse || r.relevantMessages == 0
	r.coarse = allCoarseSoFar && m.time.coarse
	r.relevantMessages++
	r.log.relevantLines++

	rec := record{
		at:          m.at,
		seq:         r.log.relevantLines,
		originIndex: m.originIndex,
		level:       m.level,
		text:        m.text,
		burst:       r.order.burst,
		startsPart:  m.at == r.order.partStart,
	}
	if setBack := r.observeClock(m); setBack {
		rec.setBackWall = m.time.wall
	}

	if awaitsException(&m.entry) {
		rec.exceptionAbove = m.exceptionAbove
		r.pending.warnings[m.originIndex] = &pendingWarning{record: rec, trace: m.exception}
		return nil
	}
	return r.storeRecord(rec)
}

// observeClock records m's wall-clock time if that was assumed to be in Options.Zone. It reports
// whether the clock was set back where daylight saving time in that zone doesn't explain it. The
// brokers may then be in another zone.
func (r *fileReader) observeClock(m *message) (setBack bool) {
	o := r.log.origins[m.originIndex]
	zoneIsKnown := m.time.hasOffset || o.clock.inferred.hasOffset
	if zoneIsKnown || r.zone.skipsOrRepeats(m.time.wall) {
		return false
	}
	return o.observeWallTime(componentOf(m.text), m.time.wall)
}

const (
	signOfLifeInterval = 30 * second // in milliseconds
	// signOfLifeSeq is the record.seq that marks a sign of life. It sorts last in its millisecond.
	signOfLifeSeq = math.MaxInt64
)

// storeSignOfLife occasionally stores the bracketed prefix of an irrelevant message. These "signs of
// life" show how long a broker ran before it was killed. A message without a prefix isn't used,
// because it may already come from the broker's next process.
func (r *fileReader) storeSignOfLife(m *message) error {
	o := r.log.origins[m.originIndex]
	isDue := distance(m.at, o.lastSignOfLife) >= signOfLifeInterval
	if !isDue || r.log.opt.About != "" || !strings.HasPrefix(m.text, "[") {
		return nil
	}

	o.lastSignOfLife = m.at
	prefix := m.text[:strings.IndexByte(m.text, ']')+1]
	return r.storeRecord(record{at: m.at, seq: signOfLifeSeq, originIndex: m.originIndex, level: m.level, text: prefix})
}

// storeRecord passes a record to the sorter, unless Options.About filters it out. A record before
// which the clock was set back is exempt, because Play needs it to report the doubt.
func (r *fileReader) storeRecord(rec record) error {
	if r.mayFilter() && rec.setBackWall == 0 {
		about := r.log.opt.About
		if !strings.Contains(rec.text, about) && !strings.Contains(rec.exception+rec.exceptionAbove, about) {
			return nil
		}
	}
	return r.log.sorter.add(rec)
}

// awaitsException reports whether a stack trace may follow e. Kafka logs some failures at INFO.
func awaitsException(e *entry) bool {
	return e.level >= model.Warn || strings.Contains(truncate(e.text, maxLayoutBytes), "Error processing")
}

// wholeWords drops the last word of a truncated text, because half a name would be another name.
func wholeWords(text string) string { return text[:strings.LastIndexAny(text, ", ")+1] }

package kafkalog

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"path/filepath"
	"strings"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// A file holds the information that is kept about a log file after it has been read.
type file struct {
	name   string
	order  order
	coarse bool // its timestamps have one-second resolution
}

const (
	maxLineBytes = 8 << 20  // JSON must be complete to be parsed
	maxTextBytes = 64 << 10 // some messages list all partitions of a cluster

	// maxLayoutBytes is the most that a layout puts between its time and its message.
	maxLayoutBytes = 150
)

// A fileReader turns the lines of one file into records. Each line passes through these steps:
//
//  1. readLine detects the format (CSV, JSON, logfmt or a log4j pattern) and parses the line into
//     entries.
//  2. add separates the entries that start a message from those that continue one, as a stack trace
//     does.
//  3. addMessage determines the message's origin and time, and updates what is known about the file.
//  4. keepIfRelevant makes a record of the message if Options.Matters selects it.
//
// At the end of the file, finish flushes what is still buffered, and report describes any problems.
type fileReader struct {
	*file
	log  *Log
	zone zone
	line scanned // the current line, or the last one once the file has ended

	// The state of the formats in which a record can span several lines.
	table      *table                // nil unless the file is CSV
	splitLines map[string]*splitLine // by stream
	openJSON   openJSON

	// What is known from earlier messages.
	originIndexes  map[string]int64 // indexes into Log.origins, by originLabel
	lastOrigin     int64            // the index of the last message's origin
	lastTimed      entry            // the last message, not counting a ZooKeeper server's
	afterZooKeeper bool             // the last message came from a ZooKeeper server
	skim           skimTemplate

	// What is buffered until later lines have been read.
	warnings      map[int64]*pendingWarning // by origin index
	traceAbove    traceAbove
	pendingFatals []fatalMessage // their time depends on the order of the file

	// What the user is told about the file.
	fileStats
	truncation     truncationDetector
	reportedDoubts map[string]bool // by text
}

// readFile reads one file. The named argument is true if the user named the file, and false if it
// was found in a directory or an archive.
func (l *Log) readFile(ctx context.Context, f *userfile.File, named bool) error {
	l.seenFiles[filepath.Clean(f.Name)] = true
	if l.opt.Divert != nil {
		if taken, err := l.opt.Divert(f); taken || err != nil {
			return err
		}
	}

	if err := f.NotText(); err != nil {
		switch {
		case f.Format == userfile.Link:
			l.skip(f.Name, "a link whose target is not stored with it")
		case f.Unreadable() == nil && !named:
			l.skip(f.Name, "not text")
		default:
			l.unreadReason = fmt.Sprintf("%s can't be read: %v", f.Name, err)
			l.addDoubt(Unreadable, l.unreadReason)
		}
		return nil
	}

	r := &fileReader{
		file:           &file{name: f.Name},
		log:            l,
		zone:           zone{location: l.opt.Zone},
		splitLines:     map[string]*splitLine{},
		originIndexes:  map[string]int64{},
		warnings:       map[int64]*pendingWarning{},
		reportedDoubts: map[string]bool{},
	}
	damage, err := r.scan(ctx, f.Lines(maxLineBytes))
	if err != nil {
		return err
	}

	err = r.finish()
	if damage != nil {
		r.reportDamage(damage)
	} else {
		r.report(named)
	}
	return err
}

// addEntry processes one entry, whatever format it came from.
func (r *fileReader) addEntry(e entry) error {
	if !e.hasLevel {
		if consumed, err := r.addIfFatal(&e); consumed || err != nil {
			return err
		}
		r.traceAbove.add(e.text, &r.order)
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

// addMessage processes an entry that starts a new message.
func (r *fileReader) addMessage(e *entry) error {
	r.timedMessages++
	r.truncation.mayContinue = false

	originsBefore := len(r.originIndexes)
	index, o := r.findOrAddOrigin(e.origin)
	isNewOrigin := len(r.originIndexes) > originsBefore
	r.lastOrigin = index

	// The message ends the stack trace of its origin's previous warning. In a file that is newest
	// first, that trace could be this message's instead, but only if it makes sense upside down.
	exceptionAbove := r.traceAbove.take()
	if w := r.warnings[index]; w != nil && exceptionAbove == "" {
		w.exceptionUnsure = false
	}
	if err := r.flushWarning(index); err != nil {
		return err
	}

	// Every message is evidence of the file's order and of the program that wrote it.
	brokerID := o.detectBroker(e.text)
	at := r.timeOf(e, &o.clock)
	r.order.markPartStart(at, isNewOrigin)
	r.order.observe(at, e.text)
	o.recordLogger(e)

	r.afterZooKeeper = e.isFromZooKeeperServer()
	if r.afterZooKeeper {
		r.zooKeeperLines.add(r.line.number)
		r.zooKeeperWarned = r.zooKeeperWarned || e.level >= model.Warn
		return nil
	}

	// The JVM's fatal messages have no time of their own, so they borrow a neighbor's.
	r.lastTimed = *e
	for i := len(r.pendingFatals) - 1; i >= 0 && !r.pendingFatals[i].below.time.isSet(); i-- {
		r.pendingFatals[i].below = *e
	}

	r.truncation.loggerLast = r.truncation.loggerLast || e.loggerLast
	r.causesDropped = r.causesDropped || e.exception.causesDropped
	o.recordLastLine(brokerID, at)
	o.earliest = min(cmp.Or(o.earliest, at), at)
	o.latest = max(o.latest, at)
	o.logsSegments = o.logsSegments || isAboutSegments(e.text)

	return r.keepIfRelevant(e, index, at, exceptionAbove)
}

// keepIfRelevant makes a record of a message if it is complete and Options.Matters selects it. If a
// stack trace may follow, the record waits in r.warnings. An irrelevant one may be a sign of life.
func (r *fileReader) keepIfRelevant(e *entry, originIndex, at int64, exceptionAbove string) error {
	o := r.log.origins[originIndex]
	if len(e.text) > maxTextBytes {
		e.text = wholeWords(e.text[:maxTextBytes])
	}

	relevant := r.log.opt.Matters(e.level, e.text)
	if relevant || startsWithControllerPrefix(e.text) {
		if isCut := r.truncation.checkMessage(e, r.line.number); isCut {
			return nil
		}
	}
	if !relevant {
		return r.keepSignOfLife(o, record{at: at, originIndex: originIndex, level: e.level, text: e.text})
	}
	if !e.hasLevel {
		r.withoutLevel.add(r.line.number)
	}
	if hasAnotherLine(e.text) {
		r.unreadable.add(r.line.number)
		return nil
	}

	r.relevantMessages++
	r.log.relevantLines++
	r.coarse = e.time.coarse && (r.coarse || r.relevantMessages == 1) // true if all kept lines are coarse

	x := record{
		at:          at,
		seq:         r.log.relevantLines,
		originIndex: originIndex,
		level:       e.level,
		text:        e.text,
		burst:       r.order.burst,
		startsPart:  at == r.order.partStart,
	}

	// If the time was assumed to be in Options.Zone and DST doesn't explain a jump back there, the
	// brokers may be in another zone.
	zoneAssumed := !e.time.hasOffset && !o.clock.inferred.hasOffset
	if zoneAssumed && len(r.zone.offsets(e.time.wall)) == 1 {
		if setBack := o.observeWallTime(componentOf(e.text), e.time.wall); setBack {
			x.setBackWall = e.time.wall
		}
	}

	if awaitsException(e) {
		x.exceptionAbove = exceptionAbove
		r.warnings[originIndex] = &pendingWarning{record: x, trace: e.exception}
		return nil
	}
	return r.storeRecord(x)
}

const (
	signOfLifeInterval = 30 * second
	// signOfLifeSeq is the record.seq that marks a sign of life. It sorts last in its millisecond.
	signOfLifeSeq = math.MaxInt64
)

// keepSignOfLife occasionally keeps the bracketed prefix of an irrelevant message. These "signs of
// life" show how long a broker ran before it was killed. A message without a prefix isn't used,
// because it may already come from the broker's next process.
func (r *fileReader) keepSignOfLife(o *origin, x record) error {
	isDue := distance(x.at, o.lastSignOfLife) >= signOfLifeInterval
	if !isDue || r.log.opt.About != "" || !strings.HasPrefix(x.text, "[") {
		return nil
	}

	o.lastSignOfLife = x.at
	x.text = x.text[:strings.IndexByte(x.text, ']')+1]
	x.seq = signOfLifeSeq
	return r.storeRecord(x)
}

// storeRecord passes a record to the sorter, unless Options.About filters it out. A record before which the
// clock was set back is exempt, because Play needs it to report the doubt.
func (r *fileReader) storeRecord(x record) error {
	if r.mayFilter() && x.setBackWall == 0 {
		about := r.log.opt.About
		if !strings.Contains(x.text, about) && !strings.Contains(x.exception+x.exceptionAbove, about) {
			return nil
		}
	}
	return r.log.sorter.add(x)
}

// awaitsException reports whether a stack trace may follow e. Kafka logs some failures at INFO.
func awaitsException(e *entry) bool {
	return e.level >= model.Warn || strings.Contains(truncate(e.text, maxLayoutBytes), "Error processing")
}

// wholeWords drops the last word of a truncated text, because half a name would be another name.
func wholeWords(text string) string { return text[:strings.LastIndexAny(text, ", ")+1] }

package kafkalog

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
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
	maxLineBytes = 8 << 20  // JSON must be whole to be read
	maxTextBytes = 64 << 10 // some messages list all partitions of a cluster
	headerRows   = 10       // an export may have a title before its header
)

// A tally counts lines of one kind and records the first one's line number.
type tally struct{ count, first int }

func (t *tally) add(line int) {
	if t.count++; t.count == 1 {
		t.first = line
	}
}

func (t tally) String() string {
	if t.count == 1 {
		return fmt.Sprintf("line %d", t.first)
	}
	return fmt.Sprintf("line %d and %d more", t.first, t.count-1)
}

type fileReader struct {
	*file
	log            *Log
	zone           zone
	line           scanned // that is being taken, or else the last one
	table          *table  // nil unless it is CSV
	origins        map[string]int64
	reportedDoubts map[string]bool
	skim           skimTemplate
	truncation     truncationDetector

	pieces   map[string]*pieces // by stream
	openJSON openJSON

	warnings       map[int64]*warning // by origin
	lastOrigin     int64
	lastTimed      entry // gives its time and its origin to a line of the JVM
	afterZooKeeper bool  // the last line with a time is of a ZooKeeper server
	traceAbove     traceAbove
	pendingFatals  []fatalMessage // whose time depends on the order of the file

	nonEmptyLines, entries, kept int   // lines that are not empty, that have a time, and that matter
	unreadable, withoutLevel     tally // of those that matter
	zooKeeperLines               tally // lines of a ZooKeeper server
	zooKeeperWarned              bool  // some of those are warnings or errors
	isGCLog                      bool  // it is the log of the garbage collector
	causesDropped                bool  // a collector has kept only the first exception of a stack trace
}

func (r *fileReader) doubtOnce(kind DoubtKind, text string) {
	if !r.reportedDoubts[text] {
		r.reportedDoubts[text] = true
		r.log.doubt(kind, text)
	}
}

// readFile reads one file. named is false for one that was found in a directory or an archive.
func (l *Log) readFile(ctx context.Context, f *userfile.File, named bool) error {
	l.seen[filepath.Clean(f.Name)] = true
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
			l.unread = fmt.Sprintf("%s can't be read: %v", f.Name, err)
			l.doubt(Unreadable, l.unread)
		}
		return nil
	}
	r := &fileReader{file: &file{name: f.Name}, log: l, zone: zone{location: l.opt.Zone},
		origins: map[string]int64{}, reportedDoubts: map[string]bool{}, pieces: map[string]*pieces{}, warnings: map[int64]*warning{}}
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

// gcLogLine is one of the JVM's garbage collector, before or since Java 9.
var gcLogLine = regexp.MustCompile(`\[gc[], ]|\[(?:Full )?GC |^CommandLine flags: |^(?:OpenJDK|Java HotSpot).* VM \(`)

func (r *fileReader) readLine(next scanned) error {
	r.line = next
	if joined := r.joinCRI(next.raw); joined != next.raw {
		r.line.parse(joined)
	}
	line := r.line.text
	if line == "" {
		return nil
	}
	r.skim = skimTemplate{}
	if r.openJSON.depth > 0 {
		if taken, err := r.continueJSON(line); taken || err != nil {
			return err
		}
	}
	if r.nonEmptyLines++; r.nonEmptyLines <= headerRows && r.entries == 0 && r.table == nil {
		r.isGCLog = r.isGCLog || gcLogLine.MatchString(line[:min(len(line), maxHeadBytes)])
		if r.table = parseCSVHeader(line[:min(len(line), maxTextBytes)]); r.table != nil {
			return nil
		}
	}
	if r.table != nil {
		return r.readCSVLine(line)
	}
	switch objects, isJSON := parseJSON(line); {
	case objects != nil:
		return r.addObjects(line, objects)
	case isJSON:
		return r.beginJSON(line)
	case opensObject(line):
		return r.beginJSON("{")
	}
	if f := parseLogfmt(line); f != nil {
		return r.addWholeLine(line, f.entry())
	}
	e := r.line.entry
	if r.line.unended && r.truncation.loggerLast && !e.hasLogger && e.time.wall != 0 {
		r.log.doubts = append(r.log.doubts, Doubt{r.order.at, Torn, r.name + ": the last line is cut off, so it is left out"})
		return nil
	}
	if e.time.wall != 0 {
		r.truncation.measure(line)
	}
	r.skim = r.newSkimTemplate(line, &e)
	return r.addWholeLine(line, e)
}

func (r *fileReader) addObjects(line string, objects []fields) error {
	if len(objects) == 1 {
		return r.addObject(line, objects[0])
	}
	for _, f := range objects {
		if err := r.add(f.entry()); err != nil {
			return err
		}
	}
	return nil
}

func (r *fileReader) readCSVLine(line string) error {
	open := r.table.pending
	switch f, whole := r.table.addLine(line); {
	case f != nil:
		return r.addWholeLine(cmp.Or(open, line), f.entry())
	case whole && open != "":
		return r.add(entry{text: open})
	case whole: // some exports don't put their fields in quotes
		return r.add(parsePattern(line))
	case open != "" && indexControllerPrefix(line) >= 0 && parsePattern(line).time.wall != 0: // a stray quote has swallowed it
		r.unreadable.add(r.line.number)
	}
	return nil
}

// looksLikeController is for lines that can't be read: others belong to stack traces or to other programs.
func looksLikeController(text string) bool {
	return indexControllerPrefix(text) >= 0 || strings.Contains(text, "state.change.logger") || strings.Contains(text, "(kafka.controller.") ||
		strings.Contains(text, "hanged partition ") || strings.Contains(text, "hanged state of replica ")
}

// awaitsException tells whether a stack trace may follow an entry. Kafka logs some failures at INFO.
func awaitsException(e *entry) bool {
	return e.level >= model.Warn || strings.Contains(e.text[:min(len(e.text), maxLayoutBytes)], "Error processing")
}

func (r *fileReader) add(e entry) error {
	if !e.hasLevel {
		if taken, err := r.addIfFatal(&e); taken || err != nil {
			return err
		}
		r.traceAbove.add(e.text, &r.order)
	}
	if r.attachException(&e) {
		return nil
	}
	if e.time.wall == 0 || !e.hasLevel && !hasControllerPrefix(e.text) {
		r.log.addUntimed(&e)
		if looksLikeController(e.text) && !isRestOfMessage(e) {
			r.unreadable.add(r.line.number)
		}
		r.detectBrokerSetting(e.text)
		r.attachCrashReport(e.text)
		r.truncation.checkContinuation(e.text, r.line.number)
		return nil
	}
	r.entries++
	r.truncation.mayContinue = false
	origins := len(r.origins)
	index, o := r.findOrAddOrigin(e.origin)
	r.lastOrigin = index
	above := r.traceAbove.take()
	if w := r.warnings[index]; w != nil && above == "" {
		w.exceptionBelow = false // a trace that is written backwards would end with its first line
	}
	if err := r.flushWarning(index); err != nil {
		return err
	}
	named := o.detectBroker(e.text)
	at := r.timeOf(&e, &o.clock)
	r.order.markRunStart(at, len(r.origins) > origins)
	r.order.observe(at, e.text)
	o.recordLogger(&e)
	r.afterZooKeeper = e.isOfZooKeeper()
	if r.afterZooKeeper {
		r.zooKeeperLines.add(r.line.number)
		r.zooKeeperWarned = r.zooKeeperWarned || e.level >= model.Warn
		return nil
	}
	r.lastTimed = e
	for i := len(r.pendingFatals) - 1; i >= 0 && r.pendingFatals[i].below.time.wall == 0; i-- {
		r.pendingFatals[i].below = e
	}
	r.truncation.loggerLast = r.truncation.loggerLast || e.loggerLast
	r.causesDropped = r.causesDropped || e.exception.causesDropped
	o.recordLastLine(named, at)
	o.earliest, o.latest = min(cmp.Or(o.earliest, at), at), max(o.latest, at)
	o.storesLogs = o.storesLogs || isAboutSegments(e.text)
	if len(e.text) > maxTextBytes {
		e.text = wholeWords(e.text[:maxTextBytes])
	}
	matters := r.log.opt.Matters(e.level, e.text)
	if (matters || hasControllerPrefix(e.text)) && r.truncation.checkMessage(&e, r.line.number) {
		return nil
	}
	if !matters {
		return r.keepSignOfLife(o, record{at: at, originIndex: index, level: e.level, text: e.text})
	}
	if !e.hasLevel {
		r.withoutLevel.add(r.line.number)
	}
	if hasAnotherLine(e.text) {
		r.unreadable.add(r.line.number)
		return nil
	}
	r.kept++
	r.log.lines++
	r.coarse = e.time.coarse && (r.coarse || r.kept == 1)
	x := record{at: at, seq: r.log.lines, burst: r.order.burst, originIndex: index, level: e.level, startsRun: at == r.order.runStart, text: e.text}
	if !e.time.hasOffset && !o.clock.inferred.hasOffset && len(r.zone.offsets(e.time.wall)) == 1 && o.observeWallTime(componentOf(e.text), e.time.wall) {
		x.setBackWall = e.time.wall
	}
	if awaitsException(&e) {
		x.exceptionAbove = above
		r.warnings[index] = &warning{x, e.exception}
		return nil
	}
	return r.keep(x)
}

// signOfLifeInterval is how often a line is kept although it does not matter.
const signOfLifeInterval = 30 * second

// signOfLifeSeq makes such a line the last of its millisecond.
const signOfLifeSeq = math.MaxInt64

// keepSignOfLife keeps the head of a line now and then, which shows until when a broker ran that was killed. Lines
// without a head may already be of its next process.
func (r *fileReader) keepSignOfLife(o *origin, x record) error {
	isDue := max(x.at-o.lastSignOfLife, o.lastSignOfLife-x.at) >= signOfLifeInterval
	if !isDue || r.log.opt.About != "" || !strings.HasPrefix(x.text, "[") {
		return nil
	}
	o.lastSignOfLife = x.at
	x.text = x.text[:strings.IndexByte(x.text, ']')+1]
	x.seq = signOfLifeSeq
	return r.keep(x)
}

func (r *fileReader) keep(x record) error {
	if about := r.log.opt.About; r.mayFilter() && x.setBackWall == 0 && !strings.Contains(x.text, about) && !strings.Contains(x.exception+x.exceptionAbove, about) {
		return nil
	}
	return r.log.sorter.add(x)
}

// wholeWords is for a text that was cut: half a name would be another one.
func wholeWords(text string) string { return text[:strings.LastIndexAny(text, ", ")+1] }

// addWholeLine is add for the only entry of a line. If the controller's words are not in it, the layout
// has been misread.
func (r *fileReader) addWholeLine(line string, e entry) error {
	if indexControllerPrefix(e.text) < 0 && e.level < model.Warn && indexControllerPrefix(line) >= 0 {
		r.unreadable.add(r.line.number)
		return nil
	}
	return r.add(e)
}

// isRestOfMessage is true for the last line of a message with several, which has only the logger.
func isRestOfMessage(e entry) bool {
	return !e.hasLevel && indexControllerPrefix(e.text) < 0 && !strings.Contains(e.text, "hanged ") && !strings.Contains(e.text, "Controller ")
}

// maxLayoutBytes is the most that a layout puts between its time and its message.
const maxLayoutBytes = 150

// hasAnotherLine finds lines that were joined, as when a paste has lost its line ends.
func hasAnotherLine(text string) bool {
	i := indexControllerPrefix(text[min(1, len(text)):])
	return i > 0 && parsePattern(text[max(1, i-maxLayoutBytes):]).time.wall != 0
}

func (r *fileReader) reportDamage(err error) {
	d := Doubt{Kind: Damaged, Text: fmt.Sprintf("%s can't be read from line %d on: %v", r.name, r.line.number+1, err)}
	if r.order.descents == 0 || mostly(r.order.ascents, r.order.descents) { // all before is whole
		d.At = r.order.at
	}
	r.log.doubts = append(r.log.doubts, d)
	if r.entries > 0 {
		r.report(false)
	}
}

const lineExample = "[2026-12-17 03:12:00,123] INFO"

// report says what was not used, or is not certain.
func (r *fileReader) report(named bool) {
	l := r.log
	if r.table != nil && looksLikeController(r.table.pending) {
		r.unreadable.add(r.line.number)
	}
	switch {
	case r.nonEmptyLines == 0:
		l.skip(r.name, "empty")
		if named {
			l.unread = r.name + " is empty"
		}
	case r.entries == 0 && r.isGCLog && r.unreadable.count == 0:
		l.skip(r.name, "of the garbage collector")
	case r.entries == 0 && (named || r.unreadable.count > 0):
		l.doubt(Unreadable, r.name+" has no line with a time and a level, as in "+lineExample)
	case r.entries == 0:
		l.skip(r.name, "no line with a time and a level")
	case r.zooKeeperLines.count == r.entries:
		l.skip(r.name, "of a ZooKeeper server")
		if named {
			l.unread = r.name + " is the log of a ZooKeeper server; give a broker's server.log, controller.log or state-change.log"
		}
	case r.unreadable.count > 0:
		l.doubt(Unreadable, fmt.Sprintf("%s: %s may be about the controller, but can't be read as one line with a time, as in %s", r.name, r.unreadable, lineExample))
	}
	if r.zooKeeperWarned && r.zooKeeperLines.count < r.entries {
		l.Notes = append(l.Notes, r.name+" was read without the lines that a ZooKeeper server has written into it")
	}
	if r.causesDropped {
		l.Notes = append(l.Notes, r.name+": Filebeat has kept only the first exception of each stack trace, so root causes may be missing")
	}
	if doubt := r.truncation.doubt(); doubt != "" {
		l.doubt(Unreadable, r.name+": "+doubt)
	}
	if r.withoutLevel.count > 0 {
		l.doubt(Unreadable, fmt.Sprintf("%s: there is no level in %s, so warnings and errors may be missing", r.name, r.withoutLevel))
	}
	if r.kept > 0 {
		l.files = append(l.files, r.file)
	}
	r.order.transitions = nil
	for _, i := range r.origins {
		l.origins[i].spans, l.origins[i].brokerByHead = nil, nil
	}
}

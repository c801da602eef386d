package kafkalog

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"kstate/internal/util/userfile"
)

// A file holds the information that is kept about a log file after it has been read.
type file struct {
	name   string
	order  order
	coarse bool // its timestamps have one-second resolution

	zoneKnown   bool // some of its times have a zone, their own or that of an outer timestamp
	zoneAssumed bool // some of its times were read in Options.Zone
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
//  2. addEntry separates the entries that start a message from those that continue one, as a stack
//     trace does.
//  3. addMessage determines the message's time and origin, which is the file itself or one pod or
//     host within it.
//  4. storeIfRelevant makes a record of the message if Options.Matters selects it.
//
// At the end of the file, finish flushes what is still buffered, and report describes any problems.
type fileReader struct {
	*file
	log           *Log
	zone          zone
	originIndexes map[string]int64 // indexes into Log.origins, by originLabel

	line     scanned // the current line, or the last one once the file has ended
	previous previousMessage
	skim     skimTemplate
	multilineState
	pending pendingMessages

	fileStats
	truncation     truncationDetector
	reportedDoubts map[string]bool // the texts that doubtOnce has reported
}

// A previousMessage holds what the lines that follow a message need to know about it.
type previousMessage struct {
	originIndex   int64
	fromZooKeeper bool  // a ZooKeeper server wrote it
	kafkaEntry    entry // the message, or the last one before it that no ZooKeeper server wrote
}

// multilineState holds the unfinished input of the formats in which a record can span several lines.
type multilineState struct {
	table      *table                // nil unless the file is CSV
	splitLines map[string]*splitLine // the lines that a container runtime has split, by stream
	openJSON   openJSON
}

// pendingMessages holds what can't be stored until later lines have been read.
type pendingMessages struct {
	warnings   map[int64]*pendingWarning // wait for their stack traces; by origin index
	traceAbove traceAbove                // waits for its message, in a file that is newest first
	fatals     []fatalMessage            // wait for the order of the file, on which their time depends
}

func newFileReader(l *Log, name string) *fileReader {
	return &fileReader{
		file:           &file{name: name},
		log:            l,
		zone:           zone{location: l.opt.Zone},
		originIndexes:  map[string]int64{},
		multilineState: multilineState{splitLines: map[string]*splitLine{}},
		pending:        pendingMessages{warnings: map[int64]*pendingWarning{}},
		reportedDoubts: map[string]bool{},
	}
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

	r := newFileReader(l, f.Name)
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

// finish flushes everything that is still buffered at the end of the file. It carries on after an
// error, and returns the first one.
func (r *fileReader) finish() (firstErr error) {
	if r.openJSON.depth > 0 {
		firstErr = r.endJSON()
	}
	for _, stream := range slices.Sorted(maps.Keys(r.splitLines)) {
		firstErr = cmp.Or(firstErr, r.flushSplitLine(stream))
	}
	firstErr = cmp.Or(firstErr, r.addPendingFatals())

	// Flush in a fixed order. The sorter isn't stable, so records that compare as equal could otherwise
	// change places from one run to the next.
	for _, originIndex := range slices.Sorted(maps.Keys(r.pending.warnings)) {
		firstErr = cmp.Or(firstErr, r.flushWarning(originIndex))
	}
	return firstErr
}

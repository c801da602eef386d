package kafkalog

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kstate/internal/util/progress"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// A Line is a parsed log line, independent of the layout in which it was written.
type Line struct {
	At     int64       // Unix milliseconds
	Level  model.Level // Trace if the line has no level
	Text   string      // the first line of the message
	Author string      // the log's writer, e.g. "broker 3", or "a broker" if unknown

	Exception string // the exception logged with the message and its root cause, if any

	origin *origin
}

// A Doubt is a warning that the parsed lines may be incomplete or out of order.
type Doubt struct {
	At   int64 // lines up to this time are unaffected; Unix milliseconds, or 0
	Kind DoubtKind
	Text string
}

// A DoubtKind classifies a Doubt. It appears as the "doubt" field in a replay's JSON output.
type DoubtKind string

// The kinds of doubts.
const (
	Torn       DoubtKind = "torn" // as after a crash; nothing else is missing
	Damaged    DoubtKind = "damaged"
	Unreadable DoubtKind = "unreadable"
	Ambiguous  DoubtKind = "ambiguous"
)

// Options configures Read.
type Options struct {
	// Zone is the time zone for timestamps that don't specify one.
	Zone *time.Location
	// Matters selects the lines to keep. Of the other lines, only an occasional bracketed prefix is
	// kept, to show that the broker was still running.
	Matters func(level model.Level, text string) bool
	// About, if set, allows Read to drop lines that don't contain this text.
	About string
	// Memory is the number of bytes of lines to buffer before sorting on disk. Zero means 16 MB.
	Memory int

	// Divert, if not nil, is called before each file is parsed. It returns true to claim a file
	// that isn't a log, which Read then skips.
	Divert func(*userfile.File) (taken bool, err error)
}

// A Log holds the merged lines of all the files that were read.
type Log struct {
	// Notes lists anything that was skipped or guessed but isn't serious enough to be a Doubt.
	Notes []string
	// NotGiven lists rotated log files that were found next to an input file but weren't themselves
	// given as input.
	NotGiven []string
	// Untimed holds the first messages of logs that have no timestamps, each with its exceptions.
	// Play doesn't deliver them.
	Untimed []string
	// UntimedWarning is true if any message in Untimed is a warning or an error.
	UntimedWarning bool

	opt     Options
	sorter  sorter
	lines   int64
	files   []*file // the files that contain relevant lines
	origins []*origin
	zones   zones
	doubts  []Doubt
	unread  string
	skipped map[string][]string // names of skipped files, by reason
	seen    map[string]bool     // the names of all files encountered

	untimedBytes int
}

// Read parses every file in sources and returns their lines as one Log.
func Read(ctx context.Context, sources []userfile.Source, opt Options) (*Log, error) {
	l := &Log{opt: opt, sorter: sorter{memory: cmp.Or(opt.Memory, 16<<20)}, skipped: map[string][]string{}, seen: map[string]bool{}}
	for _, s := range sources {
		l.seen[filepath.Clean(s.Name)] = true
		if err := userfile.Walk(s, func(f *userfile.File) error { return l.readFile(ctx, f, f.Name == s.Name) }); err != nil {
			l.Close()
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	l.sorter.sort()
	l.findNotGiven(sources)
	l.joinRotations()
	l.skipOtherPrograms()
	l.reportSkipped()
	l.reportZones()
	l.reportOrder()
	slices.SortStableFunc(l.doubts, func(a, b Doubt) int { return cmp.Compare(a.At, b.At) })
	return l, nil
}

// Close releases the temporary file used for sorting, if any.
func (l *Log) Close() {
	if l.sorter.disk != nil {
		l.sorter.disk.Close()
	}
}

func (l *Log) doubt(kind DoubtKind, text string) {
	l.doubts = append(l.doubts, Doubt{Kind: kind, Text: text})
}

// maxUntimedBytes is more than anybody pastes into a question, in bytes.
const maxUntimedBytes = 16 << 10

// addUntimed takes an entry that has no time.
func (l *Log) addUntimed(e *entry) {
	if l.lines > 0 || l.untimedBytes >= maxUntimedBytes || isFrame(e.text) {
		return
	}
	text := e.text[:min(len(e.text), maxUntimedBytes)] + "\n"
	l.untimedBytes += len(text)
	l.UntimedWarning = l.UntimedWarning || e.level >= model.Warn
	thrown := matchException(e.text)
	if l.Untimed != nil && !e.hasLevel && thrown != nil && thrown.prefix == "" {
		l.Untimed[len(l.Untimed)-1] += text
	} else {
		l.Untimed = append(l.Untimed, text)
	}
}

// Unread explains why a file yielded no lines, for example because it is empty or unreadable. It
// returns "" if there is no specific reason, as when a file simply contains no Kafka log lines.
func (l *Log) Unread() string { return l.unread }

func (l *Log) skip(name, why string) { l.skipped[why] = append(l.skipped[why], name) }

// namesShown is how many files one note names.
const namesShown = 10

func formatNames(names []string) string {
	if more := len(names) - namesShown; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:namesShown], ", "), more)
	}
	return strings.Join(names, ", ")
}

func (l *Log) reportSkipped() {
	for _, why := range slices.Sorted(maps.Keys(l.skipped)) {
		l.Notes = append(l.Notes, fmt.Sprintf("skipped (%s): %s", why, formatNames(l.skipped[why])))
	}
}

func (l *Log) reportOrder() {
	var reversed, jumbled []string
	for _, f := range l.files {
		if f.order.reversed() {
			reversed = append(reversed, f.name)
		} else if f.order.unsorted() {
			jumbled = append(jumbled, f.name)
		}
		if f.order.longAscent && f.order.longDescent {
			l.doubt(Ambiguous, "a part of "+f.name+" is newest first and a part is not, so the lines of one millisecond may be in the wrong order: give the parts as separate files")
		}
		if f.coarse && (len(l.files) > 1 || f.order.descents > 0) {
			l.doubt(Ambiguous, f.name+" has only whole seconds, so the lines of one second may be in the wrong order")
		}
	}
	if reversed != nil {
		l.Notes = append(l.Notes, "read from the end, because the newest line comes first: "+formatNames(reversed))
	}
	if jumbled != nil {
		l.Notes = append(l.Notes, "sorted by time: "+formatNames(jumbled))
	}
}

// Play calls line for each log line in chronological order, stopping at the first error. It calls
// doubt for each Doubt when playback reaches the time that the Doubt affects. It returns the number
// of duplicate lines that it skipped.
func (l *Log) Play(ctx context.Context, line func(*Line) error, doubt func(Doubt)) (copies int, err error) {
	task := progress.Begin(ctx, "analyzing the logs", progress.Lines)
	defer task.End()
	task.Set(0, l.sorter.count)
	p := &player{log: l, task: task, line: line, doubt: doubt, pendingDoubts: l.doubts, reportedDoubts: map[string]bool{}}
	if err = l.sorter.each(p.add); err == nil {
		err = p.flush()
		p.doubtsBefore(math.MaxInt64)
	}
	return p.copies, err
}

type player struct {
	log            *Log
	task           *progress.Task
	line           func(*Line) error
	doubt          func(Doubt)
	pendingDoubts  []Doubt
	reportedDoubts map[string]bool
	group          []mergeItem // of one millisecond
	groupBytes     int         // of the group
	copies         int
}

// recordBytes is about the memory of a record without its text.
const recordBytes = 136

// maxGroupBytes is far more than all brokers write in a millisecond, in bytes.
const maxGroupBytes = 32 << 20

func (p *player) add(r *record) error {
	p.task.Add(1)
	if p.log.origins[r.originIndex].skipped {
		return nil
	}
	if r.seq == signOfLifeSeq { // it has no part in the order of the others, and is no copy
		if err := p.flush(); err != nil {
			return err
		}
		o := p.log.origins[r.originIndex]
		return p.line(&Line{At: r.at, Level: r.level, Text: r.text, Author: o.author(), origin: o})
	}
	if len(p.group) > 0 && (r.at != p.group[0].at || p.groupBytes > maxGroupBytes) {
		if r.at == p.group[0].at {
			p.doubtOnce(Ambiguous, "too many lines have the same time to sort them and to find duplicates")
		}
		if err := p.flush(); err != nil {
			return err
		}
	}
	p.group = append(p.group, mergeItem{*r, componentOf(r.text), p.log.origins[r.originIndex]})
	p.groupBytes += 4*recordBytes + len(r.text) // with the maps of withoutCopies
	return nil
}

func (p *player) flush() error {
	for _, x := range p.arrange(p.group) {
		p.doubtsBefore(x.at)
		if o := &x.file.order; x.setBackWall != 0 && !o.unsorted() && o.ascents > o.descents {
			p.doubtOnce(Ambiguous, fmt.Sprintf("%s: %s seems to come twice, as when daylight saving time ends, so its lines may be mixed up: set TZ to the brokers' zone", x.file.name, hourOf(x.setBackWall)))
		}
		if (x.exceptionBelow || x.exception == "") && x.file.order.reversed() {
			x.exception = x.exceptionAbove
		}
		if err := p.line(&Line{At: x.at, Level: x.level, Text: x.text, Author: x.author(), Exception: x.exception, origin: x.origin}); err != nil {
			return err
		}
	}
	p.group, p.groupBytes = p.group[:0], 0
	return nil
}

func (p *player) doubtsBefore(at int64) {
	for ; len(p.pendingDoubts) > 0 && p.pendingDoubts[0].At < at; p.pendingDoubts = p.pendingDoubts[1:] {
		p.doubt(p.pendingDoubts[0])
	}
}

func (p *player) doubtOnce(kind DoubtKind, text string) {
	if !p.reportedDoubts[text] {
		p.reportedDoubts[text] = true
		p.doubt(Doubt{Kind: kind, Text: text})
	}
}

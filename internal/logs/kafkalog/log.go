package kafkalog

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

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

	file *file // the file whose time At is, if At is set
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
	// Zone is the time zone for timestamps that don't specify one, unless the logs show another.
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
	// OmittedRotations lists rotated log files that were found next to an input file but weren't themselves
	// given as input.
	OmittedRotations []string
	// Untimed holds the first messages of logs that have no timestamps, each with its exceptions.
	// Play doesn't deliver them.
	Untimed []string
	// UntimedWarning is true if any message in Untimed is a warning or an error.
	UntimedWarning bool

	opt           Options
	sorter        sorter
	relevantLines int64   // the number of relevant lines so far
	files         []*file // the files that contain relevant lines
	origins       []*origin

	// What the user is told about the input.
	doubts       []Doubt
	zoneEvidence zoneEvidence
	unreadReason string              // see Unread
	skipped      map[string][]string // names of skipped files, by reason
	seenFiles    map[string]bool     // the names of all files encountered

	untimedBytes int // the total size of Untimed
}

const defaultMemory = 16 << 20

// Read parses every file in sources and returns their lines as one Log.
func Read(ctx context.Context, sources []userfile.Source, opt Options) (*Log, error) {
	l := &Log{
		opt:       opt,
		sorter:    sorter{memory: cmp.Or(opt.Memory, defaultMemory)},
		skipped:   map[string][]string{},
		seenFiles: map[string]bool{},
	}
	for _, s := range sources {
		l.seenFiles[filepath.Clean(s.Name)] = true
		err := userfile.Walk(s, func(f *userfile.File) error {
			named := f.Name == s.Name
			return l.readFile(ctx, f, named)
		})
		if err != nil {
			l.Close()
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
	}

	l.sorter.sort()
	l.OmittedRotations = l.findOmittedRotations(sources)
	l.joinRotations()
	l.skipOtherPrograms()
	if err := l.adoptZoneOfStarts(); err != nil {
		l.Close()
		return nil, err
	}

	l.reportSkipped()
	l.reportZones()
	l.reportOrder()
	slices.SortStableFunc(l.doubts, func(a, b Doubt) int { return cmp.Compare(a.At, b.At) })
	return l, nil
}

// Close releases the temporary file used for sorting, if any.
func (l *Log) Close() { l.sorter.close() }

func (l *Log) addDoubt(kind DoubtKind, text string) {
	l.doubts = append(l.doubts, Doubt{Kind: kind, Text: text})
}

// maxUntimedBytes is more than anybody pastes into a question.
const maxUntimedBytes = 16 << 10

// addUntimed adds an entry without a time to l.Untimed, until the first relevant line is found.
func (l *Log) addUntimed(e *entry) {
	if l.relevantLines > 0 || l.untimedBytes >= maxUntimedBytes || isFrame(e.text) {
		return
	}
	text := truncate(e.text, maxUntimedBytes) + "\n"
	l.untimedBytes += len(text)
	l.UntimedWarning = l.UntimedWarning || e.level >= model.Warn

	// An exception on a line of its own belongs to the previous message.
	m := matchException(e.text)
	onlyException := !e.hasLevel && m != nil && m.prefix == ""
	if onlyException && l.Untimed != nil {
		l.Untimed[len(l.Untimed)-1] += text
	} else {
		l.Untimed = append(l.Untimed, text)
	}
}

// Unread explains why a file yielded no lines, for example because it is empty or unreadable. It
// returns "" if there is no specific reason, as when a file simply contains no Kafka log lines.
func (l *Log) Unread() string { return l.unreadReason }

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

// reportOrder tells the user about files that aren't oldest first, or whose times are imprecise.
func (l *Log) reportOrder() {
	var reversed, unsorted []string
	for _, f := range l.files {
		if f.order.reversed() {
			reversed = append(reversed, f.name)
		} else if f.order.unsorted() {
			unsorted = append(unsorted, f.name)
		}

		if f.order.longAscent && f.order.longDescent {
			l.addDoubt(Ambiguous, "a part of "+f.name+" is newest first and a part is not, so the lines of one millisecond may be in the wrong order: give the parts as separate files")
		}
		if f.coarse && (len(l.files) > 1 || f.order.descents > 0) {
			l.addDoubt(Ambiguous, f.name+" has only whole seconds, so the lines of one second may be in the wrong order")
		}
	}

	if reversed != nil {
		l.Notes = append(l.Notes, "read from the end, because the newest line comes first: "+formatNames(reversed))
	}
	if unsorted != nil {
		l.Notes = append(l.Notes, "sorted by time: "+formatNames(unsorted))
	}
}

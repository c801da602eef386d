package replay

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"kstate/model"
)

// Log is a state-change.log or controller.log of Kafka, or a part of one. It may be gzipped.
type Log struct {
	Name string
	Open func() (io.ReadCloser, error)
}

// Logs merges the logs of brokers by time. They have no time zone, so it has to be given.
func Logs(logs []Log, zone *time.Location) *Source {
	s := &Source{Name: logs[0].Name, Mode: model.TraceMode}
	if len(logs) > 1 {
		s.Name = model.Plural(len(logs), "log") + " of Kafka"
	}
	s.Play = func(p *Player) error {
		k := &kafka{partialCluster: newPartialCluster(), p: p, deleted: map[string]bool{}, isrOnly: map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch{}}
		p.stage = k
		var readers []*logReader
		for _, l := range logs {
			in, err := l.Open()
			if err != nil {
				return err
			}
			defer in.Close()
			if r := newLogReader(p, l.Name, in, zone); r.next() {
				readers = append(readers, r)
			}
		}
		for len(readers) > 0 && p.err == nil {
			r := slices.MinFunc(readers, func(a, b *logReader) int { return cmp.Compare(a.order, b.order) })
			if k.read(&r.line, r.author); !r.next() {
				readers = slices.DeleteFunc(readers, func(x *logReader) bool { return x == r })
			}
		}
		if k.settleProposal(); p.count == 0 && p.err == nil {
			return fmt.Errorf("%s: no line says what a controller did; give the state-change.log and controller.log of all brokers", s.Name)
		}
		return nil
	}
	return s
}

// logLine is a line in the pattern of Kafka's log4j.properties, or in a similar one.
type logLine struct {
	at    int64 // ms since 1970
	level model.Level
	text  string
}

// longestLine is how much of a line is read. Some list all partitions of a cluster.
const longestLine = 64 << 10

type logReader struct {
	p      *Player
	name   string
	author string // see authorOf
	zone   *time.Location
	in     *bufio.Reader
	err    error
	lines  int
	line   logLine
	order  int64 // of the line among those of all logs
}

func newLogReader(p *Player, name string, in io.Reader, zone *time.Location) *logReader {
	r := &logReader{p: p, name: name, zone: zone, in: bufio.NewReaderSize(in, longestLine)}
	if magic, _ := r.in.Peek(2); string(magic) == "\x1f\x8b" {
		in, r.err = gzip.NewReader(r.in)
		r.in = bufio.NewReaderSize(in, longestLine)
	}
	if r.err == nil {
		beginning, _ := r.in.Peek(longestLine) // an error comes again
		r.author = authorOf(beginning)
	}
	return r
}

// lineHead is the time and the level. What grep or syslog put before them is skipped.
var lineHead = regexp.MustCompile(`(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d(?:[,.]\d+)?)(Z|[+-]\d\d:?\d\d)?\]?(?: +\[[^]]*\])? +\[?(TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\]? +`)

// leadingLogger is the name of the logger, which some distributions put before the text.
var leadingLogger = regexp.MustCompile(`^(?:kafka|org|state)\.[\w.$]+(?::| +-) +`)

// next reads on to a line that has a time; the others belong to stack traces. It is false at the end.
func (r *logReader) next() bool {
	for r.err == nil {
		data, err := r.in.ReadSlice('\n')
		text := strings.TrimSpace(string(data))
		for r.err = err; r.err == bufio.ErrBufferFull; {
			_, r.err = r.in.ReadSlice('\n')
		}
		if r.lines++; (r.err == nil || r.err == io.EOF) && r.parse(text) {
			return true
		}
	}
	if r.err != io.EOF {
		r.p.Doubt("damaged", fmt.Sprintf("%s can't be read from line %d on: %v", r.name, max(r.lines, 1), r.err))
	} else if r.line.at == 0 && r.lines > 1 {
		r.p.Doubt("unreadable", r.name+" has no line with a time and a level, as in [2026-12-17 03:12:00,123] INFO")
	}
	return false
}

func (r *logReader) parse(text string) bool {
	m := lineHead.FindStringSubmatch(text[:min(len(text), 400)])
	if m == nil {
		return false
	}
	layout := time.DateTime
	if m[3] != "" {
		layout += "Z0700"
	}
	at, err := time.ParseInLocation(layout, m[1]+" "+m[2]+strings.ReplaceAll(m[3], ":", ""), r.zone)
	if err != nil {
		return false
	}
	_, text, _ = strings.Cut(text, m[0])
	text = text[len(leadingLogger.FindString(text)):]
	r.line = logLine{at.UnixMilli(), model.Info, text}
	switch m[4] {
	case "WARN":
		r.line.level = model.Warn
	case "ERROR", "FATAL":
		r.line.level = model.Error
	}
	// Within a millisecond a cause in controller.log comes first, and what a broker has received last.
	if r.order = 3 * r.line.at; strings.HasPrefix(strings.TrimPrefix(text, "["), "Broker") {
		r.order += 2
	} else if strings.HasSuffix(text, "(state.change.logger)") {
		r.order++
	}
	return true
}

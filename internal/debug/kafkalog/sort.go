package kafkalog

import (
	"bufio"
	"cmp"
	"container/heap"
	"encoding/binary"
	"io"
	"slices"

	"kstate/internal/userfile"
	"kstate/model"
)

// record is a line that matters.
type record struct {
	at       int64 // ms since 1970
	number   int64 // among the lines of all files
	burst    int64 // see order
	source   int64 // index in Log.origins
	level    model.Level
	opens    bool  // it has the time of order.began
	wentBack int64 // the wall time, if the clock seems to have been set back before this line
	text     string

	exception string
	apart     bool   // the exception had a line of its own, and may belong to the message below it
	above     string // the exception, should the file be newest first
}

func compareRecords(a, b *record) int {
	return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.number, b.number))
}

func bit(set bool) int64 {
	if set {
		return 1
	}
	return 0
}

func (r *record) appendTo(out []byte) []byte {
	for _, n := range [...]int64{r.at, r.number, r.burst, r.source, int64(r.level), bit(r.opens), bit(r.apart), r.wentBack, int64(len(r.text)), int64(len(r.exception)), int64(len(r.above))} {
		out = binary.AppendVarint(out, n)
	}
	out = append(out, r.text...)
	out = append(out, r.exception...)
	return append(out, r.above...)
}

func (r *record) readFrom(in *bufio.Reader) (err error) {
	var level, opens, apart, textLength, exceptionLength, aboveLength int64
	for _, n := range [...]*int64{&r.at, &r.number, &r.burst, &r.source, &level, &opens, &apart, &r.wentBack, &textLength, &exceptionLength, &aboveLength} {
		if *n, err = binary.ReadVarint(in); err != nil {
			return err
		}
	}
	r.level, r.opens, r.apart = model.Level(level), opens == 1, apart == 1
	if r.text, err = readText(in, textLength); err != nil {
		return err
	}
	if r.exception, err = readText(in, exceptionLength); err != nil {
		return err
	}
	r.above, err = readText(in, aboveLength)
	return err
}

func readText(in *bufio.Reader, length int64) (string, error) {
	text, err := in.Peek(int(length))
	defer in.Discard(len(text))
	return string(text), err
}

// recordBytes is about the memory of a record without its text.
const recordBytes = 136

// sorter is an external merge sort.
type sorter struct {
	memory  int // for records, in bytes
	used    int
	count   int // of all records
	records []record
	disk    *userfile.TempFile
	runs    []*io.SectionReader
}

func (s *sorter) add(r record) error {
	if len(s.records) == cap(s.records) { // append would add only a quarter, and so copy all five times
		s.records = slices.Grow(s.records, len(s.records))
	}
	s.records = append(s.records, r)
	s.count++
	if s.used += recordBytes + len(r.text) + len(r.exception) + len(r.above); s.used > s.memory {
		return s.spill()
	}
	return nil
}

func (s *sorter) sort() {
	slices.SortFunc(s.records, func(a, b record) int { return compareRecords(&a, &b) })
}

// spill writes the records in memory as a run.
func (s *sorter) spill() (err error) {
	if s.disk == nil {
		if s.disk, err = userfile.NewTempFile(); err != nil {
			return err
		}
	}
	s.sort()
	from, out := s.disk.Size(), bufio.NewWriterSize(s.disk, 256<<10)
	for i := range s.records {
		out.Write(s.records[i].appendTo(out.AvailableBuffer())) // Flush has the error
	}
	if err := out.Flush(); err != nil {
		return err
	}
	run, err := s.disk.Since(from)
	clear(s.records)
	s.runs, s.records, s.used = append(s.runs, run), s.records[:0], 0
	return err
}

// each passes the records in their order, any number of times. Those in memory must be sorted.
func (s *sorter) each(visit func(*record) error) error {
	var heads cursors
	sources := []func(*record) error{s.fromMemory()}
	for _, run := range s.runs {
		in := bufio.NewReaderSize(io.NewSectionReader(run, 0, run.Size()), keptOfText)
		sources = append(sources, func(r *record) error { return r.readFrom(in) })
	}
	for _, next := range sources {
		c := &cursor{next: next}
		if err := next(&c.record); err == nil {
			heap.Push(&heads, c)
		} else if err != io.EOF {
			return err
		}
	}
	for len(heads) > 0 {
		c := heads[0]
		if err := visit(&c.record); err != nil {
			return err
		}
		switch err := c.next(&c.record); err {
		case nil:
			heap.Fix(&heads, 0)
		case io.EOF:
			heap.Pop(&heads)
		default:
			return err
		}
	}
	return nil
}

// fromMemory reads the last run, which need not go to disk.
func (s *sorter) fromMemory() func(*record) error {
	rest := s.records
	return func(r *record) error {
		if len(rest) == 0 {
			return io.EOF
		}
		*r, rest = rest[0], rest[1:]
		return nil
	}
}

// cursor is at the next record of a run.
type cursor struct {
	record
	next func(*record) error // io.EOF at the end
}

// cursors implements heap.Interface.
type cursors []*cursor

func (h cursors) Len() int           { return len(h) }
func (h cursors) Less(i, j int) bool { return compareRecords(&h[i].record, &h[j].record) < 0 }
func (h cursors) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *cursors) Push(c any)        { *h = append(*h, c.(*cursor)) }

func (h *cursors) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

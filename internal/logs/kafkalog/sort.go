package kafkalog

import (
	"bufio"
	"cmp"
	"container/heap"
	"encoding/binary"
	"io"
	"slices"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// A record is a log line that has been kept for sorting and playback.
type record struct {
	at          int64 // Unix milliseconds
	seq         int64 // sequence number across all files, or signOfLifeSeq
	originIndex int64 // index in Log.origins
	level       model.Level
	text        string

	burst       int64 // the value of order.burst when the line was read
	startsPart  bool  // its timestamp equals order.partStart
	setBackWall int64 // its wall-clock time if the clock seems to have been set back before it, or 0

	exception       string
	exceptionUnsure bool   // exception came from the lines below, so it may belong to the next message
	exceptionAbove  string // the exception to use if the file turns out to be newest first
}

// A position is the key by which records are sorted chronologically.
type position struct{ at, seq int64 }

func (r *record) position() position { return position{r.at, r.seq} }

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(p.at, other.at), cmp.Compare(p.seq, other.seq))
}

func bit(set bool) int64 {
	if set {
		return 1
	}
	return 0
}

// appendTo appends the encoded record to out. The encoding is a varint for each number, flag and
// string length, followed by the three strings.
func (r *record) appendTo(out []byte) []byte {
	header := [...]int64{
		r.at, r.seq, r.burst, r.originIndex, int64(r.level),
		bit(r.startsPart), bit(r.exceptionUnsure), r.setBackWall,
		int64(len(r.text)), int64(len(r.exception)), int64(len(r.exceptionAbove)),
	}
	for _, n := range header {
		out = binary.AppendVarint(out, n)
	}

	out = append(out, r.text...)
	out = append(out, r.exception...)
	return append(out, r.exceptionAbove...)
}

// readFrom decodes the next record into r. It returns io.EOF if there are no more.
func (r *record) readFrom(in *bufio.Reader) (err error) {
	var level, startsPart, exceptionUnsure, textLength, exceptionLength, aboveLength int64
	header := [...]*int64{
		&r.at, &r.seq, &r.burst, &r.originIndex, &level,
		&startsPart, &exceptionUnsure, &r.setBackWall,
		&textLength, &exceptionLength, &aboveLength,
	}
	for _, n := range header {
		if *n, err = binary.ReadVarint(in); err != nil {
			return err
		}
	}
	r.level = model.Level(level)
	r.startsPart = startsPart == 1
	r.exceptionUnsure = exceptionUnsure == 1

	if r.text, err = readText(in, textLength); err != nil {
		return err
	}
	if r.exception, err = readText(in, exceptionLength); err != nil {
		return err
	}
	r.exceptionAbove, err = readText(in, aboveLength)
	return err
}

func readText(in *bufio.Reader, length int64) (string, error) {
	if length > int64(in.Size()) {
		text := make([]byte, length)
		_, err := io.ReadFull(in, text)
		return string(text), err
	}

	// A text that fits the buffer is copied only once.
	text, err := in.Peek(int(length))
	defer in.Discard(len(text))
	return string(text), err
}

// A sorter performs an external merge sort on log records. Whenever the records in memory exceed the
// limit, it sorts them and writes them to disk as a run. The each method merges the runs.
//
// Records are encoded even in memory, so that the input lines can be freed and the garbage collector
// has no pointers to scan.
type sorter struct {
	memory int // memory limit for records, in bytes
	count  int // total number of records

	// The records in memory. Sorting reorders only the index.
	encoded []byte
	index   []slot

	// The records on disk. The file is created by the first spill.
	disk *userfile.TempFile
	runs []*io.SectionReader
}

// A slot locates a record in sorter.encoded.
type slot struct {
	position
	from, to int
}

const slotBytes = 32 // the size of a slot

func (s *sorter) add(r record) error {
	from := len(s.encoded)
	s.encoded = r.appendTo(s.encoded)
	s.index = append(s.index, slot{position: r.position(), from: from, to: len(s.encoded)})
	s.count++

	if len(s.encoded)+slotBytes*len(s.index) > s.memory {
		return s.spill()
	}
	return nil
}

func (s *sorter) sort() {
	slices.SortFunc(s.index, func(a, b slot) int { return a.compare(b.position) })
}

// close releases the temporary file, if any.
func (s *sorter) close() {
	if s.disk != nil {
		s.disk.Close()
	}
}

// spill moves the records in memory to disk, as a sorted run.
func (s *sorter) spill() (err error) {
	if s.disk == nil {
		if s.disk, err = userfile.NewTempFile(); err != nil {
			return err
		}
	}

	s.sort()
	from := s.disk.Size()
	if _, err := io.CopyBuffer(s.disk, s.inMemory(), make([]byte, 256<<10)); err != nil {
		return err
	}
	run, err := s.disk.Since(from)
	s.runs = append(s.runs, run)

	s.encoded = s.encoded[:0]
	s.index = s.index[:0]
	return err
}

// inMemory returns a reader for the records in memory, in the order of the index.
func (s *sorter) inMemory() io.Reader { return &slotReader{encoded: s.encoded, slots: s.index} }

// A slotReader reads encoded records in the order of their slots.
type slotReader struct {
	encoded []byte
	slots   []slot
	rest    []byte // the unread part of the current record
}

func (r *slotReader) Read(into []byte) (n int, err error) {
	for n < len(into) {
		if len(r.rest) == 0 {
			if len(r.slots) == 0 {
				return n, io.EOF
			}
			r.rest = r.encoded[r.slots[0].from:r.slots[0].to]
			r.slots = r.slots[1:]
		}

		copied := copy(into[n:], r.rest)
		r.rest = r.rest[copied:]
		n += copied
	}
	return n, nil
}

// each visits all records in order, and may be called repeatedly. Call sort first.
func (s *sorter) each(visit func(*record) error) error {
	runs := []io.Reader{s.inMemory()}
	for _, run := range s.runs {
		runs = append(runs, io.NewSectionReader(run, 0, run.Size()))
	}

	var heads cursors
	for _, run := range runs {
		c := &cursor{in: bufio.NewReaderSize(run, maxTextBytes)}
		err := c.readFrom(c.in)
		if err == io.EOF {
			continue
		}
		if err != nil {
			return err
		}
		heap.Push(&heads, c)
	}

	// Visit the earliest record of all runs, and advance its run.
	for len(heads) > 0 {
		c := heads[0]
		if err := visit(&c.record); err != nil {
			return err
		}

		err := c.readFrom(c.in)
		switch err {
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

// A cursor iterates over one sorted run of records during the merge.
type cursor struct {
	record
	in *bufio.Reader
}

// cursors is a heap of the cursors being merged. It implements heap.Interface.
type cursors []*cursor

func (h cursors) Len() int           { return len(h) }
func (h cursors) Less(i, j int) bool { return h[i].position().compare(h[j].position()) < 0 }
func (h cursors) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *cursors) Push(c any)        { *h = append(*h, c.(*cursor)) }

func (h *cursors) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

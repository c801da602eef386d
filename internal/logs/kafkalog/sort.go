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
	seq         int64 // sequence number across all files
	burst       int64 // the value of order.burst when the line was read
	originIndex int64 // index in Log.origins
	level       model.Level
	startsRun   bool  // its timestamp equals order.began
	setBackWall int64 // its wall-clock time, if the clock seems to have been set back before it
	text        string

	exception      string
	exceptionBelow bool   // the exception was on a separate line and may belong to the next message
	exceptionAbove string // the exception to use if the file turns out to be newest first
}

// A position is the key by which records are sorted chronologically.
type position struct{ at, number int64 }

func (r *record) position() position { return position{r.at, r.seq} }

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(p.at, other.at), cmp.Compare(p.number, other.number))
}

func bit(set bool) int64 {
	if set {
		return 1
	}
	return 0
}

func (r *record) appendTo(out []byte) []byte {
	for _, n := range [...]int64{r.at, r.seq, r.burst, r.originIndex, int64(r.level), bit(r.startsRun), bit(r.exceptionBelow), r.setBackWall, int64(len(r.text)), int64(len(r.exception)), int64(len(r.exceptionAbove))} {
		out = binary.AppendVarint(out, n)
	}
	out = append(out, r.text...)
	out = append(out, r.exception...)
	return append(out, r.exceptionAbove...)
}

func (r *record) readFrom(in *bufio.Reader) (err error) {
	var level, opens, apart, textLength, exceptionLength, aboveLength int64
	for _, n := range [...]*int64{&r.at, &r.seq, &r.burst, &r.originIndex, &level, &opens, &apart, &r.setBackWall, &textLength, &exceptionLength, &aboveLength} {
		if *n, err = binary.ReadVarint(in); err != nil {
			return err
		}
	}
	r.level, r.startsRun, r.exceptionBelow = model.Level(level), opens == 1, apart == 1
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
	text, err := in.Peek(int(length))
	defer in.Discard(len(text))
	return string(text), err
}

// A sorter performs an external merge sort on log records. It keeps them encoded even in memory, so
// that the input lines can be freed and the garbage collector has no pointers to scan.
type sorter struct {
	memory  int // memory limit for records, in bytes
	count   int // total number of records
	encoded []byte
	index   []slot
	disk    *userfile.TempFile
	runs    []*io.SectionReader
}

// A slot locates a record in sorter.encoded.
type slot struct {
	position
	from, to int
}

const slotBytes = 32

func (s *sorter) add(r record) error {
	from := len(s.encoded)
	s.encoded = r.appendTo(s.encoded)
	s.index = append(s.index, slot{r.position(), from, len(s.encoded)})
	s.count++
	if len(s.encoded)+slotBytes*len(s.index) > s.memory {
		return s.spill()
	}
	return nil
}

func (s *sorter) sort() {
	slices.SortFunc(s.index, func(a, b slot) int { return a.compare(b.position) })
}

// spill writes the records in memory as a run.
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

// inMemory reads the records that have not gone to disk, in the order of the index.
func (s *sorter) inMemory() io.Reader { return &slotReader{encoded: s.encoded, slots: s.index} }

type slotReader struct {
	encoded []byte
	slots   []slot
	rest    []byte // of the record that is being read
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

// each passes the records in their order, any number of times. Those in memory must be sorted.
func (s *sorter) each(visit func(*record) error) error {
	var heads cursors
	runs := []io.Reader{s.inMemory()}
	for _, run := range s.runs {
		runs = append(runs, io.NewSectionReader(run, 0, run.Size()))
	}
	for _, run := range runs {
		c := &cursor{in: bufio.NewReaderSize(run, maxTextBytes)}
		if err := c.readFrom(c.in); err == nil {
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
		switch err := c.readFrom(c.in); err {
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

package journal

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/gzip"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// Beginning is how a journal begins when it is unpacked.
const Beginning = `{"kstate_journal"`

// A Reader reads the records of a recording, oldest first.
type Reader struct {
	Header Header // of the oldest file

	paths    []string            // oldest first
	files    []*userfile.Content // all open from the start, because a running kstate may rename them
	at       int
	in       *counted
	size     int64
	lines    *bufio.Reader // of the current block, or nil
	next     uint64        // expected number of the next record; 0 if any is fine
	open     *Record       // a record of which more lines must follow
	want     int           // how many ops or results it must have
	ended    error
	blocks   int
	unpacked int64 // bytes of the current file so far
	plain    bool  // somebody has unpacked it
}

// counted is a buffered reader that counts the bytes read from it.
type counted struct {
	*bufio.Reader
	n int64
}

func (c *counted) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.n += int64(n)
	return n, err
}

// ReadByte implements io.ByteReader, which keeps gzip from reading past the end of a block.
func (c *counted) ReadByte() (byte, error) {
	b, err := c.Reader.ReadByte()
	if err == nil {
		c.n++
	}
	return b, err
}

// A CorruptError reports that a journal file is truncated or damaged. Read returns it after the
// last complete record.
type CorruptError struct {
	Path  string
	At    int64 // position of the first block that can't be read
	Size  int64
	After uint64 // number of the last record before it, or 0
	Err   error
}

func (t *CorruptError) Error() string {
	what := "is cut off at its end, as after a crash"
	if !errors.Is(t.Err, io.ErrUnexpectedEOF) {
		what = "is damaged"
	}
	return fmt.Sprintf("%s %s: the block at byte %d of %d cannot be read (%v); everything up to record %d is good", t.Path, what, t.At, t.Size, t.Err, t.After)
}

func (t *CorruptError) Unwrap() error { return t.Err }

// Open opens the recording whose newest file is at path. The Reader also reads the recording's
// older, rotated files, unless the second argument is true.
func Open(path string, only bool) (*Reader, error) {
	return OpenFiles(path, func(name string) (userfile.Source, bool) { return userfile.Path(name), name == path || !only })
}

// Files is a function that looks up one of a recording's files by name.
type Files func(name string) (s userfile.Source, ok bool)

// OpenFiles is like Open, but uses the given function to look up the recording's files. This allows
// them to come from an archive.
func OpenFiles(path string, files Files) (*Reader, error) {
	f, h, err := openWithHeader(path, files)
	if err != nil {
		return nil, err
	}
	r := &Reader{Header: h, paths: []string{path}, files: []*userfile.Content{f}}
	for i := 1; i < keptFiles && r.Header.Part > 1; i++ {
		older := fmt.Sprintf("%s.%d", path, i)
		f, x, err := openWithHeader(older, files)
		if err != nil {
			break // Complete then tells that the beginning is missing
		}
		if x.Recording == h.Recording && x.Part == r.Header.Part { // it was renamed a moment ago
			f.Close()
			continue
		}
		if x.Recording != h.Recording || x.Part != r.Header.Part-1 {
			f.Close()
			break
		}
		r.Header = x
		r.paths = append([]string{older}, r.paths...)
		r.files = append([]*userfile.Content{f}, r.files...)
	}
	r.begin()
	return r, nil
}

// openWithHeader opens one file of a recording and returns it along with its validated header.
func openWithHeader(path string, files Files) (*userfile.Content, Header, error) {
	source, ok := files(path)
	if !ok {
		return nil, Header{}, os.ErrNotExist
	}
	f, err := source.Raw()
	if err != nil {
		return nil, Header{}, fmt.Errorf("%s: %w", path, err)
	}
	h, err := readHeader(io.NewSectionReader(f, 0, f.Size()))
	if err != nil {
		err = fmt.Errorf("%s is not a kstate journal, or its beginning is lost", path)
	} else {
		err = h.check(path)
	}
	if err != nil {
		f.Close()
		return nil, h, err
	}
	return f, h, nil
}

// begin prepares r to read the current file from the start.
func (r *Reader) begin() {
	f := r.files[r.at]
	r.size, r.in, r.lines, r.blocks, r.unpacked = f.Size(), &counted{Reader: bufio.NewReaderSize(f, 64<<10)}, nil, 0, 0
	r.plain = isPlain(r.in.Reader)
}

// Close closes the files.
func (r *Reader) Close() error {
	for _, f := range r.files {
		f.Close()
	}
	return nil
}

// Paths returns the paths of the recording's files, oldest first.
func (r *Reader) Paths() []string { return r.paths }

// Complete reports whether the opened files include the beginning of the recording.
func (r *Reader) Complete() bool { return r.Header.From == 1 }

// Read returns the next record, or io.EOF at the end of the recording. If a file is truncated or
// damaged, it returns a *CorruptError.
func (r *Reader) Read() (*Record, error) {
	for r.ended == nil {
		x, err := r.rawLine()
		if err != nil {
			r.ended = err
			break
		}
		rec, err := r.take(x)
		if err != nil {
			r.ended = err
			break
		}
		if rec != nil {
			return rec, nil
		}
	}
	return nil, r.ended
}

// rawLine reads and decodes the next line, skipping file headers.
func (r *Reader) rawLine() (*rawLine, error) {
	for {
		if r.lines == nil {
			if err := r.block(); err != nil {
				return nil, err
			}
		}
		text, err := r.lines.ReadBytes('\n')
		if err == io.EOF && len(text) == 0 {
			r.lines = nil
			continue
		}
		if r.blocks == 1 && bytes.HasPrefix(text, []byte(Beginning)) || r.plain && len(bytes.TrimSpace(text)) == 0 {
			continue
		}
		x := &rawLine{}
		if err := json.Unmarshal(text, x); err != nil {
			if past := userfile.NewJSONDecoder(bytes.NewReader(text)).Decode(x); limit.Passed(past) {
				return nil, fmt.Errorf("%s: the line after record %d: %w", r.paths[r.at], r.last(), past)
			}
			return nil, fmt.Errorf("%s: the line after record %d is not a journal line", r.paths[r.at], r.last())
		}
		return x, nil
	}
}

func (r *Reader) last() uint64 {
	if r.next == 0 {
		return 0
	}
	return r.next - 1
}

// block decompresses the next block, moving on to the next file if necessary. It returns an error
// if the block is incomplete.
func (r *Reader) block() error {
	from := r.in.n
	if _, err := r.in.Peek(1); err == io.EOF {
		if r.at++; r.at == len(r.paths) {
			return io.EOF
		}
		r.begin()
		from = 0
	}
	corrupt := func(err error) error {
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		return &CorruptError{Path: r.paths[r.at], At: from, Size: r.size, After: r.last(), Err: err}
	}
	var out bytes.Buffer
	if err := r.unpack(&out); limit.Passed(err) {
		return fmt.Errorf("%s: %w", r.paths[r.at], err)
	} else if err != nil {
		return corrupt(err)
	}
	r.blocks++
	r.lines = bufio.NewReaderSize(&out, min(out.Len(), 4<<10))
	return nil
}

// unpack decompresses the next block into the given buffer. If the journal file has already been
// decompressed, each line counts as a block.
func (r *Reader) unpack(out *bytes.Buffer) error {
	if r.plain {
		for {
			part, err := r.in.ReadSlice('\n')
			r.in.n += int64(len(part))
			if out.Write(part); err == io.EOF && json.Valid(out.Bytes()) { // an editor has dropped the last line end
				return nil
			} else if err != bufio.ErrBufferFull {
				return err
			}
			if err := limit.Line.Check(int64(out.Len())); err != nil {
				return err
			}
		}
	}
	z, err := gzip.NewReader(r.in)
	if err != nil {
		return err
	}
	z.Multistream(false)
	n, err := out.ReadFrom(io.LimitReader(z, limit.Line.Max+1))
	r.unpacked += n
	return cmp.Or(err, limit.Line.Check(n), limit.CheckUnpacked(r.in.n, r.unpacked))
}

func isPlain(in *bufio.Reader) bool {
	first, _ := in.Peek(1)
	return string(first) == "{"
}

package journal

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// HeaderPrefix is the text with which a decompressed journal starts.
const HeaderPrefix = `{"kstate_journal"`

const lineBufferBytes = 4 << 10

// A Reader reads the records of a recording, oldest first.
//
// A recording has up to four files, each file is a series of compressed blocks, and each block holds
// JSON lines. A record is usually one line, but a large ZooKeeper call or result continues on more.
type Reader struct {
	Header Header // the header of the oldest file

	// The files, oldest first. All are opened at the start, because a running kstate may rename them.
	paths []string
	files []*userfile.Content

	// The position in the recording.
	fileIndex int
	blocks    *blockReader  // reads files[fileIndex]
	lines     *bufio.Reader // reads the current block; nil between blocks

	records recordAssembler
	err     error // the error that ended reading, which Read keeps returning
}

// A CorruptError reports that a journal file is truncated or damaged. Read returns it after the
// last complete record.
type CorruptError struct {
	Path  string
	At    int64  // offset of the first block that can't be read
	Size  int64  // size of the file
	After uint64 // number of the last record before that block, or 0
	Err   error
}

func (e *CorruptError) Error() string {
	problem := "is damaged"
	if errors.Is(e.Err, io.ErrUnexpectedEOF) {
		problem = "is cut off at its end, as after a crash"
	}
	return fmt.Sprintf("%s %s: the block at byte %d of %d cannot be read (%v); everything up to record %d is good",
		e.Path, problem, e.At, e.Size, e.Err, e.After)
}

func (e *CorruptError) Unwrap() error { return e.Err }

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
	if r.err != nil {
		return nil, r.err
	}
	rec, err := r.readRecord()
	r.err = err
	return rec, err
}

// readRecord reads lines until a record is complete.
func (r *Reader) readRecord() (*Record, error) {
	for {
		text, err := r.readLine()
		if err != nil {
			return nil, err
		}
		line, err := r.parseLine(text)
		if err != nil {
			return nil, err
		}

		rec, err := r.records.addLine(line)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", r.currentPath(), err)
		}
		if rec != nil {
			return rec, nil
		}
	}
}

func (r *Reader) currentPath() string { return r.paths[r.fileIndex] }

// readLine returns the next line that belongs to a record.
func (r *Reader) readLine() ([]byte, error) {
	for {
		if r.lines == nil {
			if err := r.nextBlock(); err != nil {
				return nil, err
			}
		}
		text, err := r.lines.ReadBytes('\n')
		if err == io.EOF && len(text) == 0 {
			r.lines = nil
			continue
		}

		// Blank lines are tolerated only in a decompressed file, which may have been edited.
		isHeader := r.blocks.blocksRead == 1 && bytes.HasPrefix(text, []byte(HeaderPrefix))
		isToleratedBlank := r.blocks.isPlain && len(bytes.TrimSpace(text)) == 0
		if !isHeader && !isToleratedBlank {
			return text, nil
		}
	}
}

func (r *Reader) parseLine(text []byte) (*rawLine, error) {
	line := &rawLine{}
	if json.Unmarshal(text, line) == nil {
		return line, nil
	}

	// Decode the line again to find out whether it exceeds one of kstate's limits on input, such as
	// the nesting depth. That makes for a more helpful error.
	err := userfile.NewJSONDecoder(bytes.NewReader(text)).Decode(line)
	previous := r.records.lastNumber()
	if limit.Exceeded(err) {
		return nil, fmt.Errorf("%s: the line after record %d: %w", r.currentPath(), previous, err)
	}
	return nil, fmt.Errorf("%s: the line after record %d is not a journal line", r.currentPath(), previous)
}

// nextBlock points r.lines at the next block, moving on to the next file if necessary. It returns
// io.EOF after the last file.
func (r *Reader) nextBlock() error {
	if r.blocks.atEOF() {
		r.fileIndex++
		if r.fileIndex == len(r.files) {
			return io.EOF
		}
		r.blocks = newBlockReader(r.files[r.fileIndex])
	}

	offset := r.blocks.in.offset
	var block bytes.Buffer
	if err := r.blocks.readBlock(&block); err != nil {
		return r.blockError(offset, err)
	}
	r.lines = bufio.NewReaderSize(&block, min(block.Len(), lineBufferBytes))
	return nil
}

// blockError describes the failure to read the block at the given offset in the current file. The
// result is a *CorruptError unless the block exceeds a size limit.
func (r *Reader) blockError(offset int64, err error) error {
	if limit.Exceeded(err) {
		return fmt.Errorf("%s: %w", r.currentPath(), err)
	}

	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return &CorruptError{
		Path:  r.currentPath(),
		At:    offset,
		Size:  r.blocks.fileBytes,
		After: r.records.lastNumber(),
		Err:   err,
	}
}

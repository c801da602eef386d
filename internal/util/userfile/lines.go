package userfile

import (
	"bufio"
	"bytes"
	"io"

	"golang.org/x/text/transform"

	"kstate/internal/util/limit"
)

// Lines reads a text file line by line.
type Lines struct {
	Number  int  // the number of the line that Next returned last, starting at 1
	Unended bool // that line ended at the end of the file, without a line ending

	in       *bufio.Reader
	keep     int    // the most bytes of a line that Next returns
	longLine []byte // reused for lines that don't fit in the buffer of in
}

// Lines returns a line reader for the log file f. Lines longer than keep bytes are truncated.
func (f *File) Lines(keep int) *Lines {
	return &Lines{in: bufio.NewReader(newTextReader(f.in, transform.Nop, dropZeros)), keep: keep}
}

// Next returns the next line without its line ending, or io.EOF after the last line. The slice is
// valid only until the next call. A partial line that is cut short by a read error is not returned.
func (l *Lines) Next() ([]byte, error) {
	line, err := l.in.ReadSlice('\n')
	if err == bufio.ErrBufferFull {
		line, err = l.readLongLine(line)
	}
	unended := err == io.EOF && len(line) > 0
	if err != nil && !unended {
		return nil, err
	}

	l.Number++
	l.Unended = unended
	line = line[:min(len(line), l.keep)]
	return bytes.TrimSuffix(line, []byte{'\n'}), nil
}

// readLongLine reads the rest of the line that begins with start, and returns the line. It stops
// storing the line once it has l.keep bytes.
func (l *Lines) readLongLine(start []byte) ([]byte, error) {
	l.longLine = append(l.longLine[:0], start...)
	size := len(start)
	for {
		piece, err := l.in.ReadSlice('\n')
		size += len(piece)
		if err := limit.Line.Check(int64(size)); err != nil {
			return nil, err
		}

		if len(l.longLine) < l.keep {
			l.longLine = append(l.longLine, piece...)
		}
		if err != bufio.ErrBufferFull {
			return l.longLine, err
		}
	}
}

package userfile

import (
	"context"
	"io"

	"kstate/internal/util/progress"
)

// Counted returns a copy of s that reports read progress to ctx's progress.Board. This also applies
// to the files within s and to sources created with [Source.Beside].
func (s Source) Counted(ctx context.Context) Source {
	s.board = ctx
	return s
}

// A counter reports progress while a file is being read. The progress task starts only after
// smallFile bytes have been read, and it ends at EOF.
type counter struct {
	of   Source
	size int64 // 0 if it is not known
	read int64
	task *progress.Task
}

// smallFile is read too quickly to be shown, in bytes.
const smallFile = 1 << 20

func (c *counter) reach(offset int64) {
	switch c.read = offset; {
	case c.of.board == nil || offset < smallFile:
	case offset == c.size:
		c.end()
	default:
		if c.task == nil {
			c.task = progress.Begin(c.of.board, "reading "+c.of.Name, progress.Bytes)
		}
		c.task.Set(int(offset), int(c.size))
	}
}

func (c *counter) end() {
	c.task.End()
	c.task = nil
}

type countedStream struct {
	in io.Reader
	*counter
}

func (r countedStream) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.reach(r.read + int64(n))
	return n, err
}

type countedFile struct {
	in io.ReaderAt
	*counter
}

func (r countedFile) ReadAt(p []byte, offset int64) (int, error) {
	n, err := r.in.ReadAt(p, offset)
	r.reach(offset + int64(n))
	return n, err
}

// counted returns content whose reading shows as that of s.
func (s Source) counted(in *io.SectionReader, close func()) *Content {
	c := &counter{of: s, size: in.Size()}
	return &Content{io.NewSectionReader(countedFile{in, c}, 0, in.Size()), func() { c.end(); close() }}
}

package userfile

import (
	"context"
	"io"

	"kstate/internal/util/progress"
)

// Counted returns a copy of s that reports read progress to ctx's progress.Board. This also applies
// to the files within s and to sources created with [Source.Beside].
func (s Source) Counted(ctx context.Context) Source {
	s.progressCtx = ctx
	return s
}

// A progressCounter reports progress while a file is being read. The progress task starts only after
// smallFile bytes have been read, and it ends at EOF.
type progressCounter struct {
	source Source
	size   int64 // 0 if it is not known
	read   int64
	task   *progress.Task
}

// smallFile is read too quickly to be shown, in bytes.
const smallFile = 1 << 20

func (c *progressCounter) advanceTo(offset int64) {
	switch c.read = offset; {
	case c.source.progressCtx == nil || offset < smallFile:
	case offset == c.size:
		c.end()
	default:
		if c.task == nil {
			c.task = progress.Begin(c.source.progressCtx, "reading "+c.source.Name, progress.Bytes)
		}
		c.task.Set(int(offset), int(c.size))
	}
}

func (c *progressCounter) end() {
	c.task.End()
	c.task = nil
}

type countedStream struct {
	in io.Reader
	*progressCounter
}

func (r countedStream) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.advanceTo(r.read + int64(n))
	return n, err
}

type countedFile struct {
	in io.ReaderAt
	*progressCounter
}

func (r countedFile) ReadAt(p []byte, offset int64) (int, error) {
	n, err := r.in.ReadAt(p, offset)
	r.advanceTo(offset + int64(n))
	return n, err
}

// counted returns content whose reading shows as that of s.
func (s Source) counted(in *io.SectionReader, close func()) *Content {
	c := &progressCounter{source: s, size: in.Size()}
	return &Content{io.NewSectionReader(countedFile{in, c}, 0, in.Size()), func() { c.end(); close() }}
}

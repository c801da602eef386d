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
	size   int64          // 0 if unknown
	offset int64          // where the last read ended
	task   *progress.Task // nil while no progress is being reported
}

// smallFile is the size in bytes below which a file is read too quickly for progress to be shown.
const smallFile = 1 << 20

// advanceTo records that a read has ended at offset.
func (c *progressCounter) advanceTo(offset int64) {
	c.offset = offset
	if c.source.progressCtx == nil || offset < smallFile {
		return
	}
	if offset == c.size {
		c.end()
		return
	}

	if c.task == nil {
		c.task = progress.Begin(c.source.progressCtx, "reading "+c.source.Name, progress.Bytes)
	}
	c.task.Set(int(offset), int(c.size))
}

func (c *progressCounter) end() {
	c.task.End()
	c.task = nil
}

// A countedStream reports the progress of sequential reads.
type countedStream struct {
	in io.Reader
	*progressCounter
}

func (r countedStream) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.advanceTo(r.offset + int64(n))
	return n, err
}

// A countedFile reports the progress of reads at any offset.
type countedFile struct {
	in io.ReaderAt
	*progressCounter
}

func (r countedFile) ReadAt(p []byte, offset int64) (int, error) {
	n, err := r.in.ReadAt(p, offset)
	r.advanceTo(offset + int64(n))
	return n, err
}

// counted returns a Content that reads from in and reports its progress under the name of s.
// Closing the Content calls release.
func (s Source) counted(in *io.SectionReader, release func()) *Content {
	counter := &progressCounter{source: s, size: in.Size()}
	return &Content{
		SectionReader: io.NewSectionReader(countedFile{in, counter}, 0, in.Size()),
		close: func() {
			counter.end()
			release()
		},
	}
}

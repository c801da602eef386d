package userfile

import (
	"bufio"
	"io"

	"kstate/internal/util/limit"
)

// This file is the half of Walk that looks inside a file or stream. "Packed" means compressed or
// archived. A packed file is unpacked and walked in turn if kstate can read its format. macOS
// metadata is skipped, and all other files are visited.

// walkContent walks the file that r holds. If seekable is not nil, it provides random access to the
// same bytes, which saves copying a zip archive.
func (w *walk) walkContent(at place, r io.Reader, seekable *io.SectionReader) error {
	if err := limit.Nesting.Check(at.depth); err != nil {
		return err
	}

	const bufferBytes = 32 << 10
	in := bufio.NewReaderSize(&stickyReader{in: r}, bufferBytes)
	format := formatOf(peekHead(in))
	switch {
	case decompressors[format] != nil:
		return w.walkCompressed(at, in, format)
	case format == tarFormat:
		return w.walkTar(at, in)
	case format == zipFormat:
		return w.walkZip(at, in, seekable)
	case format == macMetadataFormat:
		return nil
	}
	return w.visit(&File{Name: at.name, Format: format, in: in, packed: at.depth > 0, origin: at.origin, walk: w})
}

func (w *walk) walkCompressed(at place, in *bufio.Reader, format Format) error {
	content, err := decompressors[format](in)
	if err != nil {
		return w.reportError(at, damaged(format, err))
	}

	at.depth++
	return w.walkContent(at, &unpackLimiter{in: content, format: format, walk: w}, nil)
}

// An inputCounter counts the bytes read from a source before unpacking.
type inputCounter struct {
	in   io.Reader
	walk *walk
}

func (r *inputCounter) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.walk.packedBytes += int64(n)
	return n, withoutPath(err)
}

// An unpackLimiter counts the bytes produced by unpacking and enforces limit.Unpacked.
type unpackLimiter struct {
	in     io.Reader
	format Format
	walk   *walk
}

func (r *unpackLimiter) Read(p []byte) (int, error) {
	if err := limit.CheckUnpacked(r.walk.packedBytes, r.walk.unpackedBytes); err != nil {
		return 0, err
	}
	n, err := r.in.Read(p)
	r.walk.unpackedBytes += int64(n)
	if err != nil && err != io.EOF {
		err = damaged(r.format, err)
	}
	return n, err
}

// A stickyReader returns its first error from every later Read. It is needed because a bufio.Reader
// reports an error only once and a terminal can deliver more input after EOF.
type stickyReader struct {
	in  io.Reader
	err error
}

func (r *stickyReader) Read(p []byte) (n int, err error) {
	if r.err == nil {
		n, r.err = r.in.Read(p)
	}
	return n, r.err
}

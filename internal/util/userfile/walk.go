package userfile

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"kstate/internal/util/limit"
)

// A File is a file found by [Walk]. Reading it returns the unpacked contents, which are available
// only until the visit function returns.
type File struct {
	Name   string // in an archive: logs.tar.gz/broker-1/server.log
	Format Format
	Err    error // why this file, or the rest of this directory or archive, can't be read

	in     *bufio.Reader
	packed bool
	origin *Source // nil unless it can be opened again
	walk   *walk
}

func (f *File) Read(p []byte) (int, error) { return f.in.Read(p) }

// Begins reports whether the unread part of the file starts with text.
func (f *File) Begins(text string) bool {
	if f.Err != nil {
		return false
	}
	head, _ := f.in.Peek(len(text)) // an error comes again
	return string(head) == text
}

// Unreadable returns an error explaining why the file's contents can't be read, or nil if they can.
func (f *File) Unreadable() error {
	switch {
	case f.Err != nil:
		return f.Err
	case f.Format == Text, f.Format == Binary, f.Format == ZooKeeperData:
		return nil
	case f.Format == Link:
		return errLink
	}
	return fmt.Errorf("it is compressed with %s, which kstate does not read: %w", f.Format, ErrUnpackFirst)
}

// NotText returns an error explaining why the file can't be read as text, or nil if it can.
func (f *File) NotText() error {
	switch f.Format {
	case Binary:
		return errNotText
	case ZooKeeperData:
		return ErrZooKeeperData
	}
	return f.Unreadable()
}

// Walk calls visit for each file in s, descending into directories, archives and compressed files.
// It stops with an error if visit returns one, a limit is exceeded or s itself can't be opened.
// Other problems are passed to visit as a File with Err set.
func Walk(s Source, visit func(*File) error) error {
	w := &walk{visit: visit, seenDirs: map[string]bool{}, progressCtx: s.progressCtx}
	switch {
	case s.stream != nil:
		return w.walkStream(s.Name, s.stream)
	case s.kept != nil:
		return w.walkSeekable(place{name: s.Name, origin: &s}, s.kept, s.kept.Size())
	}
	return w.walkPath(s.path, true)
}

type walk struct {
	visit                      func(*File) error
	seenDirs                   map[string]bool // directories, by their real paths
	files                      int64
	packedBytes, unpackedBytes int64 // bytes so far
	copies                     *TempFile
	progressCtx                context.Context // see Source.Counted
}

// A place is a walk's current position within nested directories and archives.
type place struct {
	name   string
	depth  int64 // of packings
	origin *Source
}

func (p place) member(name string) place {
	return place{name: p.name + path.Clean("/"+strings.ReplaceAll(name, `\`, "/")), depth: p.depth + 1}
}

func (w *walk) reportError(at place, err error) error {
	if limit.Passed(err) {
		return err
	}
	return w.visit(&File{Name: at.name, Err: withoutPath(err), origin: at.origin, walk: w})
}

func (w *walk) countFile() error {
	w.files++
	return limit.Files.Check(w.files)
}

// walkPath walks what has this name on disk. Only if the user has named it may it be a pipe or a device.
func (w *walk) walkPath(name string, named bool) error {
	at := place{name: name, origin: new(Path(name).Counted(w.progressCtx))}
	info, err := os.Stat(name)
	if err == nil && !named && !info.IsDir() && !info.Mode().IsRegular() {
		err = errors.New("it is not a regular file")
	}
	var f *os.File
	if err == nil {
		f, err = os.Open(name)
	}
	if err != nil && named {
		return withUser(withoutPath(err))
	} else if err != nil {
		return w.reportError(at, err)
	}
	defer f.Close()
	switch {
	case info.IsDir():
		return w.walkDirectory(f)
	case info.Mode().IsRegular() && info.Size() > 0: // those in /proc have no size
		return w.walkSeekable(at, f, info.Size())
	}
	return w.walkStream(name, f)
}

func (w *walk) walkDirectory(dir *os.File) error {
	if real, err := filepath.EvalSymlinks(dir.Name()); err == nil {
		if real, _ = filepath.Abs(real); w.seenDirs[real] {
			return nil
		}
		w.seenDirs[real] = true
	}
	names, err := dir.Readdirnames(0)
	if err != nil {
		return w.reportError(place{name: dir.Name()}, err)
	}
	slices.Sort(names)
	for _, name := range names {
		if err := w.countFile(); err != nil {
			return err
		}
		if err := w.walkPath(filepath.Join(dir.Name(), name), false); err != nil {
			return err
		}
	}
	return nil
}

func (w *walk) walkStream(name string, r io.Reader) error {
	c := &progressCounter{source: Source{Name: name, progressCtx: w.progressCtx}}
	defer c.end()
	return w.walkContent(place{name: name}, &packedReader{countedStream{r, c}, w}, nil)
}

func (w *walk) walkSeekable(at place, r io.ReaderAt, size int64) error {
	whole := at.origin.counted(io.NewSectionReader(r, 0, size), func() {})
	defer whole.Close()
	return w.walkContent(at, &packedReader{whole, w}, whole.SectionReader)
}

// walkContent walks a stream. whole has the same bytes, or is nil.
func (w *walk) walkContent(at place, r io.Reader, whole *io.SectionReader) error {
	if err := limit.Nesting.Check(at.depth); err != nil {
		return err
	}
	in := bufio.NewReaderSize(&stickyReader{in: r}, 32<<10)
	for number, part := 1, at; ; {
		more, err := w.walkPart(part, in, whole)
		if err != nil || !more {
			return err
		}
		if err := w.countFile(); err != nil {
			return err
		}
		number++
		part, whole = at.part(number), nil
	}
}

// walkPart walks what comes next in a stream. more is true if it was read to its end, and another follows.
func (w *walk) walkPart(at place, in *bufio.Reader, whole *io.SectionReader) (more bool, err error) {
	head, _ := in.Peek(headSize) // an error comes again
	format := formatOf(head)
	if decompress := decompressors[format]; decompress != nil {
		content, err := decompress(in)
		if err != nil {
			return false, w.reportError(at, damaged(format, err))
		}
		at.depth++
		err = w.walkContent(at, &unpackedReader{content, format, w}, nil)
		g, isGzip := content.(*gzipPart)
		return isGzip && g.atNextPart, err
	}
	switch format {
	case tarFormat:
		return w.walkTar(at, in)
	case zipFormat:
		return false, w.walkZip(at, in, whole)
	case finderFormat:
		return false, nil
	}
	text := &textPart{in: in}
	if format == Text && wideEncoding(head) == nil {
		in = bufio.NewReaderSize(text, headSize)
	}
	err = w.visit(&File{Name: at.name, Format: format, in: in, packed: at.depth > 0, origin: at.origin, walk: w})
	return text.atNextPart, err
}

// A packedReader counts the bytes read from a source before unpacking.
type packedReader struct {
	in   io.Reader
	walk *walk
}

func (r *packedReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.walk.packedBytes += int64(n)
	return n, withoutPath(err)
}

// An unpackedReader counts the bytes produced by unpacking and enforces limit.Unpacked.
type unpackedReader struct {
	in     io.Reader
	format Format
	walk   *walk
}

func (r *unpackedReader) Read(p []byte) (int, error) {
	if err := limit.CheckUnpacked(r.walk.packedBytes, r.walk.unpackedBytes); err != nil {
		return 0, err
	}
	n, err := r.in.Read(p)
	if r.walk.unpackedBytes += int64(n); err != nil && err != io.EOF {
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

package userfile

import (
	"bufio"
	"context"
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
	Name   string // within an archive, a name such as logs.tar.gz/broker-1/server.log
	Format Format
	Err    error // why this file, or the rest of this directory or archive, can't be read

	in     *bufio.Reader // nil if Err is set
	packed bool          // the file came out of an archive or was decompressed
	origin *Source       // opens the file again; nil if that isn't possible
	walk   *walk
}

func (f *File) Read(p []byte) (int, error) { return f.in.Read(p) }

// Begins reports whether the unread part of the file starts with text.
func (f *File) Begins(text string) bool {
	if f.Err != nil {
		return false
	}
	head, _ := f.in.Peek(len(text)) // the next read returns any error again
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
	return w.walkRoot(s.path)
}

// A walk holds the state of one call to Walk.
//
// Every file on disk and every stream ends up in walkContent, which splits it into the parts that
// were concatenated (see joined.go). walkPart detects each part's format. It passes compressed data
// and the members of archives back to walkContent, and the remaining files to visit.
type walk struct {
	visit       func(*File) error
	progressCtx context.Context // see Source.Counted
	seenDirs    map[string]bool // by real path, so that symbolic links can't cause a loop
	copies      *TempFile       // holds the files saved by File.Copy; nil until the first one

	// These totals are checked against the limits.
	files         int64
	packedBytes   int64
	unpackedBytes int64
}

// A place is a walk's current position within nested directories and archives.
type place struct {
	name   string
	depth  int64   // the number of enclosing archives and layers of compression
	origin *Source // see File.origin
}

// member returns the place of the named member of the archive at p.
func (p place) member(name string) place {
	relative := path.Clean("/" + strings.ReplaceAll(name, `\`, "/"))
	return place{name: p.name + relative, depth: p.depth + 1}
}

// walkRoot walks the path that the user named, which may also be a pipe or a device.
func (w *walk) walkRoot(name string) error {
	info, err := os.Stat(name)
	if err != nil {
		return withUser(withoutPath(err))
	}
	f, err := os.Open(name)
	if err != nil {
		return withUser(withoutPath(err))
	}
	defer f.Close()
	return w.walkOpenFile(f, info)
}

// walkEntry walks a path that was found in a directory. It doesn't open pipes or devices.
func (w *walk) walkEntry(name string) error {
	at := w.placeOnDisk(name)
	info, err := os.Stat(name)
	if err != nil {
		return w.reportError(at, err)
	}
	if !info.IsDir() && !info.Mode().IsRegular() {
		return w.reportError(at, errNotRegular)
	}

	f, err := os.Open(name)
	if err != nil {
		return w.reportError(at, err)
	}
	defer f.Close()
	return w.walkOpenFile(f, info)
}

func (w *walk) placeOnDisk(name string) place {
	origin := Path(name).Counted(w.progressCtx)
	return place{name: name, origin: &origin}
}

func (w *walk) walkOpenFile(f *os.File, info os.FileInfo) error {
	switch {
	case info.IsDir():
		return w.walkDirectory(f)
	case info.Mode().IsRegular() && info.Size() > 0: // files in /proc have contents but report no size
		return w.walkSeekable(w.placeOnDisk(f.Name()), f, info.Size())
	}
	return w.walkStream(f.Name(), f)
}

// walkDirectory walks the entries of dir in sorted order, unless it has walked dir before.
func (w *walk) walkDirectory(dir *os.File) error {
	if realPath, err := filepath.EvalSymlinks(dir.Name()); err == nil {
		realPath, _ = filepath.Abs(realPath)
		if w.seenDirs[realPath] {
			return nil
		}
		w.seenDirs[realPath] = true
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
		if err := w.walkEntry(filepath.Join(dir.Name(), name)); err != nil {
			return err
		}
	}
	return nil
}

// walkStream walks data that can be read only once.
func (w *walk) walkStream(name string, r io.Reader) error {
	counter := &progressCounter{source: Source{Name: name, progressCtx: w.progressCtx}}
	defer counter.end()
	return w.walkContent(place{name: name}, &packedReader{in: countedStream{r, counter}, walk: w}, nil)
}

// walkSeekable walks data that allows random access. at.origin must be set.
func (w *walk) walkSeekable(at place, r io.ReaderAt, size int64) error {
	content := at.origin.counted(io.NewSectionReader(r, 0, size), func() {})
	defer content.Close()
	return w.walkContent(at, &packedReader{in: content, walk: w}, content.SectionReader)
}

// walkContent walks each of the concatenated parts of r. Most streams have only one. If seekable
// is not nil, it provides random access to the same bytes, which saves copying a zip archive.
func (w *walk) walkContent(at place, r io.Reader, seekable *io.SectionReader) error {
	if err := limit.Nesting.Check(at.depth); err != nil {
		return err
	}

	in := bufio.NewReaderSize(&stickyReader{in: r}, 32<<10)
	more, err := w.walkPart(at, in, seekable)
	for number := 2; more && err == nil; number++ {
		if err := w.countFile(); err != nil {
			return err
		}
		more, err = w.walkPart(at.part(number), in, nil)
	}
	return err
}

// walkPart walks the next part of a stream. more is true if the part was read to its end and
// another one follows.
func (w *walk) walkPart(at place, in *bufio.Reader, seekable *io.SectionReader) (more bool, err error) {
	head := peekHead(in)
	format := formatOf(head)
	switch {
	case decompressors[format] != nil:
		return w.walkCompressed(at, in, format)
	case format == tarFormat:
		return w.walkTar(at, in)
	case format == zipFormat:
		return false, w.walkZip(at, in, seekable)
	case format == finderFormat:
		return false, nil
	}

	// Text in a byte-oriented encoding ends where packed data begins. Any other file takes up the
	// rest of the stream.
	file := &File{Name: at.name, Format: format, in: in, packed: at.depth > 0, origin: at.origin, walk: w}
	if format != Text || wideEncoding(head) != nil {
		return false, w.visit(file)
	}
	text := &textPart{in: in}
	file.in = bufio.NewReaderSize(text, headSize)
	err = w.visit(file)
	return text.atNextPart, err
}

// walkCompressed is walkPart for a compressed part.
func (w *walk) walkCompressed(at place, in *bufio.Reader, format Format) (more bool, err error) {
	content, err := decompressors[format](in)
	if err != nil {
		return false, w.reportError(at, damaged(format, err))
	}

	at.depth++
	err = w.walkContent(at, &unpackedReader{in: content, format: format, walk: w}, nil)

	// Of the decompressors, only gzip's stops at the beginning of another part.
	gzip, isGzip := content.(*gzipPart)
	return isGzip && gzip.atNextPart, err
}

// reportError passes err to visit as an unreadable File. If err means that a limit was exceeded, it
// returns err instead, which ends the walk.
func (w *walk) reportError(at place, err error) error {
	if limit.Exceeded(err) {
		return err
	}
	return w.visit(&File{Name: at.name, Err: withoutPath(err), origin: at.origin, walk: w})
}

// countFile counts one more file and enforces limit.Files.
func (w *walk) countFile() error {
	w.files++
	return limit.Files.Check(w.files)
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

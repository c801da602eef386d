package userfile

import (
	"archive/tar"
	"archive/zip"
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

	"kstate/internal/limit"
)

// File is one that Walk has found. It reads as its unpacked bytes, until the visit returns.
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

// Begins reports whether the rest of a file begins with a text.
func (f *File) Begins(text string) bool {
	if f.Err != nil {
		return false
	}
	head, _ := f.in.Peek(len(text)) // an error comes again
	return string(head) == text
}

// NotText says why a file can't be read as text, or is nil.
func (f *File) NotText() error {
	switch {
	case f.Err != nil:
		return f.Err
	case f.Format == Text:
		return nil
	case f.Format == Binary:
		return errNotText
	case f.Format == ZooKeeperData:
		return ErrZooKeeperData
	}
	return fmt.Errorf("it is packed with %s, which kstate does not read: unpack it first", f.Format)
}

// Walk visits each file in a source, through all directories and packings. It ends with the first
// error of visit, at a limit, or if the source itself can't be opened. Other trouble is a File with Err.
func Walk(s Source, visit func(*File) error) error {
	w := &walk{visit: visit, seen: map[string]bool{}, board: s.board}
	switch {
	case s.stream != nil:
		return w.stream(s.Name, s.stream)
	case s.kept != nil:
		return w.seekable(place{name: s.Name, origin: &s}, s.kept, s.kept.Size())
	}
	return w.path(s.path, true)
}

type walk struct {
	visit            func(*File) error
	seen             map[string]bool // directories, by their real paths
	files            int64
	packed, unpacked int64 // bytes so far
	store            *TempFile
	board            context.Context // see Source.Counted
}

// place is where a walk is.
type place struct {
	name   string
	depth  int64 // of packings
	origin *Source
}

func (p place) member(name string) place {
	return place{name: p.name + path.Clean("/"+strings.ReplaceAll(name, `\`, "/")), depth: p.depth + 1}
}

func (w *walk) fail(at place, err error) error {
	if limit.Passed(err) {
		return err
	}
	return w.visit(&File{Name: at.name, Err: withoutName(err), origin: at.origin, walk: w})
}

func (w *walk) count() error {
	w.files++
	return limit.Files.Check(w.files)
}

// path walks what has this name on disk. Only if the user has named it may it be a pipe or a device.
func (w *walk) path(name string, named bool) error {
	at := place{name: name, origin: new(Path(name).Counted(w.board))}
	info, err := os.Stat(name)
	if err == nil && !named && !info.IsDir() && !info.Mode().IsRegular() {
		err = errors.New("it is not a regular file")
	}
	var f *os.File
	if err == nil {
		f, err = os.Open(name)
	}
	if err != nil && named {
		return withUser(withoutName(err))
	} else if err != nil {
		return w.fail(at, err)
	}
	defer f.Close()
	switch {
	case info.IsDir():
		return w.directory(f)
	case info.Mode().IsRegular() && info.Size() > 0: // those in /proc have no size
		return w.seekable(at, f, info.Size())
	}
	return w.stream(name, f)
}

func (w *walk) directory(dir *os.File) error {
	if real, err := filepath.EvalSymlinks(dir.Name()); err == nil {
		if real, _ = filepath.Abs(real); w.seen[real] {
			return nil
		}
		w.seen[real] = true
	}
	names, err := dir.Readdirnames(0)
	if err != nil {
		return w.fail(place{name: dir.Name()}, err)
	}
	slices.Sort(names)
	for _, name := range names {
		if err := w.count(); err != nil {
			return err
		}
		if err := w.path(filepath.Join(dir.Name(), name), false); err != nil {
			return err
		}
	}
	return nil
}

func (w *walk) stream(name string, r io.Reader) error {
	c := &counter{of: Source{Name: name, board: w.board}}
	defer c.end()
	return w.content(place{name: name}, &packedReader{countedStream{r, c}, w}, nil)
}

func (w *walk) seekable(at place, r io.ReaderAt, size int64) error {
	whole := at.origin.counted(io.NewSectionReader(r, 0, size), func() {})
	defer whole.Close()
	return w.content(at, &packedReader{whole, w}, whole.SectionReader)
}

// content walks a stream. whole has the same bytes, or is nil.
func (w *walk) content(at place, r io.Reader, whole *io.SectionReader) error {
	if err := limit.Nesting.Check(at.depth); err != nil {
		return err
	}
	in := bufio.NewReaderSize(&stickyReader{in: r}, 32<<10)
	head, _ := in.Peek(headSize) // an error comes again
	format := formatOf(head)
	if decompress := decompressors[format]; decompress != nil {
		content, err := decompress(in)
		if err != nil {
			return w.fail(at, damaged(format, err))
		}
		at.depth++
		return w.content(at, &unpackedReader{content, format, w}, nil)
	}
	switch format {
	case tarFormat:
		return w.tar(at, in)
	case zipFormat:
		return w.zip(at, in, whole)
	case finderFormat:
		return nil
	}
	return w.visit(&File{Name: at.name, Format: format, in: in, packed: at.depth > 0, origin: at.origin, walk: w})
}

func (w *walk) tar(at place, in io.Reader) error {
	at.origin = nil
	for archive := tar.NewReader(in); ; {
		h, err := archive.Next()
		if err == io.EOF {
			if _, err = io.Copy(io.Discard, in); err == nil { // the checksum of a packing comes last
				return nil
			}
		}
		if err != nil {
			return w.fail(at, damaged(tarFormat, err))
		}
		if err := w.count(); err != nil {
			return err
		}
		if h.Typeflag != tar.TypeReg && h.Typeflag != tar.TypeGNUSparse { // a link has no content of its own
			continue
		}
		if err := w.content(at.member(h.Name), &unpackedReader{archive, tarFormat, w}, nil); err != nil {
			return err
		}
	}
}

// zip needs the list at the end of the archive, so a stream goes to disk first.
func (w *walk) zip(at place, in io.Reader, whole *io.SectionReader) error {
	at.origin = nil
	if whole == nil {
		temp, err := NewTempFile()
		if err != nil {
			return err
		}
		defer temp.Close()
		if whole, err = temp.Append(in); err != nil {
			return w.fail(at, err)
		}
	} else {
		w.packed += whole.Size()
	}
	archive, err := zip.NewReader(whole, whole.Size())
	if err != nil {
		return w.fail(at, damaged(zipFormat, io.ErrUnexpectedEOF))
	}
	for _, f := range archive.File {
		if err := w.count(); err != nil {
			return err
		}
		if !f.Mode().IsRegular() {
			continue
		}
		if err := w.zipMember(at.member(f.Name), f); err != nil {
			return err
		}
	}
	return nil
}

func (w *walk) zipMember(at place, f *zip.File) error {
	const encrypted = 1
	if f.Flags&encrypted != 0 {
		return w.fail(at, errors.New("it is protected by a password: unpack it first"))
	}
	if err := limit.CheckUnpacked(int64(f.CompressedSize64), int64(f.UncompressedSize64)); err != nil {
		return err
	}
	in, err := f.Open()
	if errors.Is(err, zip.ErrAlgorithm) {
		return w.fail(at, errors.New("it is packed with a method that kstate does not read: unpack it first"))
	} else if err != nil {
		return w.fail(at, damaged(zipFormat, err))
	}
	defer in.Close()
	return w.content(at, &unpackedReader{in, zipFormat, w}, nil)
}

// packedReader counts the bytes that come from outside.
type packedReader struct {
	in   io.Reader
	walk *walk
}

func (r *packedReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.walk.packed += int64(n)
	return n, withoutName(err)
}

// unpackedReader counts the bytes that come out of a packing.
type unpackedReader struct {
	in     io.Reader
	format Format
	walk   *walk
}

func (r *unpackedReader) Read(p []byte) (int, error) {
	if err := limit.CheckUnpacked(r.walk.packed, r.walk.unpacked); err != nil {
		return 0, err
	}
	n, err := r.in.Read(p)
	if r.walk.unpacked += int64(n); err != nil && err != io.EOF {
		err = damaged(r.format, err)
	}
	return n, err
}

// stickyReader repeats its error. A bufio.Reader returns one only once, and a terminal goes on
// after its end.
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

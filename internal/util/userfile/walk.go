package userfile

import (
	"context"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"kstate/internal/util/limit"
)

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
// This file traverses directories. Every file on disk and every stream ends up in walkContent, in
// unpack.go, which unpacks it as far as possible and calls visit for the files that it contains.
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
	return w.walkContent(place{name: name}, &inputCounter{in: countedStream{r, counter}, walk: w}, nil)
}

// walkSeekable walks data that allows random access. at.origin must be set.
func (w *walk) walkSeekable(at place, r io.ReaderAt, size int64) error {
	content := at.origin.counted(io.NewSectionReader(r, 0, size), func() {})
	defer content.Close()
	return w.walkContent(at, &inputCounter{in: content, walk: w}, content.SectionReader)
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

package userfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"
)

// A TempFile is a temporary file that is private to this process. It is unlinked as soon as it is
// opened, so nothing is left behind even after a crash. On Windows, it remains on disk until Close
// or [RemoveTempFiles] is called.
type TempFile struct {
	file *os.File
	size int64
}

// named has the folders of the files that could not be removed while they are open.
var named sync.Map // *TempFile to string

// NewTempFile creates a TempFile in the system's temporary directory ($TMPDIR).
func NewTempFile() (*TempFile, error) {
	dir, err := os.MkdirTemp("", "kstate-*")
	if err != nil {
		return nil, tempError(err)
	}
	file, err := os.OpenFile(filepath.Join(dir, "data"), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	t := &TempFile{file: file}
	if os.RemoveAll(dir) != nil && err == nil {
		named.Store(t, dir)
	}
	if err != nil {
		return nil, tempError(err)
	}
	return t, nil
}

func tempError(err error) error {
	variable := "TMPDIR"
	if runtime.GOOS == "windows" {
		variable = "TMP"
	}
	return fmt.Errorf("cannot write a temporary file in %s (%v); set %s to another directory", os.TempDir(), withoutPath(err), variable)
}

// Close closes the file and frees its disk space.
func (t *TempFile) Close() {
	t.file.Close()
	if dir, ok := named.LoadAndDelete(t); ok {
		os.RemoveAll(dir.(string))
	}
}

// RemoveTempFiles closes and removes any temporary files that couldn't be unlinked while open. Call
// it before the program exits.
func RemoveTempFiles() {
	for t := range named.Range {
		t.(*TempFile).Close()
	}
}

// Write appends p to the file. If p is all zeros, it is stored as a hole to save space, because a
// ZooKeeper transaction log ends with up to 64 MB of zeros.
func (t *TempFile) Write(p []byte) (int, error) {
	skipped := 0
	if len(p) > 0 && bytes.Count(p, []byte{0}) == len(p) {
		skipped = len(p)
	}
	if _, err := t.file.WriteAt(p[skipped:], t.size); err != nil {
		return 0, tempError(err)
	}
	t.size += int64(len(p))
	return len(p), nil
}

// Size returns the number of bytes written so far.
func (t *TempFile) Size() int64 { return t.size }

// Since returns a reader for the file's contents from offset size to the current end. Typically,
// size is an earlier result of Size.
func (t *TempFile) Since(size int64) (*io.SectionReader, error) {
	if err := t.file.Truncate(t.size); err != nil { // it may end with zeros
		return io.NewSectionReader(t.file, size, 0), tempError(err)
	}
	return io.NewSectionReader(t.file, size, t.size-size), nil
}

// Append copies r to the end of the file and returns a reader for the appended data. On error, the
// reader covers the data that was copied before the failure.
func (t *TempFile) Append(r io.Reader) (*io.SectionReader, error) {
	from := t.size
	_, readErr := io.Copy(t, r)
	added, err := t.Since(from)
	return added, cmp.Or(readErr, err)
}

// Keep returns a Source for rereading f any number of times, even after the [Walk] callback has
// returned. A file from a pipe or an archive is copied to a [TempFile]. On error, the Source holds
// the data that could be read.
func (f *File) Keep() (Source, error) {
	if f.origin != nil {
		return *f.origin, nil
	}
	return f.Copy()
}

// Copy is like [File.Keep] but always makes a copy, so [Source.Raw] on the result returns the
// unpacked bytes.
func (f *File) Copy() (s Source, err error) {
	s = Source{Name: f.Name, kept: io.NewSectionReader(bytes.NewReader(nil), 0, 0), progressCtx: f.walk.progressCtx}
	if f.Err != nil || f.Format == Link {
		return s, f.Unreadable()
	}
	if f.walk.copies == nil {
		if f.walk.copies, err = NewTempFile(); err != nil {
			return s, err
		}
	}
	s.kept, err = f.walk.copies.Append(f)
	return s, err
}

// Content provides random access to a file's data.
type Content struct {
	*io.SectionReader
	close func()
}

// Close releases the resources held by c.
func (c *Content) Close() { c.close() }

// Raw opens s for random access without unpacking it. The source must be a regular file or the
// result of [File.Keep] or [File.Copy].
func (s Source) Raw() (*Content, error) {
	if s.kept != nil {
		return s.counted(s.kept, func() {}), nil
	}
	if info, err := os.Stat(s.path); err == nil && !info.Mode().IsRegular() || s.stream != nil {
		return nil, errors.New("it is not a regular file")
	}
	f, err := os.Open(s.path)
	if err != nil {
		return nil, withoutPath(err)
	}
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		f.Close()
		return nil, withoutPath(err)
	}
	return s.counted(io.NewSectionReader(f, 0, size), func() { f.Close() }), nil
}

// Unpack opens the single file in s for random access, decompressing or extracting it if necessary. If the
// compressed data is corrupt, it returns an error along with the content that precedes the damage.
func (s Source) Unpack() (c *Content, err error) {
	err = Walk(s, func(f *File) (err error) {
		switch {
		case f.Unreadable() != nil:
			return f.Unreadable()
		case c != nil:
			return errors.New("it is an archive of several files")
		case !f.packed && f.origin != nil:
			c, err = s.Raw()
			return err
		}
		temp, err := NewTempFile()
		if err != nil {
			return err
		}
		unpacked, err := temp.Append(f)
		c = s.counted(unpacked, temp.Close)
		return err
	})
	if c == nil && err == nil {
		err = errors.New("it is an archive without files")
	}
	return c, err
}

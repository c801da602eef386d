package userfile

import (
	"bytes"
	"errors"
	"io"
	"os"
)

// Walk reads each file once, from start to end. The functions in this file are for callers that
// need to read a file again or out of order. They copy it to a TempFile where necessary.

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
	empty := io.NewSectionReader(bytes.NewReader(nil), 0, 0)
	s = Source{Name: f.Name, kept: empty, progressCtx: f.walk.progressCtx}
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
	if s.stream != nil {
		return nil, errNotRegular
	}
	if info, err := os.Stat(s.path); err == nil && !info.Mode().IsRegular() {
		return nil, errNotRegular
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
func (s Source) Unpack() (*Content, error) {
	var content *Content
	err := Walk(s, func(f *File) (err error) {
		if err := f.Unreadable(); err != nil {
			return err
		}
		if content != nil {
			return errors.New("it is an archive of several files")
		}
		content, err = s.contentOf(f)
		return err
	})
	if content == nil && err == nil {
		return nil, errEmptyArchive
	}
	return content, err
}

// contentOf opens f, a file in s, for random access. It copies f unless s can be read in place.
func (s Source) contentOf(f *File) (*Content, error) {
	if !f.packed && f.origin != nil {
		return s.Raw()
	}

	temp, err := NewTempFile()
	if err != nil {
		return nil, err
	}
	unpacked, err := temp.Append(f)
	return s.counted(unpacked, temp.Close), err
}

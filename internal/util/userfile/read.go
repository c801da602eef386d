package userfile

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/transform"

	"kstate/internal/util/limit"
)

// This file reads a Source that must hold exactly one file, which may be compressed or inside an archive.

// Parse calls parse on the contents of s, converted to UTF-8 with LF line endings. The source must
// hold exactly one text file of at most maxSize. A read error takes precedence over any error from
// parse.
func Parse[T any](s Source, maxSize limit.Limit, parse func(io.Reader) (T, error)) (T, error) {
	return readSingle(s, func(f *File) (result T, err error) {
		if err := f.NotText(); err != nil {
			return result, err
		}

		in := &boundedReader{in: newTextReader(f.in, transform.Nop, refuseZeros), maxBytes: maxSize}
		result, err = parse(in)
		if in.err != nil {
			return result, in.err
		}
		return result, err
	})
}

// Read returns the entire text of s, decoded as in [Parse].
func Read(s Source, maxSize limit.Limit) (string, error) {
	return Parse(s, maxSize, func(r io.Reader) (string, error) {
		var text strings.Builder
		_, err := io.Copy(&text, r)
		return text.String(), err
	})
}

// ReadAsSaved returns the unpacked bytes of a small text file, for a caller that decodes them itself.
func ReadAsSaved(s Source) ([]byte, error) {
	return readSingle(s, func(f *File) ([]byte, error) {
		if err := f.NotText(); err != nil {
			return nil, err
		}
		return io.ReadAll(&boundedReader{in: f, maxBytes: limit.SmallFile})
	})
}

// ReadFile returns the text of the named file, which must not exceed limit.SmallFile.
func ReadFile(name string) (string, error) { return Read(Path(name), limit.SmallFile) }

// ReadBytes returns the unpacked contents of the named file without decoding them as text. The size
// must not exceed limit.SmallFile.
func ReadBytes(name string) ([]byte, error) {
	return readSingle(Path(name), func(f *File) ([]byte, error) {
		return io.ReadAll(&boundedReader{in: f, maxBytes: limit.SmallFile})
	})
}

// readSingle calls read on the file in s and returns the result. It fails unless s holds exactly
// one file, not counting links and ignored members of an archive.
func readSingle[T any](s Source, read func(*File) (T, error)) (result T, err error) {
	if s.IsDir() {
		return result, ErrDirectory
	}

	v := &singleFileVisitor[T]{source: s, read: read}
	err = Walk(s, v.visit)
	switch {
	case err != nil && err != errStopWalk:
		return v.result, err
	case len(v.names) == 0 && v.sawLink:
		return v.result, errLink
	case len(v.names) == 0:
		return v.result, errEmptyArchive
	case len(v.names) > 1:
		return v.result, severalFilesError(v.names)
	}
	return v.result, v.readErr
}

func severalFilesError(names []string) error {
	return fmt.Errorf("it is an archive of several files (%s): extract the one that you need", strings.Join(names, ", "))
}

// maxNamesShown is how many of an archive's files an error message lists.
const maxNamesShown = 3

// errStopWalk ends readSingle's walk once it has found more files than it can list.
var errStopWalk = errors.New("enough")

// A singleFileVisitor reads the first file of a walk, and collects the names of any further files
// for an error message.
type singleFileVisitor[T any] struct {
	source Source
	read   func(*File) (T, error)

	names   []string // of the files so far, relative to source
	sawLink bool
	result  T
	readErr error
}

func (v *singleFileVisitor[T]) visit(f *File) error {
	isMember := f.Name != v.source.Name
	switch {
	case f.Format == Link:
		v.sawLink = true
		return nil
	case isMember && slices.Contains(v.source.ignored, filepath.Base(f.Name)):
		return nil
	case f.Err != nil:
		return f.Err
	case f.Format == ZooKeeperData:
		return ErrZooKeeperData
	case len(v.names) == maxNamesShown:
		v.names = append(v.names, "...")
		return errStopWalk
	}

	v.names = append(v.names, strings.TrimPrefix(f.Name, v.source.Name+"/"))
	if len(v.names) > 1 {
		return nil
	}

	// Keep walking after an ordinary error, because finding a second file takes precedence over it.
	v.result, v.readErr = v.read(f)
	if limit.Exceeded(v.readErr) {
		return v.readErr
	}
	return nil
}

// A boundedReader fails once a size limit is exceeded.
type boundedReader struct {
	in       io.Reader
	maxBytes limit.Limit
	total    int64 // the bytes read so far
	err      error // the first error other than io.EOF
}

func (b *boundedReader) Read(p []byte) (n int, err error) {
	if b.err != nil {
		return 0, b.err
	}

	n, err = b.in.Read(p)
	b.total += int64(n)
	if limitErr := b.maxBytes.Check(b.total); limitErr != nil {
		b.err = limitErr
		return 0, limitErr
	}
	if err != io.EOF {
		b.err = err
	}
	return n, err
}

package userfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/limit"
)

// A Source is a file, directory or stream to read from.
type Source struct {
	Name string // for messages

	path        string
	stream      io.Reader
	kept        *io.SectionReader // see File.Keep
	progressCtx context.Context   // see Counted; may be nil

	ignored []string // see Ignoring
}

// Path returns a Source for the named file or directory.
func Path(name string) Source { return Source{Name: name, path: name} }

// Stream returns a Source that reads from r, such as standard input. It can be read only once.
func Stream(name string, r io.Reader) Source { return Source{Name: name, stream: r} }

// Beside returns a Source for another file on disk, given by path. The new Source reports its
// progress in the same way as s. If s itself is not on disk, ok is false.
func (s Source) Beside(path string) (other Source, ok bool) {
	return Path(path).Counted(s.progressCtx), s.path != ""
}

// Ignoring returns a copy of s for which [Parse] skips archive members with the given base names.
func (s Source) Ignoring(names ...string) Source {
	s.ignored = names
	return s
}

// IsDir reports whether s is a directory.
func (s Source) IsDir() bool {
	info, err := os.Stat(s.path)
	return err == nil && info.IsDir()
}

var (
	// ErrDirectory refuses a directory where one file is needed.
	ErrDirectory = errors.New("it is a directory")
	// ErrUnpackFirst ends the error about a file that is whole, but that kstate can't unpack.
	ErrUnpackFirst = errors.New("decompress it first")
	// ErrZooKeeperData refuses a snapshot or a transaction log where a text is needed.
	ErrZooKeeperData = errors.New("it is ZooKeeper's own data, which --zookeeper-data reads")
)

// Parse calls parse on the contents of s, converted to UTF-8 with LF line endings. The source must
// hold exactly one text file, and most limits its size. A read error takes precedence over any
// error from parse.
func Parse[T any](s Source, most limit.Limit, parse func(io.Reader) (T, error)) (T, error) {
	return readSingle(s, func(f *File) (out T, err error) {
		if err := f.NotText(); err != nil {
			return out, err
		}
		in := &boundedReader{in: newTextReader(f.in, zerosRefused), maxBytes: most}
		if out, err = parse(in); in.err != nil {
			err = in.err
		}
		return out, err
	})
}

// namesShown is how many files of an archive an error names.
const namesShown = 3

// readSingle reads the file in a source that must have exactly one.
func readSingle[T any](s Source, read func(*File) (T, error)) (out T, err error) {
	if s.IsDir() {
		return out, ErrDirectory
	}
	var names []string
	var readErr error
	enough := errors.New("enough")
	none := errors.New("it is an archive without files")
	err = Walk(s, func(f *File) error {
		if f.Format == Link {
			none = errLink
			return nil
		}
		if f.Name != s.Name && slices.Contains(s.ignored, filepath.Base(f.Name)) {
			return nil
		}
		switch names = append(names, strings.TrimPrefix(f.Name, s.Name+"/")); {
		case f.Err != nil:
			return f.Err
		case f.Format == ZooKeeperData:
			return ErrZooKeeperData
		case len(names) > namesShown:
			names[namesShown] = "..."
			return enough
		case len(names) == 1:
			if out, readErr = read(f); limit.Passed(readErr) {
				return readErr
			}
		}
		return nil
	})
	switch {
	case err != nil && err != enough:
		return out, err
	case len(names) == 0:
		return out, none
	case len(names) > 1:
		return out, fmt.Errorf("it is an archive of several files (%s): extract the one that you need", strings.Join(names, ", "))
	}
	return out, readErr
}

// Read returns the entire text of s, decoded as in [Parse].
func Read(s Source, most limit.Limit) (string, error) {
	return Parse(s, most, func(r io.Reader) (string, error) {
		var text strings.Builder
		_, err := io.Copy(&text, r)
		return text.String(), err
	})
}

// ReadAsSaved returns the text of a small file along with the bytes that it was decoded from.
func ReadAsSaved(s Source) (text string, saved []byte, err error) {
	saved, err = readSingle(s, func(f *File) ([]byte, error) {
		if err := f.NotText(); err != nil {
			return nil, err
		}
		return io.ReadAll(&boundedReader{in: f, maxBytes: limit.SmallFile})
	})
	if err == nil {
		text, err = Decode(saved)
	}
	return text, saved, err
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

// boundedReader is a reader that fails once a size limit is exceeded. It records the first error other than io.EOF.
type boundedReader struct {
	in       io.Reader
	maxBytes limit.Limit
	n        int64
	err      error
}

func (b *boundedReader) Read(p []byte) (n int, err error) {
	if b.err != nil {
		return 0, b.err
	}
	n, err = b.in.Read(p)
	if b.n += int64(n); b.n > b.maxBytes.Max {
		n, err = 0, b.maxBytes.Check(b.n)
	}
	if err != io.EOF {
		b.err = err
	}
	return n, err
}

// withoutPath leaves the name of the file to the caller.
func withoutPath(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e.Err
	}
	return err
}

// withUser says who lacks a permission, and what to do.
func withUser(err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	name := strconv.Itoa(os.Geteuid())
	if u, unknown := user.Current(); unknown == nil {
		name = u.Username
	}
	return fmt.Errorf("%w for the user %s. Run kstate as a user who may read it, such as with sudo -u", err, name)
}

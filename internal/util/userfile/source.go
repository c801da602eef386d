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

	// One of these fields says where the data is.
	path   string
	stream io.Reader
	kept   *io.SectionReader // a copy made by File.Keep or File.Copy

	progressCtx context.Context // set by Counted; may be nil
	ignored     []string        // set by Ignoring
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
	// ErrDirectory is returned for a directory where a single file is needed.
	ErrDirectory = errors.New("it is a directory")
	// ErrUnpackFirst is wrapped by the error for a file that is intact but that kstate can't unpack.
	ErrUnpackFirst = errors.New("decompress it first")
	// ErrZooKeeperData is returned for a snapshot or a transaction log where text is needed.
	ErrZooKeeperData = errors.New("it is ZooKeeper's own data, which --zookeeper-data reads")

	errEmptyArchive = errors.New("it is an archive without files")
	errNotRegular   = errors.New("it is not a regular file")
)

// Parse calls parse on the contents of s, converted to UTF-8 with LF line endings. The source must
// hold exactly one text file of at most maxSize. A read error takes precedence over any error from
// parse.
func Parse[T any](s Source, maxSize limit.Limit, parse func(io.Reader) (T, error)) (T, error) {
	return readSingle(s, func(f *File) (result T, err error) {
		if err := f.NotText(); err != nil {
			return result, err
		}

		in := &boundedReader{in: newTextReader(f.in, zerosRefused), maxBytes: maxSize}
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
		return v.result, fmt.Errorf("it is an archive of several files (%s): extract the one that you need", strings.Join(v.names, ", "))
	}
	return v.result, v.readErr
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

// withoutPath removes the operation and the path from err, because callers add the file's name.
func withoutPath(err error) error {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		return pathErr.Err
	}
	return err
}

// withUser adds the current user's name and some advice to a permission error. It returns other
// errors unchanged.
func withUser(err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	name := strconv.Itoa(os.Geteuid())
	if u, lookupErr := user.Current(); lookupErr == nil {
		name = u.Username
	}
	return fmt.Errorf("%w for the user %s. Run kstate as a user who may read it, such as with sudo -u", err, name)
}

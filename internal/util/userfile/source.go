package userfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"strconv"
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

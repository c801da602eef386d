package journal

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"kstate/internal/util/userfile"
)

// Open opens the recording whose newest file is at path. Unless newestOnly is set, the Reader also
// reads the recording's older, rotated files.
func Open(path string, newestOnly bool) (*Reader, error) {
	return OpenFiles(path, func(name string) (userfile.Source, bool) {
		return userfile.Path(name), name == path || !newestOnly
	})
}

// Files is a function that looks up one of a recording's files by name.
type Files func(name string) (s userfile.Source, ok bool)

// OpenFiles is like Open, but uses the given function to look up the recording's files. This allows
// them to come from an archive.
func OpenFiles(path string, files Files) (*Reader, error) {
	newest, header, err := openWithHeader(path, files)
	if err != nil {
		return nil, err
	}

	r := &Reader{Header: header, paths: []string{path}, files: []*userfile.Content{newest}}
	r.prependOlderFiles(path, files)
	r.blocks = newBlockReader(r.files[0])
	return r, nil
}

// prependOlderFiles opens PATH.1, PATH.2 and so on, as long as each is the preceding part of the same
// recording. A file that is missing or unreadable is not an error. In that case, Complete reports false.
func (r *Reader) prependOlderFiles(path string, files Files) {
	for i := 1; i < keptFiles && r.Header.Part > 1; i++ {
		olderPath := fmt.Sprintf("%s.%d", path, i)
		older, header, err := openWithHeader(olderPath, files)
		if err != nil {
			return
		}

		sameRecording := header.Recording == r.Header.Recording
		switch {
		case sameRecording && header.Part == r.Header.Part-1:
			r.Header = header
			r.paths = slices.Insert(r.paths, 0, olderPath)
			r.files = slices.Insert(r.files, 0, older)
		case sameRecording && header.Part == r.Header.Part:
			// A running kstate has just rotated the files, so this one is already open.
			older.Close()
		default:
			older.Close()
			return
		}
	}
}

var errNotJournal = errors.New("not a kstate journal, or its beginning is lost")

// openWithHeader opens one file of a recording and returns it along with its validated header.
func openWithHeader(path string, files Files) (*userfile.Content, Header, error) {
	source, ok := files(path)
	if !ok {
		return nil, Header{}, os.ErrNotExist
	}
	f, err := source.Raw()
	if err != nil {
		return nil, Header{}, fmt.Errorf("%s: %w", path, err)
	}

	// Read through a section, so that f stays at its start.
	header, err := readHeader(io.NewSectionReader(f, 0, f.Size()))
	if err != nil {
		f.Close()
		return nil, header, fmt.Errorf("%s is %w", path, errNotJournal)
	}
	if err := header.check(path); err != nil {
		f.Close()
		return nil, header, err
	}
	return f, header, nil
}

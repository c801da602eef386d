package journal

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/gzip"

	"kstate/internal/util/filelock"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// keptFiles is how many files a recording can have: the current FILE, and the older ones
// from FILE.1 to FILE.3. When FILE reaches a quarter of the total limit, all files are
// renamed to the next number, and the oldest is deleted.
const keptFiles = 4

// A fileSink is a Sink that writes to a file on disk and rotates it, keeping a few older files.
type fileSink struct {
	path  string
	max   int64 // of all files together
	f     *os.File
	size  int64 // the part of the file that is complete
	torn  bool  // an incomplete block follows, which must be removed first
	part  int
	froms []uint64 // first record of each file that is kept, oldest first
}

// openFile creates a new recording at path, renaming any existing recording out of the way.
func openFile(path string, max int64, h Header) (*fileSink, error) {
	target, err := userfile.Target(path) // or the rotation would move a link away
	if err != nil {
		return nil, unwritable(path, err)
	}
	s := &fileSink{path: target, max: max}
	if err := s.Rotate(h); err != nil {
		return nil, unwritable(path, err)
	}
	return s, nil
}

// Check returns an error if Create would reject path. It leaves any existing file unchanged.
func Check(path string) error {
	if err := cmp.Or(ifReplaceable(path, filelock.Close), userfile.CheckCreatable(path)); err != nil {
		return unwritable(path, err)
	}
	return nil
}

func unwritable(path string, err error) error {
	return fmt.Errorf("the journal %s cannot be written: %w", path, err)
}

// ifReplaceable opens and locks the recording at path, if there is one, and passes the file to the
// callback. The callback must close the file. ifReplaceable returns an error if another process is
// writing to the file or if the file contains something other than a journal.
func ifReplaceable(path string, replace func(*os.File) error) error {
	st, err := os.Stat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return err
	case st.IsDir() || userfile.IsSpecial(path):
		return errors.New("it is not a regular file")
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	if err := lock(f); err != nil {
		f.Close()
		return err
	}
	h, err := readHeader(f)
	isJournal := err == nil && h.Format != 0
	if st.Size() > 0 && !isJournal {
		filelock.Close(f)
		return errors.New("the file there is not a kstate journal; move it away, or choose another with --journal")
	}
	return replace(f)
}

// lock prevents other kstate processes from writing to f until it is closed.
func lock(f *os.File) error {
	err := filelock.Try(f)
	if errors.Is(err, filelock.ErrLocked) {
		return errors.New("another kstate is writing to this file; choose another one with --journal")
	}
	return err
}

// shift renames the locked current file to FILE.1. It closes the file even on error.
func (s *fileSink) shift(current *os.File) error {
	if err := s.vacate(1); err != nil {
		filelock.Close(current)
		return err
	}
	if err := filelock.Rename(current, s.olderPath(1)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func (s *fileSink) olderPath(number int) string { return fmt.Sprintf("%s.%d", s.path, number) }

// vacate makes the name FILE.number available. It renames older files to make room and deletes the
// oldest if necessary. It touches only files that are in the way, so retrying a failed rotation
// deletes nothing more. On Windows, it fails as long as any program has one of those files open.
func (s *fileSink) vacate(number int) error {
	if _, err := os.Lstat(s.olderPath(number)); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if number == keptFiles-1 {
		return os.Remove(s.olderPath(number))
	}
	if err := s.vacate(number + 1); err != nil {
		return err
	}
	return os.Rename(s.olderPath(number), s.olderPath(number+1))
}

// begin creates the file and writes its header.
func (s *fileSink) begin(h Header) error {
	f, err := os.OpenFile(s.path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	s.part++
	s.froms = append(s.froms, h.From)
	h.Part, h.Oldest = s.part, s.froms[max(0, len(s.froms)-keptFiles)]
	s.f, s.size, s.torn = f, 0, false
	err = lock(f)
	if err == nil {
		err = s.Append(headerBlock(h))
	}
	if err == nil {
		err = s.Sync()
	}
	if err == nil {
		err = userfile.SyncDir(filepath.Dir(s.path))
	}
	if err != nil { // the next attempt creates it again
		f.Close()
		os.Remove(s.path)
		s.f, s.size = nil, 0
		s.part--
		s.froms = s.froms[:len(s.froms)-1]
	}
	return err
}

func headerBlock(h Header) []byte {
	text, _ := json.Marshal(h) // can't fail: the engine's settings are already JSON
	return newCompressor().block(append(text, '\n'))
}

// Append writes block to the file. On error, any partly written data is removed before the next
// block is written.
func (s *fileSink) Append(block []byte) error {
	if s.f == nil {
		return errors.New("no file is open")
	}
	if s.torn {
		if err := s.f.Truncate(s.size); err != nil {
			return err
		}
		s.torn = false
	}
	n, err := s.f.WriteAt(block, s.size)
	if err != nil {
		s.torn = n > 0
		if s.torn && s.f.Truncate(s.size) == nil {
			s.torn = false
		}
		return err
	}
	s.size += int64(n)
	return nil
}

// Sync commits the current file to stable storage.
func (s *fileSink) Sync() error { return s.f.Sync() }

// Size returns the length of the current file in bytes.
func (s *fileSink) Size() int64 { return s.size }

// Rotate starts a new file if the current one has reached its size limit or if no file is open.
func (s *fileSink) Rotate(h Header) error {
	if s.f != nil {
		if s.size < s.max/keptFiles {
			return nil
		}
		if err := s.f.Sync(); err != nil {
			return err
		}
		full := s.f
		s.f = nil
		if err := s.shift(full); err != nil {
			return err
		}
	}
	if err := ifReplaceable(s.path, s.shift); err != nil { // left by an earlier run, or by a rotation that failed
		return err
	}
	return s.begin(h)
}

// Close closes the file.
func (s *fileSink) Close() error {
	if s.f == nil {
		return nil
	}
	return filelock.Close(s.f)
}

// readHeader reads the header from the first line of a recording. If the line is a JSON object but
// not a journal header, the returned Format is 0.
func readHeader(r io.Reader) (Header, error) {
	var h Header
	in := bufio.NewReader(r)
	if r = in; !isPlain(in) {
		z, err := gzip.NewReader(in)
		if err != nil {
			return h, err
		}
		defer z.Close()
		r = z
	}
	first, err := bufio.NewReader(io.LimitReader(r, limit.SmallFile.Max)).ReadBytes('\n')
	if err != nil {
		return h, err
	}
	return h, json.Unmarshal(bytes.TrimSpace(first), &h)
}

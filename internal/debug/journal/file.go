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

// file is a Sink that writes to FILE and keeps the older files.
type file struct {
	path  string
	max   int64 // of all files together
	f     *os.File
	size  int64 // the part of the file that is complete
	torn  bool  // an incomplete block follows, which must be removed first
	part  int
	froms []uint64 // first record of each file that is kept, oldest first
}

// openFile creates a recording. If there is an old one, it is renamed.
func openFile(path string, max int64, h Header) (*file, error) {
	target, err := userfile.Target(path) // or the rotation would move a link away
	if err != nil {
		return nil, unwritable(path, err)
	}
	s := &file{path: target, max: max}
	if err := s.Rotate(h); err != nil {
		return nil, unwritable(path, err)
	}
	return s, nil
}

// Check tells why Create would refuse a path, and changes nothing.
func Check(path string) error {
	if err := cmp.Or(ifReplaceable(path, filelock.Close), userfile.CheckCreatable(path)); err != nil {
		return unwritable(path, err)
	}
	return nil
}

func unwritable(path string, err error) error {
	return fmt.Errorf("the journal %s cannot be written: %w", path, err)
}

// ifReplaceable passes an old recording, if there is one, to replace. It is locked, and replace must close it.
// ifReplaceable refuses if another process writes the file, or if it is something else.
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

// lock makes sure that no other kstate writes to this file until it is closed.
func lock(f *os.File) error {
	err := filelock.Try(f)
	if errors.Is(err, filelock.ErrLocked) {
		return errors.New("another kstate is writing to this file; choose another one with --journal")
	}
	return err
}

// shift renames the locked current file to FILE.1, and closes it whatever happens.
func (s *file) shift(current *os.File) error {
	if err := s.vacate(1); err != nil {
		filelock.Close(current)
		return err
	}
	if err := filelock.Rename(current, s.older(1)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func (s *file) older(number int) string { return fmt.Sprintf("%s.%d", s.path, number) }

// vacate frees a number for a newer file. It moves only the files that are in the way, so a rotation that fails
// deletes nothing more when it is retried. On Windows, it fails for as long as any program has a file open.
func (s *file) vacate(number int) error {
	if _, err := os.Lstat(s.older(number)); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if number == keptFiles-1 {
		return os.Remove(s.older(number))
	}
	if err := s.vacate(number + 1); err != nil {
		return err
	}
	return os.Rename(s.older(number), s.older(number+1))
}

// begin creates the file and writes its header.
func (s *file) begin(h Header) error {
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

// Append writes the whole block, or nothing.
func (s *file) Append(block []byte) error {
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

// Sync waits until the data is on the disk.
func (s *file) Sync() error { return s.f.Sync() }

// Size is the length of the current file.
func (s *file) Size() int64 { return s.size }

// Rotate starts a new file if the current one has reached its limit, or if none is open.
func (s *file) Rotate(h Header) error {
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
func (s *file) Close() error {
	if s.f == nil {
		return nil
	}
	return filelock.Close(s.f)
}

// readHeader reads the first line of a recording. Format is 0 if the file is not a
// recording.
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

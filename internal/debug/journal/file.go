package journal

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"kstate/internal/util/filelock"
	"kstate/internal/util/userfile"
)

// keptFiles is how many files a recording can have: the current FILE, and the older ones from
// FILE.1 to FILE.3. When FILE reaches a quarter of the total limit, each file is renamed to the next
// number, and the oldest is deleted.
const keptFiles = 4

// A fileSink is a Sink that writes to a file on disk and rotates it, keeping a few older files.
type fileSink struct {
	path          string
	maxTotalBytes int64 // the limit for all files together

	current         *os.File // locked; nil if a rotation has failed halfway
	size            int64    // length of the complete blocks in current
	hasPartialBlock bool     // a failed write has left extra bytes, which must be removed first

	// firstRecords has the number of the first record in each file that this recording has started,
	// oldest first. That includes files that have been deleted since.
	firstRecords []uint64
}

// openFile creates a new recording at path, renaming any existing recording out of the way.
func openFile(path string, maxTotalBytes int64, h Header) (*fileSink, error) {
	// Resolve a symbolic link, or else rotation would rename the link instead of the file.
	target, err := userfile.Target(path)
	if err != nil {
		return nil, unwritableError(path, err)
	}

	s := &fileSink{path: target, maxTotalBytes: maxTotalBytes}
	if err := s.Rotate(h); err != nil {
		return nil, unwritableError(path, err)
	}
	return s, nil
}

// Check returns an error if Create would reject path. It leaves any existing file unchanged.
func Check(path string) error {
	replaceErr := withExistingJournal(path, filelock.Close)
	createErr := userfile.CheckCreatable(path)
	if err := cmp.Or(replaceErr, createErr); err != nil {
		return unwritableError(path, err)
	}
	return nil
}

func unwritableError(path string, err error) error {
	return fmt.Errorf("the journal %s cannot be written: %w", path, err)
}

// withExistingJournal opens and locks the file at path, if there is one, and passes it to use, which
// must close it. It returns an error instead if the file must not be replaced, because another
// process is writing to it or because it contains something other than a journal.
func withExistingJournal(path string, use func(*os.File) error) error {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.IsDir() || userfile.IsSpecial(path):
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

	header, err := readHeader(f)
	isJournal := err == nil && header.Format != 0
	if info.Size() > 0 && !isJournal {
		filelock.Close(f)
		return errors.New("the file there is not a kstate journal; move it away, or choose another with --journal")
	}
	return use(f)
}

// lock prevents other kstate processes from writing to f until it is closed.
func lock(f *os.File) error {
	err := filelock.Try(f)
	if errors.Is(err, filelock.ErrLocked) {
		return errors.New("another kstate is writing to this file; choose another one with --journal")
	}
	return err
}

// Append writes block to the file. On error, any partly written data is removed before the next
// block is written.
func (s *fileSink) Append(block []byte) error {
	if s.current == nil {
		return errors.New("no file is open")
	}
	if err := s.removePartialBlock(); err != nil {
		return err
	}

	written, err := s.current.WriteAt(block, s.size)
	if err != nil {
		s.hasPartialBlock = written > 0
		s.removePartialBlock() // if this fails too, the next Append tries again
		return err
	}
	s.size += int64(written)
	return nil
}

// removePartialBlock truncates the file if a failed write has left part of a block at its end.
func (s *fileSink) removePartialBlock() error {
	if !s.hasPartialBlock {
		return nil
	}
	if err := s.current.Truncate(s.size); err != nil {
		return err
	}
	s.hasPartialBlock = false
	return nil
}

// Sync commits the current file to stable storage.
func (s *fileSink) Sync() error { return s.current.Sync() }

// Size returns the length of the current file in bytes.
func (s *fileSink) Size() int64 { return s.size }

// Close closes the file.
func (s *fileSink) Close() error {
	if s.current == nil {
		return nil
	}
	return filelock.Close(s.current)
}

// Rotate starts a new file if the current one has reached its size limit or if no file is open.
func (s *fileSink) Rotate(h Header) error {
	if full := s.current; full != nil {
		if s.size < s.maxTotalBytes/keptFiles {
			return nil
		}
		if err := full.Sync(); err != nil {
			return err
		}
		s.current = nil
		if err := s.moveAside(full); err != nil {
			return err
		}
	}

	// An earlier run, or a rotation that failed, may have left a file at the path.
	if err := withExistingJournal(s.path, s.moveAside); err != nil {
		return err
	}
	return s.startFile(h)
}

// moveAside renames the locked file f to FILE.1. It closes f even on error.
func (s *fileSink) moveAside(f *os.File) error {
	if err := s.vacate(1); err != nil {
		filelock.Close(f)
		return err
	}

	err := filelock.Rename(f, s.olderPath(1))
	if errors.Is(err, os.ErrNotExist) {
		return nil // somebody else has removed it, so it is out of the way
	}
	return err
}

func (s *fileSink) olderPath(number int) string { return fmt.Sprintf("%s.%d", s.path, number) }

// vacate makes the name FILE.number available. It renames older files to make room and deletes the
// oldest if necessary. It touches only files that are in the way, so retrying a failed rotation
// deletes nothing more. On Windows, it fails as long as any program has one of those files open.
func (s *fileSink) vacate(number int) error {
	path := s.olderPath(number)
	if _, err := os.Lstat(path); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if number == keptFiles-1 {
		return os.Remove(path)
	}

	if err := s.vacate(number + 1); err != nil {
		return err
	}
	return os.Rename(path, s.olderPath(number+1))
}

// startFile creates the current file and writes its header. If that fails, it removes the file so
// that the next attempt can start afresh.
func (s *fileSink) startFile(h Header) error {
	f, err := os.OpenFile(s.path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	s.current = f
	s.size = 0
	s.hasPartialBlock = false

	firstRecords := append(s.firstRecords, h.From)
	h.Part = len(firstRecords)
	h.Oldest = firstRecords[max(0, len(firstRecords)-keptFiles)]

	if err := s.lockAndWriteHeader(h); err != nil {
		f.Close()
		os.Remove(s.path)
		s.current = nil
		s.size = 0
		return err
	}
	s.firstRecords = firstRecords
	return nil
}

// lockAndWriteHeader locks the new current file and commits its header to stable storage.
func (s *fileSink) lockAndWriteHeader(h Header) error {
	if err := lock(s.current); err != nil {
		return err
	}
	if err := s.Append(headerBlock(h)); err != nil {
		return err
	}
	if err := s.Sync(); err != nil {
		return err
	}
	return userfile.SyncDir(filepath.Dir(s.path))
}

// headerBlock returns the compressed block with which a file begins.
func headerBlock(h Header) []byte {
	text, _ := json.Marshal(h) // can't fail, since a Header has only numbers and strings
	return newCompressor().block(append(text, '\n'))
}

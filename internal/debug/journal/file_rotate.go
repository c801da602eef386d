package journal

import (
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
// number, and the oldest is deleted. file_keep.go has the exception.
const keptFiles = 4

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
	if err := s.vacateFirst(); err != nil {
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

// vacateFirst makes the name FILE.1 available. It renames older files to make room and deletes one if
// necessary. It touches only files that are in the way, so retrying a failed rotation deletes nothing
// more. On Windows, it fails as long as any program has one of those files open.
func (s *fileSink) vacateFirst() error {
	free := s.numberToFree()
	switch err := os.Remove(s.olderPath(free)); {
	case err == nil:
		// Of this recording, only the files that are newer than the deleted one remain.
		s.firstRecords = s.firstRecords[max(0, len(s.firstRecords)-free):]
	case !errors.Is(err, os.ErrNotExist):
		return err
	}

	for number := free - 1; number >= 1; number-- {
		if err := os.Rename(s.olderPath(number), s.olderPath(number+1)); err != nil {
			return err
		}
	}
	return nil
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
	h.Part = s.parts + 1
	h.Oldest = firstRecords[max(0, len(firstRecords)-keptFiles)]

	if err := s.lockAndWriteHeader(h); err != nil {
		f.Close()
		os.Remove(s.path)
		s.current = nil
		s.size = 0
		return err
	}
	s.parts = h.Part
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

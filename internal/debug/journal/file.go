package journal

import (
	"errors"
	"os"
	"sync/atomic"

	"kstate/internal/util/filelock"
	"kstate/internal/util/userfile"
)

// A fileSink is a Sink that writes to a file on disk and rotates it, keeping a few older files.
type fileSink struct {
	path          string
	maxTotalBytes int64 // the limit for all files together

	current         *os.File // locked; nil if a rotation has failed halfway
	size            int64    // length of the complete blocks in current
	hasPartialBlock bool     // a failed write has left extra bytes, which must be removed first

	parts        int      // how many files this recording has started
	firstRecords []uint64 // the number of the first record in each of those that remain, oldest first

	wasController  *atomic.Bool // see Writer
	deletedSurplus bool
}

// openFile creates a new recording at path, renaming any existing recording out of the way.
func openFile(path string, maxTotalBytes int64, h Header, wasController *atomic.Bool) (*fileSink, error) {
	// Resolve a symbolic link, or else rotation would rename the link instead of the file.
	target, err := userfile.Target(path)
	if err != nil {
		return nil, unwritableError(path, err)
	}

	s := &fileSink{path: target, maxTotalBytes: maxTotalBytes, wasController: wasController}
	if err := s.Rotate(h); err != nil {
		return nil, unwritableError(path, err)
	}
	return s, nil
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

	if !s.deletedSurplus && s.wasController.Load() {
		s.deleteSurplus()
		s.deletedSurplus = true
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

// Close closes the file.
func (s *fileSink) Close() error {
	if s.current == nil {
		return nil
	}
	return filelock.Close(s.current)
}

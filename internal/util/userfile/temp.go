package userfile

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"
)

// A TempFile is a temporary file that is private to this process. It is unlinked as soon as it is
// opened, so nothing is left behind even after a crash. On Windows, it remains on disk until Close
// or [RemoveTempFiles] is called.
type TempFile struct {
	file *os.File
	size int64
}

// undeletedDirs maps each *TempFile that couldn't be unlinked while open to the path of its directory.
var undeletedDirs sync.Map

// NewTempFile creates a TempFile in the system's temporary directory ($TMPDIR).
func NewTempFile() (*TempFile, error) {
	dir, err := os.MkdirTemp("", "kstate-*")
	if err != nil {
		return nil, tempError(err)
	}
	file, err := os.OpenFile(filepath.Join(dir, "data"), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		os.RemoveAll(dir)
		return nil, tempError(err)
	}

	t := &TempFile{file: file}
	if err := os.RemoveAll(dir); err != nil {
		undeletedDirs.Store(t, dir)
	}
	return t, nil
}

func tempError(err error) error {
	variable := "TMPDIR"
	if runtime.GOOS == "windows" {
		variable = "TMP"
	}
	return fmt.Errorf("cannot write a temporary file in %s (%v); set %s to another directory", os.TempDir(), withoutPath(err), variable)
}

// Close closes the file and frees its disk space.
func (t *TempFile) Close() {
	t.file.Close()
	if dir, ok := undeletedDirs.LoadAndDelete(t); ok {
		os.RemoveAll(dir.(string))
	}
}

// RemoveTempFiles closes and removes any temporary files that couldn't be unlinked while open. Call
// it before the program exits.
func RemoveTempFiles() {
	for t := range undeletedDirs.Range {
		t.(*TempFile).Close()
	}
}

// Write appends p to the file. If p is all zeros, it is stored as a hole to save space, because a
// ZooKeeper transaction log ends with up to 64 MB of zeros.
func (t *TempFile) Write(p []byte) (int, error) {
	data := p
	if bytes.Count(p, []byte{0}) == len(p) {
		data = nil
	}
	if _, err := t.file.WriteAt(data, t.size); err != nil {
		return 0, tempError(err)
	}
	t.size += int64(len(p))
	return len(p), nil
}

// Size returns the number of bytes written so far.
func (t *TempFile) Size() int64 { return t.size }

// Since returns a reader for the file's contents from offset to the current end. Typically, offset
// is an earlier result of Size.
func (t *TempFile) Since(offset int64) (*io.SectionReader, error) {
	// If the last writes were holes, the file on disk has to be extended to its full size.
	if err := t.file.Truncate(t.size); err != nil {
		return io.NewSectionReader(t.file, offset, 0), tempError(err)
	}
	return io.NewSectionReader(t.file, offset, t.size-offset), nil
}

// Append copies r to the end of the file and returns a reader for the appended data. On error, the
// reader covers the data that was copied before the failure.
func (t *TempFile) Append(r io.Reader) (*io.SectionReader, error) {
	from := t.size
	_, readErr := io.Copy(t, r)
	added, err := t.Since(from)
	return added, cmp.Or(readErr, err)
}

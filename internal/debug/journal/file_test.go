package journal

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// fullRecording returns a recording whose files have the parts 4, 3, 2 and 1, and that is due for a rotation.
func fullRecording(t *testing.T) *fileSink {
	t.Helper()
	s, err := openFile(filepath.Join(t.TempDir(), "journal"), 1, Header{Format: FormatVersion})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	for range keptFiles - 1 {
		rotate(t, s)
	}
	return s
}

func rotate(t *testing.T, s *fileSink) {
	t.Helper()
	if err := s.Rotate(Header{Format: FormatVersion}); err != nil {
		t.Fatal(err)
	}
}

func checkParts(t *testing.T, s *fileSink, want ...int) {
	t.Helper()
	var got []int
	for _, path := range []string{s.path, s.olderPath(1), s.olderPath(2), s.olderPath(3)} {
		f, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		h, err := readHeader(f)
		if err := errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
		got = append(got, h.Part)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the files have the parts %v, want %v", got, want)
	}
}

func TestRotationResumesWithoutDeletingMore(t *testing.T) {
	s := fullRecording(t)
	if err := s.vacate(1); err != nil { // as after a rotation whose last rename has failed
		t.Fatal(err)
	}
	rotate(t, s)
	checkParts(t, s, 5, 4, 3, 2)
}

// Only on Windows does the reader make the rotation fail.
func TestRotationOutlastsAReader(t *testing.T) {
	s := fullRecording(t)
	reader, err := os.Open(s.path)
	if err != nil {
		t.Fatal(err)
	}
	for range keptFiles {
		err = s.Rotate(Header{Format: FormatVersion})
		if err == nil {
			break
		}
	}
	reader.Close()
	if err != nil {
		rotate(t, s)
	}
	checkParts(t, s, 5, 4, 3, 2)
}

func TestRotationIsRetriedAfterAFailure(t *testing.T) {
	s := fullRecording(t)
	obstacle := filepath.Join(s.olderPath(3), "obstacle")
	if err := errors.Join(os.Remove(s.olderPath(3)), os.MkdirAll(obstacle, 0o700)); err != nil {
		t.Fatal(err)
	}
	if s.Rotate(Header{Format: FormatVersion}) == nil {
		t.Fatal("a directory with content was replaced")
	}
	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	rotate(t, s)
	checkParts(t, s, 5, 4, 3, 2)
}

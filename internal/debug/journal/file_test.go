package journal

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
)

// A recording is kept in the files FILE and FILE.1 to FILE.3, newest first. Each file's header has a part
// number, which counts up from 1. These tests check that a rotation that fails can be repeated, and that it
// deletes only the oldest part.

// fullRecording returns a recording whose files have the parts 4, 3, 2 and 1, and that is due for a rotation.
func fullRecording(t *testing.T) *fileSink {
	t.Helper()
	const maxBytes = 1
	sink, err := openFile(filepath.Join(t.TempDir(), "journal"), maxBytes, Header{Format: FormatVersion}, &atomic.Bool{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { sink.Close() })

	for range keptFiles - 1 {
		mustRotate(t, sink)
	}
	return sink
}

func mustRotate(t *testing.T, sink *fileSink) {
	t.Helper()
	if err := sink.Rotate(Header{Format: FormatVersion}); err != nil {
		t.Fatalf("Rotate: %v", err)
	}
}

// checkParts checks the part numbers of the recording's files, newest first.
func checkParts(t *testing.T, sink *fileSink, want ...int) {
	t.Helper()
	var got []int
	for _, path := range []string{sink.path, sink.olderPath(1), sink.olderPath(2), sink.olderPath(3)} {
		f, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		header, err := readHeader(f)
		if err := errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
		got = append(got, header.Part)
	}

	if !slices.Equal(got, want) {
		t.Errorf("got the parts %v, want %v", got, want)
	}
}

func TestRotationResumesWithoutDeletingMore(t *testing.T) {
	// Leave the files as they are after a rotation whose last rename has failed.
	sink := fullRecording(t)
	if err := sink.vacateFirst(); err != nil {
		t.Fatal(err)
	}

	mustRotate(t, sink)

	checkParts(t, sink, 5, 4, 3, 2)
}

// On Windows, a rotation fails while another program has the file open. Elsewhere it succeeds at once.
func TestRotationLosesNothingWhileFileIsOpen(t *testing.T) {
	sink := fullRecording(t)
	reader, err := os.Open(sink.path)
	if err != nil {
		t.Fatal(err)
	}

	// Try often enough to delete all files, if each failed attempt deleted one.
	for range keptFiles {
		err = sink.Rotate(Header{Format: FormatVersion})
		if err == nil {
			break
		}
	}
	reader.Close()
	if err != nil {
		mustRotate(t, sink)
	}

	checkParts(t, sink, 5, 4, 3, 2)
}

func TestRotationSucceedsAfterFailure(t *testing.T) {
	// Replace the oldest file with a directory that is not empty, so that it can't be deleted.
	sink := fullRecording(t)
	oldest := sink.olderPath(3)
	obstacle := filepath.Join(oldest, "obstacle")
	if err := errors.Join(os.Remove(oldest), os.MkdirAll(obstacle, 0o700)); err != nil {
		t.Fatal(err)
	}
	if err := sink.Rotate(Header{Format: FormatVersion}); err == nil {
		t.Fatal("Rotate replaced a directory that is not empty, want an error")
	}

	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	mustRotate(t, sink)

	checkParts(t, sink, 5, 4, 3, 2)
}

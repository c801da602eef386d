package journal

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
)

// These tests name each run by a letter and a number: T took over, S stayed on standby, and L was a
// lab. The name is stored as the header's Source.

// recordRuns records the runs, such as "T1 S1", one after the other at the same path.
func recordRuns(t *testing.T, path, runs string) {
	t.Helper()
	for i, name := range strings.Fields(runs) {
		header := Header{Mode: frame.ControlMode, Source: name}
		if name[0] == 'L' {
			header.Mode = frame.LabMode
		}
		began := time.Unix(int64(i), 0) // gives each recording its own ID
		w, err := Create(Options{Path: path, Header: header, Clock: func() time.Time { return began }})
		if err != nil {
			t.Fatal(err)
		}

		w.Taken(1, 1, 0, &model.Watch{Path: "/controller", On: true})
		if name[0] != 'S' {
			w.Step(2, 1, 0, &model.Link{Broker: model.Broker{ID: 1}, Up: true})
		}
		mustClose(t, w)
	}
}

// keptRuns returns the run of each file, newest first.
func keptRuns(t *testing.T, path string) string {
	t.Helper()
	files, _ := filepath.Glob(path + "*")

	var names []string
	for _, file := range files {
		r, err := Open(file, newestFile)
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, r.Header.Source)
		r.Close()
	}
	return strings.Join(names, " ")
}

func TestOnlyControllerReplacesControllersJournal(t *testing.T) {
	tests := []struct{ name, runs, want string }{
		{"only standbys", "S1 S2 S3 S4 S5", "S5 S4 S3 S2"},
		{"only labs", "L1 L2 L3 L4 L5", "L5 L4 L3 L2"},
		{"only takeovers", "T1 T2 T3 T4 T5 T6", "T6 T5 T4 T3"},
		{"standbys after a takeover", "T1 S1 S2 S3 S4 S5", "S5 S4 S3 T1"},
		{"labs after a takeover", "T1 L1 L2 L3 L4", "L4 L3 L2 T1"},
		{"standbys after four takeovers", "T1 T2 T3 T4 S1 S2 S3 S4", "S4 S3 T4 T3 T2 T1"},
		{"takeover after those", "T1 T2 T3 T4 S1 S2 T5", "T5 S2 T4 T3"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "journal")

			recordRuns(t, path, tt.runs)

			checkEqual(t, "the runs that are kept after "+tt.runs, keptRuns(t, path), tt.want)
		})
	}
}

func TestLongStandbyReplacesOnlyItsOwnFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "journal")
	recordRuns(t, path, "T1")
	header := Header{Format: FormatVersion, Mode: frame.ControlMode, Source: "S1", From: 1}
	const maxBytes = 1
	sink, err := openFile(path, maxBytes, header, &atomic.Bool{})
	if err != nil {
		t.Fatal(err)
	}
	defer sink.Close()

	for header.From < 6 {
		header.From++
		if err := sink.Rotate(header); err != nil {
			t.Fatal(err)
		}
	}

	checkEqual(t, "the runs that are kept", keptRuns(t, path), "S1 S1 S1 T1")
	r, err := Open(path, newestFile)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	checkEqual(t, "the oldest record on disk", r.Header.Oldest, 4)
}

// A newer release may have been the controller, but its records can't be read.
func TestStandbyKeepsJournalOfNewerFormat(t *testing.T) {
	path := filepath.Join(t.TempDir(), "journal")
	mustWriteFile(t, path, headerBlock(Header{Format: FormatVersion + 1, Mode: frame.ControlMode}))

	recordRuns(t, path, "S1 S2 S3 S4 S5")

	oldest, err := os.ReadFile(fmt.Sprintf("%s.%d", path, keptFiles-1))
	header, _ := readHeader(strings.NewReader(string(oldest)))
	if err != nil || header.Format != FormatVersion+1 {
		t.Errorf("got the format %d (error %v) in the oldest file, want the newer one", header.Format, err)
	}
}

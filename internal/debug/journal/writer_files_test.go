package journal

import (
	"fmt"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/wait"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// headerAt returns a file's header, or an empty one if the file is just being renamed.
func headerAt(path string) Header {
	f, header, err := openWithHeader(path, userfile.Path(path).Beside)
	if err == nil {
		f.Close()
	}
	return header
}

// A new file, or part, starts at a quarter of MaxBytes, and the oldest is deleted. The reader must find the
// files that are left, and know whether the beginning is missing.
func TestFilesAreRotated(t *testing.T) {
	path := filepath.Join(t.TempDir(), "j")
	w := mustCreate(t, Options{Path: path, MaxBytes: 8 << 10})
	written := 0
	writeUntilPart := func(part int) {
		for headerAt(path).Part < part {
			for range 200 {
				name := fmt.Sprint(written * 7919 % 100003) // scattered numbers compress badly
				w.Input(model.TimedInput{At: int64(written), Of: &model.AlarmRang{Name: name}})
				written++
			}
			wait.For(t, "the disk", func() bool { return statusOf(w).Waiting == 0 })
		}
	}

	// With three parts, nothing has been deleted yet.
	writeUntilPart(3)
	records := mustReadAll(t, path, allFiles)
	if len(records) == 0 {
		t.Fatal("got no records from three parts, want some")
	}
	checkEqual(t, "first record of three parts", records[0].N, 1)

	// With six parts, the oldest are gone.
	writeUntilPart(6)
	mustClose(t, w)
	if files, _ := filepath.Glob(path + "*"); len(files) != keptFiles {
		t.Errorf("got the files %q, want %d", files, keptFiles)
	}

	r, err := Open(path, allFiles)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	checkEqual(t, "Complete", r.Complete(), false)
	checkEqual(t, "files opened", len(r.Paths()), keptFiles)
	if r.Header.From < 2 {
		t.Errorf("the oldest file starts at record %d, want a later one", r.Header.From)
	}

	records = mustReadAll(t, path, allFiles)
	checkEqual(t, "From in the oldest header", r.Header.From, records[0].N)
	checkEqual(t, "Oldest in the newest header", headerAt(path).Oldest, records[0].N)
	checkEqual(t, "last record", records[len(records)-1].N, uint64(written))
}

func TestCreateMovesExistingJournalAsideUnlessInUse(t *testing.T) {
	path := filepath.Join(t.TempDir(), "j")
	first := mustCreate(t, Options{Path: path})
	first.Input(numberedInput(1))

	_, err := Create(Options{Path: path})
	checkErrorContains(t, "Create while the first Writer is open", err, "another kstate is writing to this file")

	first.Close()
	mustCreate(t, Options{Path: path}).Close()
	checkEqual(t, "records in j.1", len(mustReadAll(t, path+".1", newestFile)), 1)

	// The reader must not take j.1 for an older part of the new recording.
	checkEqual(t, "records in the new recording", len(mustReadAll(t, path, allFiles)), 0)
}

func TestCreateRefusesToReplaceOtherFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "letter")
	mustWriteFile(t, path, []byte("Dear reader"))

	_, err := Create(Options{Path: path})

	checkErrorContains(t, "Create", err, "not a kstate journal")
}

func TestCreateFailsInMissingDirectory(t *testing.T) {
	path := filepath.Join(t.TempDir(), "none", "j")

	if _, err := Create(Options{Path: path}); err == nil {
		t.Errorf("Create(%s) succeeded, want an error", path)
	}
}

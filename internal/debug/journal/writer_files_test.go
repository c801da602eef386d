package journal

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/system"
	"kstate/internal/testkit/wait"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// A journal is rotated like a log. The Writer appends to a file such as j. When that reaches a quarter of
// MaxBytes, it becomes j.1, and a new j begins. The files are called parts, and are numbered from 1 in the
// order in which they began. Only the newest four (keptFiles) stay on disk.

// headerAt returns a file's header, or an empty one if the file is just being renamed.
func headerAt(path string) Header {
	findOnDisk := userfile.Path(path).Beside
	f, header, err := openWithHeader(path, findOnDisk)
	if err == nil {
		f.Close()
	}
	return header
}

// A smallJournal is a journal whose parts fill up quickly.
type smallJournal struct {
	path    string
	writer  *Writer
	written int // records
}

func newSmallJournal(t *testing.T) *smallJournal {
	path := filepath.Join(t.TempDir(), "j")
	return &smallJournal{path: path, writer: mustCreate(t, Options{Path: path, MaxBytes: 8 << 10})}
}

// writeUntilPart writes batches of records until the part with the given number has begun.
func (j *smallJournal) writeUntilPart(t *testing.T, part int) {
	for headerAt(j.path).Part < part {
		for range 200 {
			name := fmt.Sprint(j.written * 7919 % 100003) // scattered numbers compress badly
			j.writer.Input(model.TimedInput{At: int64(j.written), Of: &model.AlarmRang{Name: name}})
			j.written++
		}
		wait.For(t, "the batch to reach the disk", func() bool { return statusOf(j.writer).Waiting == 0 })
	}
}

func TestReaderFindsOlderPartsWhileJournalIsWritten(t *testing.T) {
	j := newSmallJournal(t)
	defer mustClose(t, j.writer)

	j.writeUntilPart(t, 3) // too few for any to be deleted

	records := mustReadAll(t, j.path, allFiles)
	if len(records) == 0 {
		t.Fatal("got no records from three parts, want some")
	}
	checkEqual(t, "number of the first record", records[0].N, 1)
}

func TestFilesAreRotated(t *testing.T) {
	j := newSmallJournal(t)

	j.writeUntilPart(t, 6) // two more than are kept
	mustClose(t, j.writer)

	// The oldest parts are gone, and with them the first records.
	if files, _ := filepath.Glob(j.path + "*"); len(files) != keptFiles {
		t.Errorf("got the files %q, want %d", files, keptFiles)
	}
	records := mustReadAll(t, j.path, allFiles)
	first, last := records[0].N, records[len(records)-1].N
	if first <= 1 {
		t.Errorf("the journal starts at record %d, want a later one", first)
	}
	checkEqual(t, "number of the last record", last, uint64(j.written))

	// A Reader knows that from the headers, before it has read any record.
	r, err := Open(j.path, allFiles)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	checkEqual(t, "the journal is complete", r.Complete(), false)
	checkEqual(t, "files opened", len(r.Paths()), keptFiles)
	checkEqual(t, "first record according to the oldest part", r.Header.From, first)
	checkEqual(t, "first record according to the newest part", headerAt(j.path).Oldest, first)
}

func TestJournalFileIsPrivate(t *testing.T) {
	path := filepath.Join(t.TempDir(), "j")
	w := mustCreate(t, Options{Path: path})
	w.Input(numberedInput(1))
	mustClose(t, w)

	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if !system.IsPrivate(info.Mode()) {
		t.Errorf("got the file mode %v, want access for the owner only", info.Mode())
	}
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

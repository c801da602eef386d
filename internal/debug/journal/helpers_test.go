package journal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/frame"
)

// The values of Open's newestOnly argument.
const (
	newestFile = true
	allFiles   = false
)

// mustCreate returns a Writer that flushes after a few milliseconds.
func mustCreate(t *testing.T, opt Options) *Writer {
	t.Helper()
	opt.flushAfter = 5 * time.Millisecond
	opt.Header.Mode = frame.LabMode
	opt.Header.Kstate = "test"

	w, err := Create(opt)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func mustClose(t *testing.T, w *Writer) {
	t.Helper()
	if err := w.Close(); err != nil {
		t.Fatalf("Close: %v", err)
	}
}

func mustWriteFile(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// readAll returns the records up to the end of the recording, or up to the first error.
func readAll(t *testing.T, path string, newestOnly bool) ([]*Record, error) {
	t.Helper()
	r, err := Open(path, newestOnly)
	if err != nil {
		return nil, err
	}
	defer r.Close()

	var records []*Record
	for {
		record, err := r.Read()
		if err == io.EOF {
			return records, nil
		}
		if err != nil {
			return records, err
		}
		records = append(records, record)
	}
}

func mustReadAll(t *testing.T, path string, newestOnly bool) []*Record {
	t.Helper()
	records, err := readAll(t, path, newestOnly)
	if err != nil {
		t.Fatalf("after %d records: %v", len(records), err)
	}
	return records
}

func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func checkErrorContains(t *testing.T, what string, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got the error %v, want one with %q", what, err, want)
	}
}

// numberedInput returns a distinct input for each i, whose time is i.
func numberedInput(i int) model.TimedInput {
	watch := &model.WatchFired{Path: fmt.Sprintf("/brokers/topics/t%d", i), Kind: model.NodeDataChanged}
	return model.TimedInput{At: int64(i), Of: watch}
}

func statusOf(w *Writer) Status {
	status, _ := w.Status()
	return status
}

// waitForRecovery waits until w has no error and has written all its records.
func waitForRecovery(t *testing.T, w *Writer) {
	t.Helper()
	wait.For(t, "the disk's recovery", func() bool {
		status := statusOf(w)
		return status.Err == "" && status.Waiting == 0
	})
}

// A fakeDisk is a Sink in memory that can be full or can hang.
type fakeDisk struct {
	unblock     chan struct{} // if set, Append waits until it is closed
	appendBegun chan struct{} // if set, it gets a value when an Append begins

	mu     sync.Mutex
	blocks [][]byte
	full   bool
}

// newHangingDisk returns a disk on which every Append hangs until its unblock channel is closed.
func newHangingDisk() *fakeDisk {
	return &fakeDisk{unblock: make(chan struct{}), appendBegun: make(chan struct{}, 1)}
}

// open can be used as Options.Open.
func (d *fakeDisk) open(Header) (Sink, error) { return d, nil }

func (d *fakeDisk) Append(block []byte) error {
	select {
	case d.appendBegun <- struct{}{}:
	default:
	}
	if d.unblock != nil {
		<-d.unblock
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full {
		return errors.New("no space left on device")
	}
	d.blocks = append(d.blocks, bytes.Clone(block))
	return nil
}

func (d *fakeDisk) Sync() error         { return nil }
func (d *fakeDisk) Rotate(Header) error { return nil }
func (d *fakeDisk) Close() error        { return nil }

func (d *fakeDisk) freeSpace() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.full = false
}

func (d *fakeDisk) blockCount() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.blocks)
}

// content returns a journal file that consists of a header and the blocks written so far.
func (d *fakeDisk) content() []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return append(headerBlock(Header{Format: 1, From: 1}), bytes.Join(d.blocks, nil)...)
}

// records returns the records written so far.
func (d *fakeDisk) records(t *testing.T) []*Record {
	t.Helper()
	path := filepath.Join(t.TempDir(), "j")
	mustWriteFile(t, path, d.content())
	return mustReadAll(t, path, newestFile)
}

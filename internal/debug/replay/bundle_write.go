package replay

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
)

// A Bundle holds a cluster snapshot and, optionally, its recent history, ready to be written as a
// zip file for sharing.
type Bundle struct {
	Metadata   Versions        // the contents of versionsFile; Write adds what depends on the snapshot
	History    *LoadedHistory  // the history; may be nil
	Snapshot   *state.Snapshot // the cluster at the end of the history
	SnapshotAt int64           // the time of Snapshot, in Unix milliseconds

	// Audit writes the findings for a snapshot. Write calls it with the masked one.
	Audit func(io.Writer, *state.Snapshot) error
}

// Write writes the bundle to w as a zip file. It leaves out secrets, and replaces the kinds of names
// in b.Metadata.Masked with aliases.
func (b *Bundle) Write(ctx context.Context, w io.Writer) error {
	m := newMasker(b.Metadata.Masked)
	masked := m.maskSnapshotZnodes(ctx, b.Snapshot)
	m.reuseMaskedZnodes(b.Snapshot, masked) // The history has mostly the same znodes.

	writing := progress.Begin(ctx, "writing the bundle", progress.Bytes)
	defer writing.End()

	if err := m.maskSnapshotMetadata(masked, b.Snapshot); err != nil {
		return err
	}
	metadata := b.Metadata.completedFrom(masked)

	archive := &bundleArchive{ctx: ctx, zip: zip.NewWriter(w), modified: time.UnixMilli(metadata.Made), task: writing}
	archive.add(versionsFile, func(file io.Writer) error { return json.NewEncoder(file).Encode(metadata) })
	archive.add(treeFile, func(file io.Writer) error { return state.Write(file, masked.File()) })
	archive.add(findingsFile, func(file io.Writer) error { return b.Audit(file, masked) })
	archive.add(historyFile, func(file io.Writer) error { return b.writeHistory(file, m) })
	return archive.close()
}

// A bundleArchive writes the files of a bundle to a zip file. It reports errors when it is closed.
type bundleArchive struct {
	ctx      context.Context
	zip      *zip.Writer
	modified time.Time      // the modification time of every file
	task     *progress.Task // counts the bytes written
	firstErr error
}

// add adds a file with the given name, and calls write for its contents.
func (a *bundleArchive) add(name string, write func(io.Writer) error) {
	file, err := a.zip.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: a.modified})
	if err == nil {
		err = write(a.task.Writer(a.ctx, file))
	}
	a.firstErr = cmp.Or(a.firstErr, err)
}

// close finishes the zip file, and returns the first error that has occurred.
func (a *bundleArchive) close() error {
	closeErr := a.zip.Close()
	return cmp.Or(a.firstErr, closeErr)
}

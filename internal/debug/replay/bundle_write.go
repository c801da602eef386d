package replay

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
)

// A Bundle holds a cluster snapshot and, optionally, its recent history, ready to be written as a
// zip file for sharing.
type Bundle struct {
	Metadata   Versions        // its Masked field selects the names that Write replaces with aliases
	History    *Loaded         // the history; may be nil
	Snapshot   *state.Snapshot // the cluster at the end of the history
	SnapshotAt int64           // the time of Snapshot, in Unix milliseconds

	// Audit writes the findings for a snapshot. Write calls it with the masked one.
	Audit func(io.Writer, *state.Snapshot) error
}

// Write writes the bundle to w as a zip file, leaving out secrets.
func (b *Bundle) Write(ctx context.Context, w io.Writer) error {
	m := newMasker(b.Metadata.Masked)
	masked := m.maskSnapshotZnodes(ctx, b.Snapshot)

	writing := progress.Begin(ctx, "writing the bundle", progress.Bytes)
	defer writing.End()

	if err := m.maskSnapshotMetadata(masked, b.Snapshot); err != nil {
		return err
	}
	b.Metadata.setFrom(masked)

	archive := zip.NewWriter(w)
	addFile := func(name string, write func(io.Writer) error) error {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.UnixMilli(b.Metadata.Made)}
		file, err := archive.CreateHeader(header)
		if err != nil {
			return err
		}
		return write(writing.Writer(ctx, file))
	}

	// The calls are made in order, even after one has failed. The first error is returned.
	return cmp.Or(
		addFile(versionsFile, func(w io.Writer) error { return json.NewEncoder(w).Encode(b.Metadata) }),
		addFile(treeFile, func(w io.Writer) error { return state.Write(w, masked.File()) }),
		addFile(findingsFile, func(w io.Writer) error { return b.Audit(w, masked) }),
		addFile(historyFile, func(w io.Writer) error { return b.writeHistory(w, m) }),
		archive.Close(),
	)
}

// maskSnapshotZnodes returns a new snapshot that holds only the masked znodes of src.
func (m *masker) maskSnapshotZnodes(ctx context.Context, src *state.Snapshot) *state.Snapshot {
	copying := progress.Begin(ctx, "choosing what goes into the bundle", progress.Znodes)
	defer copying.End()
	copying.Set(0, src.Znodes.Len())

	dst := state.NewSnapshot("")
	forEachZnode(&src.Znodes, func(z model.Znode) {
		if masked, ok := m.maskZnode(z); ok {
			copied := masked.toModel()
			copied.Code = z.Code // toModel can only guess the code from the error's text
			dst.Apply(copied)
		}
		copying.Add(1)
	})

	// The history has mostly the same znodes, so keep the result as a cache.
	m.originalTree = &src.Znodes
	m.maskedTree = &dst.Znodes
	return dst
}

// maskSnapshotMetadata masks the settings, broker responses and unstable paths of src into dst.
func (m *masker) maskSnapshotMetadata(dst, src *state.Snapshot) error {
	cfg, err := m.maskConfig(src.Config)
	if err != nil {
		return err
	}

	dst.Config = cfg
	dst.Brokers = m.maskAnswers(src.Brokers)
	dst.UnstablePaths = m.maskPaths(src.UnstablePaths)
	slices.Sort(dst.UnstablePaths)
	return nil
}

// writeHistory writes the history file. Its last line brings the znodes up to date with the snapshot.
func (b *Bundle) writeHistory(w io.Writer, m *masker) error {
	out := &bundleLineWriter{encoder: json.NewEncoder(w), masker: m, lastTree: znodes.New()}
	out.encoder.SetEscapeHTML(false)

	if b.History != nil {
		out.writeWarnings(b.History)
		out.writeRecords(b.History)
	}

	out.writeLine(bundleLine{
		Line:   Line{At: b.SnapshotAt, Type: "remark", What: "the tree of the bundle was read"},
		Znodes: out.advanceTo(&b.Snapshot.Znodes),
	})
	return out.err
}

// A bundleLineWriter writes the lines of a bundle's history file.
type bundleLineWriter struct {
	encoder  *json.Encoder
	masker   *masker
	lastTree znodes.Tree // the unmasked znodes as of the previous line
	err      error       // the first error
}

// writeWarnings writes the history's warnings about damaged or missing data, dated at its start.
func (w *bundleLineWriter) writeWarnings(loaded *Loaded) {
	for _, notice := range loaded.Frame.Notices {
		start := loaded.Frame.History.At(0).At
		kind := cmp.Or(loaded.warningKinds[notice.Text], "missing")
		warning := &Entry{Record: history.Record{At: start, Step: &model.Log{Text: notice.Text}}, WarningKind: kind}
		w.writeLine(w.masker.maskEntry(warning))
	}
}

// writeRecords writes the records that precede the last moment at which the cluster's state is known.
func (w *bundleLineWriter) writeRecords(loaded *Loaded) {
	records := loaded.Frame.History
	for n := records.First; n < loaded.Last; n++ {
		record := records.Record(n)
		line := w.masker.maskEntry(&Entry{Record: *record})
		if tree := znodesBeforeRecord(record); tree != nil {
			line.Znodes = w.advanceTo(tree)
		}
		w.writeLine(line)
	}
}

// znodesBeforeRecord returns the znodes that ZooKeeper had just before r, or nil if r doesn't store them.
func znodesBeforeRecord(r *history.Record) *znodes.Tree {
	if r.Before == nil {
		return nil
	}
	tree, ok := znodes.Of(r.Before)
	if !ok {
		return nil
	}

	tree.RemoveUnwritten() // deletion requests that existed only inside kstate
	return &tree
}

// advanceTo makes tree the latest tree, and returns its masked differences from the previous one.
func (w *bundleLineWriter) advanceTo(tree *znodes.Tree) []bundleZnode {
	changes := w.masker.maskChanges(&w.lastTree, tree)
	w.lastTree = *tree
	return changes
}

// writeLine writes line, unless it has nothing in it.
func (w *bundleLineWriter) writeLine(line bundleLine) {
	if line.hasRecord() || line.Znodes != nil {
		w.err = cmp.Or(w.err, w.encoder.Encode(line))
	}
}

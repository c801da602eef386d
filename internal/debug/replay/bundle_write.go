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
	Versions Versions        // its Masked field selects the names that Write replaces with aliases
	Past     *Loaded         // the history; may be nil
	Snapshot *state.Snapshot // the cluster at the end of the history
	At       int64           // the time of Snapshot, in Unix milliseconds

	// Audit writes the findings for a snapshot. Write calls it with the masked one.
	Audit func(io.Writer, *state.Snapshot) error
}

// Write writes the bundle to w as a zip file, leaving out secrets.
func (b *Bundle) Write(ctx context.Context, w io.Writer) error {
	m := newMask(b.Versions.Masked)
	masked := state.NewSnapshot("")
	b.copyZnodes(ctx, masked, m)
	m.original = &b.Snapshot.Znodes
	m.masked = &masked.Znodes

	writing := progress.Begin(ctx, "writing the bundle", progress.Bytes)
	defer writing.End()

	var err error
	masked.Config, err = m.config(b.Snapshot.Config)
	if err != nil {
		return err
	}
	masked.Brokers = m.answers(b.Snapshot.Brokers)
	masked.UnstablePaths = m.paths(b.Snapshot.UnstablePaths)
	slices.Sort(masked.UnstablePaths)
	b.Versions.setFrom(masked)

	archive := zip.NewWriter(w)
	addFile := func(name string, write func(io.Writer) error) error {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.UnixMilli(b.Versions.Made)}
		file, err := archive.CreateHeader(header)
		if err != nil {
			return err
		}
		return write(writing.Writer(ctx, file))
	}

	// Each of these calls is made, and the first error is returned.
	return cmp.Or(
		addFile(versionsFile, func(w io.Writer) error { return json.NewEncoder(w).Encode(b.Versions) }),
		addFile(treeFile, func(w io.Writer) error { return state.Write(w, masked.File()) }),
		addFile(findingsFile, func(w io.Writer) error { return b.Audit(w, masked) }),
		addFile(pastFile, func(w io.Writer) error { return b.writePast(w, m) }),
		archive.Close(),
	)
}

// copyZnodes copies the snapshot's znodes to dst, through the mask.
func (b *Bundle) copyZnodes(ctx context.Context, dst *state.Snapshot, m *mask) {
	copying := progress.Begin(ctx, "choosing what goes into the bundle", progress.Znodes)
	defer copying.End()
	copying.Set(0, b.Snapshot.Znodes.Len())

	forEachZnode(&b.Snapshot.Znodes, func(z model.Znode) {
		if masked, ok := m.znode(z); ok {
			copied := masked.toModel()
			copied.Code = z.Code
			dst.Apply(copied)
		}
		copying.Add(1)
	})
}

// writePast writes the history file. Its last line brings the znodes up to date with the snapshot.
func (b *Bundle) writePast(w io.Writer, m *mask) error {
	out := &pastWriter{encoder: json.NewEncoder(w), mask: m, lastTree: znodes.New()}
	out.encoder.SetEscapeHTML(false)

	if b.Past != nil {
		out.writeNotices(b.Past)
		out.writeRecords(b.Past)
	}

	end := Line{At: b.At, Type: "remark", What: "the tree of the bundle was read"}
	out.writeLine(bundleLine{Line: end}, &b.Snapshot.Znodes)
	return out.err
}

// A pastWriter writes the lines of a bundle's history file.
type pastWriter struct {
	encoder  *json.Encoder
	mask     *mask
	lastTree znodes.Tree // the unmasked znodes as of the previous line
	err      error       // the first error
}

// writeNotices writes the history's warnings about damaged or missing data, dated at its start.
func (w *pastWriter) writeNotices(past *Loaded) {
	for _, notice := range past.Frame.Notices {
		warning := &Entry{
			Record: history.Record{At: past.Frame.History.At(0).At, Step: &model.Log{Text: notice.Text}},
			Doubt:  cmp.Or(past.doubtKinds[notice.Text], "missing"),
		}
		w.writeLine(w.mask.line(warning), nil)
	}
}

func (w *pastWriter) writeRecords(past *Loaded) {
	records := past.Frame.History
	for n := records.First; n < past.Last; n++ {
		record := records.Record(n)

		var tree *znodes.Tree
		if record.Before != nil {
			tree = writtenZnodes(record.Before)
		}
		w.writeLine(w.mask.line(&Entry{Record: *record}), tree)
	}
}

// writtenZnodes returns the znodes that ZooKeeper had at m, or nil if they are unknown.
func writtenZnodes(m *history.Moment) *znodes.Tree {
	tree, known := znodes.Of(m)
	if !known {
		return nil
	}
	tree.RemoveUnwritten()
	return &tree
}

// writeLine writes line, together with the changes that lead to tree if that isn't nil. It skips a
// line that has nothing in it.
func (w *pastWriter) writeLine(line bundleLine, tree *znodes.Tree) {
	if tree != nil {
		line.Znodes = w.mask.changes(&w.lastTree, tree)
		w.lastTree = *tree
	}

	if line.hasRecord() || line.Znodes != nil {
		w.err = cmp.Or(w.err, w.encoder.Encode(line))
	}
}

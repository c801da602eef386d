package replay

import (
	"cmp"
	"encoding/json"
	"io"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
)

// writeHistory writes the history file. Its last line brings the znodes up to date with the snapshot.
func (b *Bundle) writeHistory(w io.Writer, m *masker) error {
	out := &bundleLineWriter{encoder: json.NewEncoder(w), masker: m, lastTree: znodes.New()}
	out.encoder.SetEscapeHTML(false)

	if b.History != nil {
		out.writeWarnings(b.History)
		out.writeRecords(b.History)
	}

	out.writeLine(bundleLine{
		Line:   Line{At: b.SnapshotAt, Type: lineTypeRemark, What: "the tree of the bundle was read"},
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
func (w *bundleLineWriter) writeWarnings(loaded *LoadedHistory) {
	oldestRecord := loaded.Frame.History.At(0)
	for _, notice := range loaded.Frame.Notices {
		warning := history.Record{At: oldestRecord.At, Step: &model.Log{Text: notice.Text}}
		w.writeLine(w.masker.maskEntry(&Entry{Record: warning, WarningKind: loaded.warningKind(notice)}))
	}
}

// writeRecords writes the records that precede the last moment at which the cluster's state is known.
func (w *bundleLineWriter) writeRecords(loaded *LoadedHistory) {
	records := loaded.Frame.History
	for n := records.First; n < loaded.LastKnownIndex; n++ {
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
	if line.hasEntry() || line.Znodes != nil {
		w.err = cmp.Or(w.err, w.encoder.Encode(line))
	}
}

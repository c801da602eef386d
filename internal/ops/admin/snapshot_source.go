package admin

import (
	"context"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A SnapshotSource is a Source that reads from a snapshot.
type SnapshotSource struct{ snap *state.Snapshot }

// NewSnapshotSource returns a Source that reads from snap.
func NewSnapshotSource(snap *state.Snapshot) SnapshotSource { return SnapshotSource{snap} }

// Do serves reads from the snapshot and rejects writes.
func (s SnapshotSource) Do(c *model.Call) model.Result {
	results := make([]model.OpResult, len(c.Ops))
	for i := range c.Ops {
		results[i] = s.serve(&c.Ops[i])
	}
	return model.Result{Ops: results}
}

// serve returns a result that suits any kind of read: it has the data, the stat and the children.
func (s SnapshotSource) serve(op *model.Op) model.OpResult {
	if op.Kind.Writes() {
		return model.OpResult{Code: model.CodeReadOnlyMode}
	}

	node := s.snap.Znodes.Find(op.Path)
	if node == nil {
		return model.OpResult{Code: s.codeOfUnlisted(op.Path)}
	}
	if node.Code != model.CodeOK {
		return model.OpResult{Code: node.Code}
	}

	stat := node.Znode(op.Path).Stat
	stat.NumChildren = int32(node.Len())
	stat.Pzxid = node.Pzxid
	return model.OpResult{Data: node.Data, Stat: stat, Children: node.Names()}
}

// codeOfUnlisted returns the error for a znode that is not in the snapshot. If its nearest ancestor
// couldn't be read, the znode may well exist, so the result is that ancestor's error, not NONODE.
func (s SnapshotSource) codeOfUnlisted(path string) model.Code {
	for parent := znode.ParentPath(path); parent != ""; parent = znode.ParentPath(parent) {
		ancestor := s.snap.Znodes.Find(parent)
		if ancestor == nil {
			continue
		}
		if ancestor.Code != model.CodeOK {
			return ancestor.Code
		}
		break
	}
	return model.CodeNoNode
}

// Grants implements Source.
func (s SnapshotSource) Grants(_ context.Context, path string) ([]zkwatch.Grant, error) {
	var grants []zkwatch.Grant
	for _, entry := range s.snap.ACL(path) {
		if entry.Scheme == "digest" {
			entry.ID, _, _ = strings.Cut(entry.ID, ":") // the rest is the hash of a password
		}
		grants = append(grants, zkwatch.Grant(entry))
	}
	return grants, nil
}

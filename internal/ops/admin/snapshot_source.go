package admin

import (
	"cmp"
	"context"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// A SnapshotSource is a Source that reads from a snapshot.
type SnapshotSource struct{ snap *state.Snapshot }

// OfSnapshot returns a Source that reads from snap.
func OfSnapshot(snap *state.Snapshot) SnapshotSource { return SnapshotSource{snap} }

// Do serves reads from the snapshot and rejects writes.
func (s SnapshotSource) Do(c *model.Call) model.Result {
	r := model.Result{Ops: make([]model.OpResult, len(c.Ops))}
	for i := range c.Ops {
		switch n := s.snap.Znodes.Find(c.Ops[i].Path); {
		case c.Ops[i].Kind.Writes():
			r.Ops[i].Code = model.CodeReadOnlyMode
		case n == nil:
			r.Ops[i].Code = s.codeOfUnlisted(c.Ops[i].Path)
		case n.Code != model.CodeOK:
			r.Ops[i].Code = n.Code
		default:
			r.Ops[i] = model.OpResult{Data: n.Data, Stat: n.Znode(c.Ops[i].Path).Stat, Children: n.Names()}
			r.Ops[i].Stat.NumChildren = int32(n.Len())
			r.Ops[i].Stat.Pzxid = n.Pzxid
		}
	}
	return r
}

// codeOfUnlisted is NONODE only if the snapshot would have the znode, because its nearest ancestor could be read.
func (s SnapshotSource) codeOfUnlisted(path string) model.Code {
	for up := model.ParentPath(path); up != ""; up = model.ParentPath(up) {
		if n := s.snap.Znodes.Find(up); n != nil {
			return cmp.Or(n.Code, model.CodeNoNode)
		}
	}
	return model.CodeNoNode
}

// Grants implements Source.
func (s SnapshotSource) Grants(_ context.Context, path string) (grants []zkwatch.Grant, _ error) {
	for _, a := range s.snap.ACL(path) {
		if a.Scheme == "digest" {
			a.ID, _, _ = strings.Cut(a.ID, ":") // the rest is the hash of a password
		}
		grants = append(grants, zkwatch.Grant(a))
	}
	return grants, nil
}

package admin

import (
	"context"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// FileSource answers from a tree file.
type FileSource struct {
	defaultACL []state.ACL
	znodes     map[string]*state.Znode
	children   map[string][]string
}

// OfFile makes a Source of a tree file, below its chroot.
func OfFile(f *state.File) *FileSource {
	s := &FileSource{defaultACL: f.DefaultACL, znodes: map[string]*state.Znode{}, children: map[string][]string{}}
	for i := range f.Znodes {
		path, ok := model.StripChroot(f.Chroot, f.Znodes[i].Path)
		if !ok {
			continue
		}
		s.znodes[path] = &f.Znodes[i]
		if parent := model.ParentPath(path); parent != "" {
			s.children[parent] = append(s.children[parent], model.ChildName(path))
		}
	}
	return s
}

// Do answers reads, and refuses writes.
func (s *FileSource) Do(c *model.Call) model.Result {
	r := model.Result{Ops: make([]model.OpResult, len(c.Ops))}
	for i := range c.Ops {
		z, there := s.znodes[c.Ops[i].Path]
		switch {
		case c.Ops[i].Kind.Writes():
			r.Ops[i].Code = model.CodeReadOnlyMode
		case !there:
			r.Ops[i].Code = model.CodeNoNode
		case z.Error != "":
			r.Ops[i].Code = model.CodeNoAuth
		default:
			r.Ops[i] = model.OpResult{Data: z.Data, Stat: z.Stat(), Children: s.children[c.Ops[i].Path]}
			r.Ops[i].Stat.NumChildren = int32(len(r.Ops[i].Children))
		}
	}
	return r
}

// Grants implements Source.
func (s *FileSource) Grants(_ context.Context, path string) (grants []zkwatch.Grant, _ error) {
	z, there := s.znodes[path]
	if !there {
		return nil, nil
	}
	list := z.ACL
	if list == nil {
		list = s.defaultACL
	}
	for _, a := range list {
		if a.Scheme == "digest" {
			a.ID, _, _ = strings.Cut(a.ID, ":") // the rest is the hash of a password
		}
		grants = append(grants, zkwatch.Grant(a))
	}
	return grants, nil
}

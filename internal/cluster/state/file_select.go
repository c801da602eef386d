package state

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// Chroots lists the other places in a tree file that have a cluster: paths with brokers/ids
// below them, "/" for no chroot.
func (f *File) Chroots() []string {
	found := map[string]bool{}
	for i := range f.Znodes {
		if at, ok := strings.CutSuffix(f.Znodes[i].Path, model.BrokerIDsPath); ok && at != f.Chroot && !strings.HasPrefix(at, model.LabChrootPrefix) {
			found[max(at, "/")] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// OnlyTopics returns the tree without the other topics: their znodes, settings and requests to
// delete them.
func (f *File) OnlyTopics(keep func(topic string) bool) *File {
	out := *f
	out.Znodes = slices.DeleteFunc(slices.Clone(f.Znodes), func(z Znode) bool {
		path, inside := model.StripChroot(f.Chroot, z.Path)
		topic := model.ParsePath(path).Topic
		if rest, ok := strings.CutPrefix(path, model.TopicsPath+"/"); ok { // at any depth
			topic, _, _ = strings.Cut(rest, "/")
		}
		return inside && topic != "" && !keep(topic)
	})
	return &out
}

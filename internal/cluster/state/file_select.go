package state

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// Chroots returns the chroots of the other clusters in the file, which it recognizes by their
// brokers/ids znodes. A cluster without a chroot is listed as "/".
func (f *File) Chroots() []string {
	found := map[string]bool{}
	for i := range f.Znodes {
		if at, ok := strings.CutSuffix(f.Znodes[i].Path, model.BrokerIDsPath); ok && at != f.Chroot && !strings.HasPrefix(at, model.LabChrootPrefix) {
			found[max(at, "/")] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// OnlyTopics returns a copy of f with only the topics for which keep returns true. The other
// topics' znodes, configs and deletion markers are removed.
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

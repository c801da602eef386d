package state

import (
	"cmp"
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
		chroot, ok := strings.CutSuffix(f.Znodes[i].Path, model.BrokerIDsPath)
		if !ok || chroot == f.Chroot {
			continue
		}
		if strings.HasPrefix(chroot, model.LabChrootPrefix) {
			continue // one of kstate's own simulated clusters
		}
		found[cmp.Or(chroot, "/")] = true
	}
	return slices.Sorted(maps.Keys(found))
}

// OnlyTopics returns a copy of f with only the topics for which keep returns true. The other
// topics' znodes, configs and deletion markers are removed.
func (f *File) OnlyTopics(keep func(topic string) bool) *File {
	filtered := *f
	filtered.Znodes = slices.DeleteFunc(slices.Clone(f.Znodes), func(z Znode) bool {
		path, inCluster := model.StripChroot(f.Chroot, z.Path)
		topic := topicOwningPath(path)
		return inCluster && topic != "" && !keep(topic)
	})
	return &filtered
}

// topicOwningPath returns the topic to which the znode at path belongs, or "". Unlike
// model.ParsePath, it accepts any descendant of a topic's znode, even one that Kafka doesn't use.
func topicOwningPath(path string) string {
	if rest, ok := strings.CutPrefix(path, model.TopicsPath+"/"); ok {
		topic, _, _ := strings.Cut(rest, "/")
		return topic
	}
	return model.ParsePath(path).Topic
}

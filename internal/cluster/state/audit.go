package state

import (
	"bufio"
	"io"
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
		if at, ok := strings.CutSuffix(f.Znodes[i].Path, model.BrokerIDsPath); ok && at != f.Chroot {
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

// auditTopic is a topic in `kstate audit --json`.
type auditTopic struct {
	Exists     bool                     `json:"exists"`
	Deleting   bool                     `json:"deleting"`
	Readable   *bool                    `json:"readable,omitempty"`
	Partitions *int                     `json:"partitions"`
	Reasons    []model.IneligibleReason `json:"ineligible_reasons,omitempty"`
	BlockedBy  []string                 `json:"blocked_by,omitempty"`
}

// WriteAudit writes what `kstate audit --json` prints: the controller, the live brokers, the
// topics by name, the partitions by name, and the findings.
func WriteAudit(w io.Writer, s *Cluster, findings []model.Finding) error {
	o := &jsonStream{w: bufio.NewWriterSize(w, 1<<16)}
	o.text("{")
	o.field("controller", describeController(s.Controller()))
	o.text(",\n ")
	o.field("live_brokers", append([]int32{}, s.View().Live()...))
	o.object("topics", func(next func(name string)) {
		for status := range s.Topics() {
			next(status.Name)
			o.bytes(jsonText(s.auditTopic(status)))
		}
	})
	o.object("partitions", func(next func(name string)) {
		for t := range s.View().Topics() {
			for n, p := range t.Partitions() {
				tp := model.TP(t.Name, n)
				next(tp.String())
				o.text("{")
				o.partitionFields(p, s.Why(tp))
			}
		}
	})
	o.list("problems", func(next func()) {
		for i := range findings {
			next()
			o.bytes(jsonText(&findings[i]))
		}
	})
	o.text("}\n")
	return o.flush()
}

func (s *Cluster) auditTopic(status TopicStatus) auditTopic {
	t := auditTopic{Exists: status.Exists, Deleting: status.Deleting}
	if status.Exists {
		readable := status.Why == ""
		t.Readable = &readable
		if readable {
			n := s.View().Topic(status.Name).PartitionCount()
			t.Partitions = &n
		}
	}
	if status.Deleting {
		t.Reasons, t.BlockedBy = s.IneligibleReasons(status.Name), s.BlockedBy(status.Name)
	}
	return t
}

// object writes a field with an object. each must call next with the name of every member,
// and then write its value.
func (o *jsonStream) object(name string, each func(next func(name string))) {
	o.text(",\n \"" + name + `": {`)
	first := true
	each(func(member string) {
		if !first {
			o.text(",")
		}
		first = false
		o.text("\n  ")
		o.bytes(jsonText(member))
		o.text(": ")
	})
	o.text("}")
}

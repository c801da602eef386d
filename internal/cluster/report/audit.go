package report

import (
	"bufio"
	"io"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// An auditTopic describes a topic in the output of `kstate audit --json`.
type auditTopic struct {
	Exists     bool                     `json:"exists"`
	Deleting   bool                     `json:"deleting"`
	Readable   *bool                    `json:"readable,omitempty"`
	Partitions *int                     `json:"partitions"`
	Reasons    []model.IneligibleReason `json:"ineligible_reasons,omitempty"`
	BlockedBy  []string                 `json:"blocked_by,omitempty"`
}

// WriteAudit writes the output of `kstate audit --json` to w. It includes the controller, the live
// brokers, the topics and partitions keyed by name, the findings and the advice.
func WriteAudit(w io.Writer, s *state.Cluster, findings []model.Finding, advice []model.Remedy) error {
	o := &jsonStream{w: bufio.NewWriterSize(w, 1<<16)}
	o.raw("{")
	o.field("controller", describeController(s.Controller()))
	o.raw(",\n ")
	o.field("live_brokers", append([]int32{}, s.View().Live()...))
	o.raw(",\n ")
	o.field("brokers_asked", s.BrokerAnswers().Asked())
	o.raw(",\n ")
	o.field("not_known", append([]string{}, s.NotKnown()...))
	o.objectField("topics", func(next func(name string)) {
		for status := range s.Topics() {
			next(status.Name)
			o.rawBytes(encodeJSON(auditTopicOf(s, status)))
		}
	})
	o.objectField("partitions", func(next func(name string)) {
		for t := range s.View().Topics() {
			for n, p := range t.Partitions() {
				tp := model.TP(t.Name, n)
				next(tp.String())
				o.raw("{")
				o.partitionFields(p, s.Why(tp), s.Pasted())
			}
		}
	})
	o.arrayField("problems", func(next func()) {
		for i := range findings {
			next()
			o.rawBytes(encodeJSON(briefFinding(findings[i])))
		}
	})
	o.arrayField("advice", func(next func()) {
		for i := range advice {
			next()
			o.rawBytes(encodeJSON(&advice[i]))
		}
	})
	o.raw("}\n")
	return o.flush()
}

// briefFinding returns a copy of f without the fallback remedies that are marked as Implied. During
// an outage there is one for each broker, and repeating them for every partition would make up 90%
// of the output. The report's advice section already lists them once.
func briefFinding(f model.Finding) *model.Finding {
	f.Fix = slices.Clone(f.Fix)
	for i := range f.Fix {
		f.Fix[i].Else = withoutImplied(f.Fix[i].Else)
	}
	return &f
}

func withoutImplied(r *model.Remedy) *model.Remedy {
	for r != nil && r.Implied {
		r = r.Else
	}
	if r == nil {
		return nil
	}
	kept := *r
	kept.Else = withoutImplied(r.Else)
	return &kept
}

func auditTopicOf(s *state.Cluster, status state.TopicStatus) auditTopic {
	t := auditTopic{Exists: status.Exists, Deleting: status.Deleting}
	if status.Exists {
		readable := status.Why == ""
		t.Readable = &readable
		if readable && hasAllPartitions(s) {
			n := s.View().Topic(status.Name).PartitionCount()
			t.Partitions = &n
		}
	}
	if status.Deleting {
		t.Reasons, t.BlockedBy = s.IneligibleReasons(status.Name), s.BlockedBy(status.Name)
	}
	return t
}

// objectField writes a field whose value is a JSON object. The callback must call next with each
// member's name and then write the member's value.
func (o *jsonStream) objectField(name string, each func(next func(name string))) {
	o.raw(",\n \"" + name + `": {`)
	first := true
	each(func(member string) {
		if !first {
			o.raw(",")
		}
		first = false
		o.raw("\n  ")
		o.rawBytes(encodeJSON(member))
		o.raw(": ")
	})
	o.raw("}")
}

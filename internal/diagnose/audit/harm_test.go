package audit

import (
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// subjects are all that can be explained of a tree.
func subjects(s *state.Cluster) []model.Subject {
	out := []model.Subject{{Kind: model.ControllerSubject}}
	for t := range s.Topics() {
		out = append(out, model.Subject{Kind: model.TopicSubject, Topic: t.Name})
	}
	for t := range s.View().Topics() {
		for n := range t.Partitions() {
			out = append(out, model.Subject{Kind: model.PartitionSubject, Topic: t.Name, Partition: n})
		}
	}
	for _, b := range s.Brokers() {
		out = append(out, model.Subject{Kind: model.BrokerSubject, Broker: b.ID})
	}
	return out
}

// replacing tells whether another controller takes over after these steps.
func replacing(steps []model.Change, holder int32) bool {
	return slices.ContainsFunc(steps, func(s model.Change) bool {
		return s.Path == model.ControllerPath || s.Do == "broker_down" && s.Broker == holder || s.Do == "broker_up" && holder < 0
	})
}

// An advice that replaces the controller must never leave a cluster without one, and must say which
// records it costs anywhere in the cluster. It is tried on a part of the tree; this test uses all
// of it.
func TestNoAdviceDoesHarm(t *testing.T) {
	trees, _ := filepath.Glob("testdata/harm/*.json")
	others, _ := filepath.Glob(reports + "*.json")
	tried := 0
	for _, file := range append(trees, rounds.Sample(others, sampleStride)...) {
		f := loadFile(t, file)
		whole := auditOf(t, f)
		s := whole.Cluster
		check := func(what string, steps []model.Change, loses []string, more int) {
			t.Helper()
			tried++
			c, err := whatif.Successor(f, s, steps)
			if err != nil {
				t.Errorf("%s: %s leaves no controller: %v", filepath.Base(file), what, err)
				return
			}
			defer c.Close()
			for _, name := range whatif.Names(c.Lost()) {
				if more == 0 && !slices.Contains(loses, name) {
					t.Errorf("%s: %s loses records of %s, and says %v", filepath.Base(file), what, name, loses)
				}
			}
		}
		for _, subject := range subjects(s) {
			e, err := whole.Explain(subject)
			if err != nil {
				t.Fatal(err)
			}
			for i := range e.Causes {
				for _, a := range e.Causes[i].Resumes {
					if a.Tried && replacing(a.Steps, s.Controller().ID) {
						check(subject.Name()+": "+a.Do, a.Steps, a.Loses, a.More)
					}
				}
			}
		}
		findings := whole.Check()
		whole.AddRemedies(findings)
		for _, x := range findings {
			for _, r := range x.Fix {
				if r.Command == "kstate controller move" {
					check(x.Text+": "+r.Do, []model.Change{{Do: "delete", Path: model.ControllerPath}}, r.Loses, r.More)
				}
			}
		}
	}
	if tried == 0 || tried < 50 && rounds.Thorough() {
		t.Errorf("only %d advices replace the controller", tried)
	}
}

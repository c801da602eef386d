package whatif_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// wayOut follows the first advice that kstate gives for a subject, and returns what is left.
func wayOut(t *testing.T, f *state.Snapshot, kind model.SubjectKind, name string) *state.Snapshot {
	t.Helper()
	subject, _ := model.ParseSubject(kind, name)
	audited, err := audit.New(f)
	if err != nil {
		t.Fatal(err)
	}
	e, err := audited.Explain(subject)
	if err != nil {
		t.Fatal(err)
	}
	for i := range e.Causes {
		for _, a := range e.Causes[i].Resumes {
			if !a.Tried {
				continue
			}
			c, err := whatif.Successor(f, audited.Cluster, a.Steps)
			if err != nil {
				t.Fatalf("%s: %v", a.Do, err)
			}
			defer c.Close()
			return c.Snapshot()
		}
	}
	t.Fatalf("no way out for %s %s: %+v", kind, name, e)
	return nil
}

// A controller that dies amid deletions and moves can leave a cluster behind that no controller can
// take over, or a topic whose deletion never ends. These are Kafka's own dead ends. kstate must know
// the way out of each.
func TestThereIsAWayOutOfEveryDeadEnd(t *testing.T) {
	ends := map[string]int{}
	for seed := range uint64(rounds.Of(100, 3000)) {
		f := whatif.Killed(t, rand.New(rand.NewPCG(seed, 1)))
		for range 10 {
			c, err := whatif.Successor(f, state.ClusterOf(f), nil)
			if err != nil { // no controller starts
				ends["no controller"]++
				f = wayOut(t, f, model.ControllerSubject, "")
				continue
			}
			f = c.Snapshot()
			c.Close()
			stuck := ""
			for topic := range state.ClusterOf(f).View().Topics() {
				if topic.Reassigning > 0 || state.ClusterOf(f).View().IsQueued(topic.Name) {
					stuck = topic.Name
				}
			}
			if stuck == "" {
				break
			}
			ends["stuck"]++
			f = wayOut(t, f, model.TopicSubject, stuck)
		}
		s := state.ClusterOf(f)
		for topic := range s.View().Topics() {
			if topic.PartitionCounts[model.OnlinePartition] != 2 || s.View().IsQueued(topic.Name) {
				t.Errorf("seed %d: %s is not well: %s", seed, topic.Name, fmt.Sprint(topic.PartitionCounts))
			}
		}
	}
	t.Logf("dead ends: %v", ends)
	if ends["no controller"] == 0 || ends["stuck"] == 0 {
		t.Errorf("the test has found no dead end of each kind: %v", ends)
	}
}

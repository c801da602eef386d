package rules

// Every cause in an explanation must cite znodes as evidence, and cite them truthfully. These tests
// check that for the clusters of the reports (see report_files_test.go), both intact and damaged.

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

func TestEvidenceMatchesZnodes(t *testing.T) {
	forEachReport(t, func(t *testing.T, r *recordedReport) {
		for _, e := range explainAndCheckEvidence(t, r.tree, r.cluster) {
			checkJSONLists(t, e)
		}
	})
}

func TestEvidenceMatchesDamagedZnodes(t *testing.T) {
	// This decodes as a topic without replicas, and as a partition state from a future controller.
	const oddButValid = `{"version":1,"partitions":{"0":[]},"leader":-1,"isr":[],"leader_epoch":0,"controller_epoch":99}`
	damages := []damage{removeZnode, overwriteZnode("{}"), overwriteZnode(oddButValid)}

	// The reports are much alike, so a short run tries only a sample of the combinations.
	sampleEvery := rounds.Tiered(29, 7, 1)
	combinations := 0

	forEachReport(t, func(t *testing.T, r *recordedReport) {
		if r.isLarge() {
			return
		}
		for i := range r.tree.Znodes {
			for _, applyDamage := range damages {
				combinations++
				if combinations%sampleEvery != 0 {
					continue
				}

				damaged := *r.tree
				damaged.Znodes = applyDamage(slices.Clone(r.tree.Znodes), i)
				explainAndCheckEvidence(t, &damaged, state.ClusterOf(damaged.Snapshot()))
			}
		}
	})
}

// A damage corrupts or removes znodes[i], and returns the modified list.
type damage func(znodes []state.Znode, i int) []state.Znode

// removeZnode removes a znode and its descendants.
func removeZnode(znodes []state.Znode, i int) []state.Znode {
	path := znodes[i].Path
	return slices.DeleteFunc(znodes, func(z state.Znode) bool {
		return z.Path == path || strings.HasPrefix(z.Path, path+"/")
	})
}

func overwriteZnode(data string) damage {
	return func(znodes []state.Znode, i int) []state.Znode {
		znodes[i].Data = []byte(data)
		znodes[i].Version = 7
		return znodes
	}
}

// explainAndCheckEvidence explains the subjects of a cluster, and checks the explanations against the
// tree from which the cluster was decoded.
func explainAndCheckEvidence(t *testing.T, tree *state.File, cluster *state.Cluster) []*finding.Explanation {
	t.Helper()
	znodes := map[string]*state.Znode{}
	for i := range tree.Znodes {
		if path, ok := znode.StripChroot(tree.Chroot, tree.Znodes[i].Path); ok {
			znodes[path] = &tree.Znodes[i]
		}
	}

	checker := OfCluster(cluster)
	var explanations []*finding.Explanation
	for _, subject := range subjectsOfCluster(cluster) {
		e, err := checker.Explain(subject)
		if err != nil {
			t.Fatalf("explaining %s %s: %v", subject.Kind, subject.Name(), err)
		}
		explanations = append(explanations, e)

		checkAnswer(t, e)
		checkEvidence(t, e, e.Facts, znodes)
		for _, cause := range e.Causes {
			if cause.Text == "" || len(cause.Evidence) == 0 {
				t.Errorf("%s %s: got cause %+v, want one with text and evidence", e.Kind, e.Name, cause)
			}
			checkEvidence(t, e, cause.Evidence, znodes)
		}
	}
	return explanations
}

// checkAnswer checks that e has a state and an answer. If e has found a problem, the answer must end
// with the first cause.
func checkAnswer(t *testing.T, e *finding.Explanation) {
	if e.Answer == "" || e.State == "" {
		t.Errorf("%s %s: got answer %q and state %q, want both", e.Kind, e.Name, e.Answer, e.State)
	}
	if e.Found && !e.Undecided {
		firstCause := e.Causes[0].Text
		if !strings.HasSuffix(strings.ToLower(e.Answer), strings.ToLower(firstCause)) {
			t.Errorf("%s %s: got answer %q, want it to end with %q", e.Kind, e.Name, e.Answer, firstCause)
		}
	}
}

// checkEvidence checks that each piece of evidence is right about its znode's existence and version.
func checkEvidence(t *testing.T, e *finding.Explanation, list []finding.Evidence, znodes map[string]*state.Znode) {
	for _, evidence := range list {
		node, exists := znodes[evidence.Path]
		readable := exists && node.Error == ""

		var problem string
		switch {
		case exists && evidence.Missing:
			problem = "calls an existing znode missing"
		case !exists && !evidence.Missing:
			problem = "cites a znode that doesn't exist"
		case !exists && evidence.Version != nil:
			problem = "has a version for a missing znode"
		case readable && (evidence.Version == nil || *evidence.Version != node.Version):
			problem = "lacks the znode's version"
		case evidence.Says == "":
			problem = "has no text"
		}
		if problem != "" {
			t.Errorf("%s %s: evidence %+v %s", e.Kind, e.Name, evidence, problem)
		}
	}
}

// subjectsOfCluster returns everything in cluster that can be explained, but at most 50 partitions
// with their replicas.
func subjectsOfCluster(cluster *state.Cluster) []model.Subject {
	subjects := []model.Subject{{Kind: model.LeadershipSubject}, {Kind: model.ControllerSubject}}
	for topic := range cluster.Topics() {
		subjects = append(subjects, model.Subject{Kind: model.TopicSubject, Topic: topic.Name})
	}
	for _, broker := range cluster.Brokers() {
		subjects = append(subjects, model.Subject{Kind: model.BrokerSubject, Broker: broker.ID})
	}

	partitions := 0
	for topic := range cluster.View().Topics() {
		for n, partition := range topic.Partitions() {
			partitions++
			if partitions > 50 {
				return subjects
			}
			subjects = append(subjects, model.Subject{Kind: model.PartitionSubject, Topic: topic.Name, Partition: n})
			for _, id := range partition.Assignment.Replicas {
				replica := model.Subject{Kind: model.ReplicaSubject, Topic: topic.Name, Partition: n, Broker: id}
				subjects = append(subjects, replica)
			}
		}
	}
	return subjects
}

package lab_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// times finds what an answer says of the times of znodes, which an export does not have.
var times = regexp.MustCompile(`\n *"since": \d+,|,\s*\{[^{}]*"says": "created [^{}]*\}`)

// A live cluster is read only in part, and its export is whole. The cause of one topic's trouble can be another topic.
func TestATopicIsSeenLiveAsInAnExport(t *testing.T) {
	t.Parallel()
	trees := map[string]*state.File{"twins": withTwin(clitest.LoadReport(t, "35-auto-rebalance-imbalance.json")), "blocked": withTwoBlockers(t)}
	files, _ := filepath.Glob(clitest.Reports + "*.json")
	for _, file := range files {
		name := filepath.Base(file)
		if rounds.All() || slices.Contains([]string{"20", "40", "55", "58", "67"}, name[:2]) { // those about more than one topic
			trees[name] = labtest.LoadTree(t, file)
		}
	}
	// Piled-up requests blame the controller only in a source without times. On a live cluster it takes their age.
	delete(trees, "17-deletion-not-progressing.json")
	var runs sync.WaitGroup // they mostly wait, to count elections
	for name, f := range trees {
		addr, export := labtest.ServeTreeOfUnknownAge(t, f)+f.Chroot, filepath.Join(t.TempDir(), "tree.json")
		clitest.Kstate(t, "export", "--zookeeper", addr, "--out", export)
		topics := strings.Fields(clitest.Kstate(t, "topics", "list", "--tree", export).Out)
		if name == "twins" && len(topics) < 3 {
			t.Fatalf("only %v", topics)
		}
		for _, topic := range topics[:min(len(topics), rounds.Tiered(2, 4, 20))] {
			runs.Go(func() {
				for _, question := range [][]string{{"why", "topic", "--json", "--topic"}, {"why", "partition", "--json", "--partition", "0", "--topic"},
					{"topics", "describe", "--topic"}, {"topics", "list", "--json", "--topic"}} {
					live := clitest.Kstate(t, slices.Concat(question, []string{topic, "--zookeeper", addr})...)
					saved := clitest.Kstate(t, slices.Concat(question, []string{topic, "--tree", export})...)
					if out := strings.ReplaceAll(times.ReplaceAllString(live.Out, ""), "--zookeeper "+addr, "--tree "+export); live.Code != saved.Code || withoutSteps(out) != withoutSteps(saved.Out) {
						t.Errorf("%s: %v %s: live, exit code %d:\n%s\nfrom the export, exit code %d:\n%s", name, question, topic, live.Code, out, saved.Code, saved.Out)
					}
				}
			})
		}
	}
	runs.Wait()
}

// withTwoBlockers has two topics whose first partition is well, and whose second keeps every controller from starting.
func withTwoBlockers(t *testing.T) *state.File {
	f := clitest.LoadReport(t, "45-wide-cluster-counts.json")
	f.Znodes = slices.DeleteFunc(f.Znodes, func(z state.Znode) bool { return model.ParsePath(z.Path).Topic > "wide-01" })
	for i := range f.Znodes {
		if z := &f.Znodes[i]; strings.HasSuffix(z.Path, "/partitions/1/state") {
			z.Data = []byte("{}")
		}
	}
	return f
}

func TestARepairHasItsPriceWhileAnotherTopicBlocksToo(t *testing.T) {
	t.Parallel()
	clitest.Kstate(t, "why", "partition", "wide-00-0", "--zookeeper", clitest.Serve(t, withTwoBlockers(t))).Check(t, clitest.ExitOK, "brokers will reject the controller's requests for wide-00-1", "wide-00")
}

func TestStatesBelowAnUnreadableParentAreNotCalledMissing(t *testing.T) {
	t.Parallel()
	f := clitest.LoadReport(t, "30-broker-out-of-every-isr.json")
	f.Znodes = slices.DeleteFunc(f.Znodes, func(z state.Znode) bool { return z.Path == model.TopicPartitionsPath("a") })
	f.Znodes = append(f.Znodes, state.Znode{Path: model.TopicPartitionsPath("a"), Error: "NoAuth"})
	clitest.Kstate(t, "why", "partition", "a-0", "--zookeeper", clitest.Serve(t, f)).Check(t, clitest.ExitUnknown, "Cannot tell whether a-0 is online", "cannot be read")
}

// withTwin adds two copies of a topic, which have its id and names that collide.
func withTwin(f *state.File) *state.File {
	original := ""
	for _, z := range f.Znodes {
		path, _ := model.StripChroot(f.Chroot, z.Path)
		ref := model.ParsePath(path)
		if original == "" && ref.Kind == model.TopicZnode {
			original = ref.Topic
		}
		if original == "" || ref.Topic != original {
			continue
		}
		for _, twin := range []string{"a.twin", "a_twin"} {
			copied := z
			copied.Path = strings.Replace(z.Path, "/topics/"+original, "/topics/"+twin, 1)
			f.Znodes = append(f.Znodes, copied)
		}
	}
	return f
}

// withoutSteps drops the steps of remedies from a JSON answer: only those of a live cluster have its address.
func withoutSteps(answer string) string {
	var kept []string
	end := ""
	for line := range strings.Lines(answer) {
		indent, isOrder := strings.CutSuffix(line, "\"order\": [\n")
		switch {
		case isOrder:
			end = indent + "]"
		case end == "":
			kept = append(kept, line)
		case strings.HasPrefix(line, end):
			end = ""
		}
	}
	return strings.Join(kept, "")
}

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

// To answer a question about one topic, kstate reads only part of a live cluster. These tests check
// that it reads enough, even if the cause of the topic's problem lies in another topic.

func TestPartialReadGivesSameAnswersAsFullExport(t *testing.T) {
	t.Parallel()
	var running sync.WaitGroup // the commands mostly wait, in order to count elections
	for name, tree := range treesForPartialReads(t) {
		addr := labtest.ServeTreeOfUnknownAge(t, tree) + tree.Chroot
		exportFile := tempPath(t, "tree.json")
		runKstate(t, "export", "--zookeeper", addr, "--out", exportFile)

		topics := strings.Fields(runKstate(t, "topics list --tree", exportFile).Out)
		if name == "colliding topics" && len(topics) < 3 {
			t.Fatalf("%s: got the topics %v, want the original and its two copies", name, topics)
		}
		maxTopics := rounds.Tiered(2, 4, 20)
		for _, topic := range topics[:min(len(topics), maxTopics)] {
			running.Go(func() { compareLiveWithExport(t, name, topic, addr, exportFile) })
		}
	}
	running.Wait()
}

// treesForPartialReads returns two constructed clusters, and the saved ones whose problem involves
// several topics. A sweep (KSTATE_SWEEP=1) takes the other saved clusters too.
func treesForPartialReads(t *testing.T) map[string]*state.File {
	trees := map[string]*state.File{
		"colliding topics":     treeWithCollidingTopics(t),
		"two malformed states": treeWithTwoMalformedStates(t),
	}

	multiTopicNumbers := []string{"20", "40", "55", "58", "67"}
	files, _ := filepath.Glob(clitest.Reports + "*.json")
	for _, file := range files {
		name := filepath.Base(file)
		if rounds.All() || slices.Contains(multiTopicNumbers, name[:2]) {
			trees[name] = labtest.LoadTree(t, file)
		}
	}

	// Here the answers differ by design. With a file, piled-up requests are enough to blame the
	// controller. On a live cluster, they must also be old.
	delete(trees, "17-deletion-not-progressing.json")
	return trees
}

func compareLiveWithExport(t *testing.T, treeName, topic, addr, exportFile string) {
	lines := []string{"why topic --json", "why partition --json --partition 0", "topics describe", "topics list --json"}
	for _, line := range lines {
		live := runKstate(t, line, "--topic", topic, "--zookeeper", addr)
		saved := runKstate(t, line, "--topic", topic, "--tree", exportFile)

		got := znodeTimes.ReplaceAllString(live.Out, "")
		got = strings.ReplaceAll(got, "--zookeeper "+addr, "--tree "+exportFile)
		got = withoutRemedySteps(got)
		want := withoutRemedySteps(saved.Out)
		if live.Code != saved.Code || got != want {
			t.Errorf("%s: %s --topic %s: got exit code %d from the live cluster:\n%s\nwant %d, as from its export:\n%s",
				treeName, line, topic, live.Code, got, saved.Code, want)
		}
	}
}

// znodeTimes matches the parts of a JSON answer that come from znode timestamps, which an export lacks.
var znodeTimes = regexp.MustCompile(`\n *"since": \d+,|,\s*\{[^{}]*"says": "created [^{}]*\}`)

// withoutRemedySteps removes each "order" array from indented JSON. These hold the steps of remedies,
// which have an address only for a live cluster.
func withoutRemedySteps(answer string) string {
	var kept strings.Builder
	closingBracket := "" // with its indentation; set while inside an array
	for line := range strings.Lines(answer) {
		indent, opensArray := strings.CutSuffix(line, "\"order\": [\n")
		switch {
		case opensArray:
			closingBracket = indent + "]"
		case closingBracket == "":
			kept.WriteString(line)
		case strings.HasPrefix(line, closingBracket):
			closingBracket = ""
		}
	}
	return kept.String()
}

func TestRemedyNamesSideEffectWhenAnotherTopicAlsoBlocksController(t *testing.T) {
	t.Parallel()
	addr := clitest.Serve(t, treeWithTwoMalformedStates(t))

	out := runKstate(t, "why partition wide-00-0 --zookeeper", addr)

	checkStdout(t, out, clitest.ExitOK, "brokers will reject the controller's requests for wide-00-1")
	checkContains(t, "stderr", out.Err, "wide-00")
}

func TestStateBelowUnreadableParentIsUnknownNotMissing(t *testing.T) {
	t.Parallel()
	tree := clitest.LoadReport(t, "30-broker-out-of-every-isr.json")
	parent := model.TopicPartitionsPath("a")
	tree.Znodes = slices.DeleteFunc(tree.Znodes, func(z state.Znode) bool { return z.Path == parent })
	tree.Znodes = append(tree.Znodes, state.Znode{Path: parent, Error: "NoAuth"})

	out := runKstate(t, "why partition a-0 --zookeeper", clitest.Serve(t, tree))

	checkStdout(t, out, clitest.ExitUnknown, "Cannot tell whether a-0 is online")
	checkContains(t, "stderr", out.Err, "cannot be read")
}

// treeWithTwoMalformedStates returns a cluster with the topics wide-00 and wide-01. In each, partition 0
// is healthy, but partition 1 has a state znode that keeps any controller from starting.
func treeWithTwoMalformedStates(t *testing.T) *state.File {
	tree := clitest.LoadReport(t, "45-wide-cluster-counts.json")
	tree.Znodes = slices.DeleteFunc(tree.Znodes, func(z state.Znode) bool {
		return model.ParsePath(z.Path).Topic > "wide-01"
	})
	for i, znode := range tree.Znodes {
		if strings.HasSuffix(znode.Path, "/partitions/1/state") {
			tree.Znodes[i].Data = []byte("{}")
		}
	}
	return tree
}

// treeWithCollidingTopics returns a cluster with two copies of its first topic. The copies have that
// topic's ID, and names that collide with each other.
func treeWithCollidingTopics(t *testing.T) *state.File {
	tree := clitest.LoadReport(t, "35-auto-rebalance-imbalance.json")
	original := ""
	for _, znode := range tree.Znodes {
		path, _ := model.StripChroot(tree.Chroot, znode.Path)
		ref := model.ParsePath(path)
		if original == "" && ref.Kind == model.TopicZnode {
			original = ref.Topic
		}
		if original == "" || ref.Topic != original {
			continue
		}

		for _, name := range []string{"a.twin", "a_twin"} {
			copied := znode
			copied.Path = strings.Replace(znode.Path, "/topics/"+original, "/topics/"+name, 1)
			tree.Znodes = append(tree.Znodes, copied)
		}
	}
	return tree
}

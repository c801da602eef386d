package lab_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/model/znode"
)

// To answer a question about one topic, kstate reads only part of a live cluster. These tests check
// that it reads enough, even if the cause of the topic's problem lies in another topic.
//
// The clusters are trees: saved copies of a cluster's znodes, most of them files in clitest.Reports.
// helpers_extent_test.go compares the answers for a live cluster with those for its complete export.

func TestPartialReadGivesSameAnswersAsFullExport(t *testing.T) {
	t.Parallel()
	trees := map[string]*state.File{"two malformed states": treeWithTwoMalformedStates(t)}
	for _, name := range treeFilesForPartialReads() {
		trees[name] = clitest.LoadReport(t, name)
	}

	subtests := newSubtestGroup(t) // the commands mostly wait, so run them all at once
	for name, tree := range trees {
		cluster := serveAndExport(t, tree)
		for _, topic := range sampleOf(cluster.topics) {
			subtests.start(name+" "+topic, func(t *testing.T) { compareLiveWithExport(t, cluster, topic) })
		}
	}
	subtests.wait()
}

func TestPartialReadFindsCollidingTopics(t *testing.T) {
	t.Parallel()
	cluster := serveAndExport(t, treeWithCollidingTopics(t))
	if len(cluster.topics) < 3 {
		t.Fatalf("got the topics %v, want the original and its two copies", cluster.topics)
	}

	subtests := newSubtestGroup(t)
	for _, topic := range sampleOf(cluster.topics) {
		subtests.start(topic, func(t *testing.T) { compareLiveWithExport(t, cluster, topic) })
	}
	subtests.wait()
}

// treeFilesForPartialReads returns the names of the trees whose problem involves several topics. A sweep
// (KSTATE_SWEEP=1) takes the other trees too.
func treeFilesForPartialReads() []string {
	if !rounds.All() {
		return []string{
			"20-isr-only-member-dead.json",
			"40-kraft-controller-left-behind.json",
			"55-topic-znode-null-data.json",
			"58-topic-id-missing.json",
			"67-odd-topic-names.json",
		}
	}

	// With a file, piled-up requests are enough to blame the controller. On a live cluster, they must also
	// be old.
	const differsByDesign = "17-deletion-not-progressing.json"

	var names []string
	paths, _ := filepath.Glob(clitest.Reports + "*.json")
	for _, path := range paths {
		if name := filepath.Base(path); name != differsByDesign {
			names = append(names, name)
		}
	}
	return names
}

// sampleOf returns as many of a cluster's topics as this kind of test run has time for.
func sampleOf(topics []string) []string {
	const quickLimit, thoroughLimit, sweepLimit = 2, 4, 20
	limit := rounds.Tiered(quickLimit, thoroughLimit, sweepLimit)
	return topics[:min(len(topics), limit)]
}

func TestRemedyNamesSideEffectWhenAnotherTopicAlsoBlocksController(t *testing.T) {
	t.Parallel()
	addr := clitest.Serve(t, treeWithTwoMalformedStates(t))

	out := runKstate(t, "why partition wide-00-0 --zookeeper-only --zookeeper", addr)

	checkStdout(t, out, clitest.ExitOK, "brokers will reject the controller's requests for wide-00-1")
	checkContains(t, "stderr", out.Err, "wide-00")
}

func TestStateBelowUnreadableParentIsUnknownNotMissing(t *testing.T) {
	t.Parallel()
	tree := clitest.LoadReport(t, "30-broker-out-of-every-isr.json")
	parent := znode.TopicPartitionsPath("a")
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
		topic := znode.ParsePath(z.Path).Topic
		belongsToTopic := topic != ""
		return belongsToTopic && topic != "wide-00" && topic != "wide-01"
	})
	for i, node := range tree.Znodes {
		if strings.HasSuffix(node.Path, "/partitions/1/state") {
			tree.Znodes[i].Data = []byte("{}")
		}
	}
	return tree
}

// treeWithCollidingTopics returns a cluster with the topic t and two copies of it. The copies have t's
// topic ID, and names that collide with each other.
func treeWithCollidingTopics(t *testing.T) *state.File {
	tree := clitest.LoadReport(t, "35-auto-rebalance-imbalance.json")
	var copies []state.Znode
	for _, node := range tree.Znodes {
		if znode.ParsePath(node.Path).Topic != "t" {
			continue
		}
		for _, name := range []string{"a.twin", "a_twin"} {
			copied := node
			copied.Path = strings.Replace(node.Path, "/topics/t", "/topics/"+name, 1)
			copies = append(copies, copied)
		}
	}
	tree.Znodes = append(tree.Znodes, copies...)
	return tree
}

package cli

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/paste"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/znode"
)

// A tree file is a JSON dump of a cluster's znodes, which commands read with --tree. This file names
// the stored trees that the tests share, and has helpers for making other input files.

// These trees are modeled on reports of real problems.
var (
	healthyTree           = reportFile("52-tls-only-broker-endpoints.json")
	underReplicatedTree   = reportFile("35-auto-rebalance-imbalance.json")
	underMinISRTree       = reportFile("33-under-min-isr.json")
	offlinePartitionsTree = reportFile("20-isr-only-member-dead.json")

	// Topic deletion.
	stuckDeletionTree        = reportFile("01-delete-dead-replica-after-failover.json")
	decommissionedBrokerTree = reportFile("04-delete-decommissioned-broker.json")
	offlineLogDirTree        = reportFile("09-delete-offline-log-dir.json")

	// Elections.
	uncleanTopicTree     = reportFile("21-unclean-enabled-on-topic.json")
	uncleanDefaultTree   = reportFile("22-unclean-enabled-by-cluster-default.json")
	leftoverElectionTree = reportFile("27-preferred-znode-left-behind.json")

	// No working controller.
	crashingControllerTree   = reportFile("07-delete-interrupted-with-reassignment-fields.json")
	stalledControllerTree    = reportFile("17-deletion-not-progressing.json")
	persistentControllerTree = reportFile("41-controller-znode-persistent.json")

	// Damaged or unusual znodes.
	oldBrokerZnodeTree  = reportFile("49-broker-znode-old-format.json")
	malformedTopicTree  = reportFile("56-topic-znode-malformed-json.json")
	missingTopicIDTree  = reportFile("58-topic-id-missing.json")
	unparsableStateTree = reportFile("62-state-znode-unparsable.json")
	oddTopicNamesTree   = reportFile("67-odd-topic-names.json")
)

func reportFile(name string) string { return filepath.Join(clitest.Reports, name) }

// testTree returns the path of one of this package's own trees.
func testTree(name string) string { return filepath.Join("testdata", "trees", name+".json") }

func allReportTrees(t *testing.T) []string {
	t.Helper()
	trees, err := filepath.Glob(reportFile("*.json"))
	if err != nil || len(trees) < 40 {
		t.Fatalf("got %d report trees and error %v, want at least 40", len(trees), err)
	}
	return trees
}

func mustReadFile(t *testing.T, path string) string {
	t.Helper()
	return string(clitest.MustReadFile(t, path))
}

func mustWriteFile(t testing.TB, path, contents string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(contents), 0o600); err != nil {
		t.Fatal(err)
	}
}

// writeTempFile writes a file in a new temporary directory and returns its path.
func writeTempFile(t testing.TB, name, contents string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	mustWriteFile(t, path, contents)
	return path
}

// writeTempDir writes files, given by name and contents, in a new temporary directory and returns its path.
func writeTempDir(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, contents := range files {
		mustWriteFile(t, filepath.Join(dir, name), contents)
	}
	return dir
}

// encodeTree returns the text of a tree file.
func encodeTree(t *testing.T, tree *state.File) string {
	t.Helper()
	var text strings.Builder
	if err := state.Write(&text, tree); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// writeTree writes a temporary tree file and returns its path.
func writeTree(t testing.TB, tree *state.File) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "tree.json")
	if err := writeFile(path, func(w io.Writer) error { return state.Write(w, tree) }); err != nil {
		t.Fatal(err)
	}
	return path
}

// denyAccess returns the text of a tree file in which reading path has failed with NoAuth. The
// znodes below path are left out.
func denyAccess(t *testing.T, treeFile, path string) string {
	t.Helper()
	tree := labtest.LoadTree(t, treeFile)
	denied := tree.Chroot + path
	tree.Znodes = slices.DeleteFunc(tree.Znodes, func(z state.Znode) bool {
		return z.Path == denied || strings.HasPrefix(z.Path, denied+"/")
	})
	tree.Znodes = append(tree.Znodes, state.Znode{Path: denied, Error: "NoAuth"})
	return encodeTree(t, tree)
}

// writeThreeTopicTree writes a tree with the topics jobs, -x and rest, and returns its path.
// Partition 0 of each topic is not led by its preferred leader.
func writeThreeTopicTree(t *testing.T) string {
	t.Helper()
	description := clitest.PastedTopicLine + clitest.PastedHealthyLine +
		strings.ReplaceAll(clitest.PastedHealthyLine, "jobs", "-x") +
		strings.ReplaceAll(clitest.PastedHealthyLine, "jobs", "rest") +
		"Topic: jobs Partition: 1 Leader: 1 Replicas: 1,2 Isr: 1"
	parsed, err := paste.Read(strings.NewReader(description))
	if err != nil {
		t.Fatal(err)
	}

	// Add what kafka-topics --describe doesn't show: brokers, a controller and the standard paths.
	snap, _ := paste.Staged(parsed.Snapshot)
	snap.Apply(model.Znode{Path: znode.ControllerEpochPath, Data: []byte("1")})
	controller := znode.EncodeController(1, 1, 0, 0) // version 1, broker 1
	snap.Apply(model.Znode{Path: znode.ControllerPath, Data: controller, Stat: model.Stat{EphemeralOwner: 1}})
	for _, path := range znode.PersistentPaths() {
		snap.Znodes.Make(path)
	}
	return writeTree(t, snap.File())
}

// A rawTree builds a tree file from literal znode data.
type rawTree []rawZnode

type rawZnode struct {
	Path      string `json:"path"`
	Data      string `json:"data"`
	Ephemeral bool   `json:"ephemeral,omitempty"`
}

func (r *rawTree) add(path, data string) { *r = append(*r, rawZnode{Path: path, Data: data}) }

func (r *rawTree) addEphemeral(path, data string) {
	*r = append(*r, rawZnode{Path: path, Data: data, Ephemeral: true})
}

func (r *rawTree) encode() string {
	text, _ := json.Marshal(map[string]any{"format": 1, "znodes": *r}) // strings and booleans can't fail
	return string(text)
}

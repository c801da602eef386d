package cli

import (
	"archive/zip"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// These tests check that kstate still reads the files of earlier releases. They parse the files as plain
// JSON, so that they don't rely on kstate's own readers.

// releasesDir has a directory for each release, with files that its binary wrote. They never change.
// Each release's tree.json is an export of a cluster with three topics: kept, orders and unclean.
const releasesDir = "testdata/releases/"

const (
	storedReleases = 16
	storedTopics   = 3

	// One release has neither a bundle nor breakpoints.
	storedBundles         = 15
	storedBreakpointFiles = 15
)

// forEachStoredFile runs a subtest for each release's files that match pattern. There must be
// atLeast files, so that a wrong pattern can't pass unnoticed.
func forEachStoredFile(t *testing.T, pattern string, atLeast int, test func(t *testing.T, path string)) {
	paths, _ := filepath.Glob(releasesDir + "*/" + pattern)
	if len(paths) < atLeast {
		t.Fatalf("got %d stored files matching %s, want at least %d", len(paths), pattern, atLeast)
	}
	for _, path := range paths {
		t.Run(strings.TrimPrefix(path, releasesDir), func(t *testing.T) { test(t, path) })
	}
}

type storedTree struct {
	Znodes []map[string]any
	Config map[string]any
}

func decodeJSON[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v in %.300s", err, text)
	}
	return value
}

// hasAllFields reports whether got has every field of want, with the same value.
func hasAllFields(got, want map[string]any) bool {
	for key, v := range want {
		if !reflect.DeepEqual(got[key], v) {
			return false
		}
	}
	return true
}

// reencodeTree returns everything that kstate loads from a tree file. An export would leave out the
// znodes that aren't Kafka's.
func reencodeTree(t *testing.T, path string) string {
	return encodeTree(t, labtest.LoadSnapshot(t, path).File())
}

func TestStoredTreeFiles(t *testing.T) {
	forEachStoredFile(t, "tree.json", storedReleases, func(t *testing.T, path string) {
		want := decodeJSON[storedTree](t, mustReadFile(t, path))
		got := decodeJSON[storedTree](t, reencodeTree(t, path))
		if !slices.EqualFunc(got.Znodes, want.Znodes, hasAllFields) {
			t.Errorf("znodes:\n got %v\nwant %v", got.Znodes, want.Znodes)
		}
		if !hasAllFields(got.Config, want.Config) {
			t.Errorf("config:\n got %v\nwant %v", got.Config, want.Config)
		}

		runKstate(t, "topics list --tree", path).wantExit(exitOK).wantInStdout("kept")
	})
}

func TestStoredLabDataAndAuditLogs(t *testing.T) {
	forEachStoredFile(t, "lab-data", storedReleases, func(t *testing.T, path string) {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(filepath.Dir(path))); err != nil {
			t.Fatal(err)
		}

		cluster := labtest.Start(t, lab.Options{Brokers: 3, DataDir: dir + "/lab-data"})
		cluster.Await("all partitions are online", func(f *frame.Frame) bool {
			allOnline := f.View.PartitionCounts[model.OnlinePartition] == f.View.PartitionCount()
			return f.View.TopicCount == storedTopics && allOnline && labtest.Idle(f)
		})

		addr := cluster.Cluster().Addr()
		checkLabKeptZnodes(t, addr, dir+"/tree.json")
		deleteTopicAndCheckAuditLog(t, addr, dir+"/audit.jsonl")
	})
}

// checkLabKeptZnodes checks that a restarted lab has the topics, configs and cluster ID of a tree file.
func checkLabKeptZnodes(t *testing.T, addr, treeFile string) {
	t.Helper()
	current := dataByPath(t, runKstate(t, "export --out - --zookeeper", addr).stdout)
	for path, want := range dataByPath(t, mustReadFile(t, treeFile)) {
		switch znode.ParsePath(path).Kind {
		case znode.TopicKind, znode.ConfigEntityKind, znode.ClusterIDKind:
			if got, exists := current[path]; !exists || got != want {
				t.Errorf("%s: got %v (exists: %t), want %v", path, got, exists, want)
			}
		}
	}
}

// dataByPath returns the data of each znode in a tree file: a string, or nil if it has none.
func dataByPath(t *testing.T, treeText string) map[string]any {
	data := map[string]any{}
	for _, fields := range decodeJSON[storedTree](t, treeText).Znodes {
		data[fields["path"].(string)] = fields["data"]
	}
	return data
}

// deleteTopicAndCheckAuditLog makes a change, which must append to the release's audit log.
func deleteTopicAndCheckAuditLog(t *testing.T, addr, log string) {
	t.Helper()
	before := mustReadFile(t, log)

	runKstate(t, "topics delete --topic kept --zookeeper", addr, "--yes", "--audit-log", log).wantExit(exitOK)

	added, keptOld := strings.CutPrefix(mustReadFile(t, log), before)
	if !keptOld {
		t.Fatalf("the audit log no longer starts with its old records:\n%s", added)
	}
	if records := clitest.JSONValues[map[string]any](t, added); len(records) == 0 {
		t.Error("got no new records in the audit log")
	}
}

func TestStoredScenarios(t *testing.T) {
	t.Parallel()
	forEachStoredFile(t, "*.kstate", storedReleases, func(t *testing.T, path string) {
		runKstate(t, "run --quiet", path).wantExit(exitOK)
	})
}

func TestStoredBundles(t *testing.T) {
	forEachStoredFile(t, "bundle.zip", storedBundles, func(t *testing.T, path string) {
		replay := runKstate(t, "replay --json", path).wantExit(exitOK)
		checkReplayedInOrder(t, clitest.JSONValues[storedEvent](t, replay.stdout), readBundleEvents(t, path))

		checkPartitionZnodes(t, znodesAtEndOfBundle(t, path), filepath.Dir(path))
	})
}

func znodesAtEndOfBundle(t *testing.T, path string) history.Znodes {
	loaded := clitest.LoadHistory(t, path)
	finalState, _ := loaded.Frame.History.Moment(loaded.LastKnownIndex) // LastKnownIndex is the last record with a known state
	return finalState.Znodes
}

// checkPartitionZnodes compares assignments and states with the tree file in a release's directory.
func checkPartitionZnodes(t *testing.T, got history.Znodes, releaseDir string) {
	t.Helper()
	for path, data := range dataByPath(t, mustReadFile(t, releaseDir+"/tree.json")) {
		kind := znode.ParsePath(path).Kind
		if kind != znode.TopicKind && kind != znode.PartitionStateKind {
			continue
		}

		gotData := decodeJSON[any](t, string(got.Znode(path).Data))
		wantData := decodeJSON[any](t, data.(string))
		if !reflect.DeepEqual(gotData, wantData) {
			t.Errorf("%s: got %v, want %v", path, gotData, wantData)
		}
	}
}

// A storedEvent is a line of a bundle's history, or of its replay.
type storedEvent struct {
	At   int64
	What string
}

func readBundleEvents(t *testing.T, path string) []storedEvent {
	t.Helper()
	bundle, err := zip.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer bundle.Close()
	past, err := fs.ReadFile(bundle, "past.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	return clitest.JSONValues[storedEvent](t, string(past))
}

// checkReplayedInOrder checks that the stored events appear among the replayed ones, in the same order.
func checkReplayedInOrder(t *testing.T, replayed, stored []storedEvent) {
	t.Helper()
	for _, want := range stored {
		i := slices.IndexFunc(replayed, want.isReplayedAs)
		if i < 0 {
			t.Fatalf("the replay lacks %+v", want)
		}
		replayed = replayed[i:] // keeps the match, since the next stored event may be the same
	}
}

// isReplayedAs reports whether got has e's time and contains its text. It ignores an ending such as
// " with assigned replicas 1,2", which differs between releases.
func (e storedEvent) isReplayedAs(got storedEvent) bool {
	text, _, _ := strings.Cut(e.What, " with assigned")
	return got.At == e.At && strings.Contains(got.What, text)
}

// loadBreakpoints loads a copy of a breakpoints file, given its text. It has to be a copy, because
// PersistTo not only reads the file, but also saves later changes to it.
func loadBreakpoints(t *testing.T, text string) *debugger.Breakpoints {
	var breakpoints debugger.Breakpoints
	if err := breakpoints.PersistTo(writeTempFile(t, "breakpoints.json", text)); err != nil {
		t.Fatal(err)
	}
	return &breakpoints
}

func TestStoredBreakpoints(t *testing.T) {
	forEachStoredFile(t, "breakpoints.json", storedBreakpointFiles, func(t *testing.T, path string) {
		saved := mustReadFile(t, path)
		want := decodeJSON[[]struct{ When string }](t, saved)

		loaded := loadBreakpoints(t, saved).List()

		if len(loaded) != len(want) || len(loaded) == 0 {
			t.Fatalf("got %d breakpoints, want %d and at least one", len(loaded), len(want))
		}
		for i, breakpoint := range loaded {
			if breakpoint.When != want[i].When {
				t.Errorf("breakpoint %d: got the condition %q, want %q", i, breakpoint.When, want[i].When)
			}
			if !breakpoint.Stops() {
				t.Errorf("breakpoint %+v does not stop", breakpoint)
			}
		}
	})
}

// Format 7 of tree files added brokers that disagree with ZooKeeper about the controller. In this file,
// /controller was edited to name broker 2, but all brokers still name 1000.
func TestStoredOtherController(t *testing.T) {
	const path = "testdata/format7/tree.json"

	t.Run("audit reports the edit", func(t *testing.T) {
		runKstate(t, "audit --tree", path).wantExit(exitFound).wantInStdout("somebody has edited /controller")
	})

	t.Run("each broker's controller is loaded", func(t *testing.T) {
		cluster := state.ClusterOf(labtest.LoadSnapshot(t, path))
		for id := int32(1); id <= 3; id++ {
			controller, disagrees := cluster.OtherController(id)
			if !disagrees {
				t.Errorf("broker %d agrees with ZooKeeper, want it to name controller 1000", id)
			} else if controller != 1000 {
				t.Errorf("broker %d names controller %d, want 1000", id, controller)
			}
		}
	})

	t.Run("every field is loaded", func(t *testing.T) { checkLoadsEveryField(t, path) })
}

// Format 8 of tree files added hung brokers that aren't registered, and the zxids that suggest an unfinished
// deletion. In this file, such a broker has the last copy of orders.
func TestStoredLastCopy(t *testing.T) {
	const path = "testdata/format8/tree.json"

	t.Run("audit says to save it", func(t *testing.T) {
		runKstate(t, "audit --tree", path).wantExit(exitFound).
			wantInStdout("broker 1 is not registered and may be hung", "1. save a copy of the logs for orders-0 on broker 1")
	})

	t.Run("every field is loaded", func(t *testing.T) { checkLoadsEveryField(t, path) })
}

func checkLoadsEveryField(t *testing.T, path string) {
	t.Helper()
	want := decodeJSON[map[string]any](t, mustReadFile(t, path))
	got := decodeJSON[map[string]any](t, reencodeTree(t, path))
	if !hasAllFields(got, want) {
		t.Errorf("got %v\nwant %v", got, want)
	}
}

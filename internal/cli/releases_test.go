package cli

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// releasesDir has a directory for each release, with files that its binary has written. They never change.
// The tests read them without kstate's own readers, to know what "whole" is.
const releasesDir = "testdata/releases/"

// forEachStoredFile runs a test for each stored file that matches. There must be that many.
func forEachStoredFile(t *testing.T, pattern string, least int, test func(t *testing.T, path string)) {
	paths, _ := filepath.Glob(releasesDir + "*/" + pattern)
	if len(paths) < least {
		t.Fatalf("%d stored files are %s, want %d", len(paths), pattern, least)
	}
	for _, path := range paths {
		t.Run(strings.TrimPrefix(path, releasesDir), func(t *testing.T) { test(t, path) })
	}
}

type storedTree struct {
	Znodes []map[string]any
	Config map[string]any
}

func readStoredTree(t *testing.T, text string) storedTree {
	return clitest.JSONValues[storedTree](t, text)[0]
}

// hasAllFields tells whether an object has all fields of another.
func hasAllFields(got, want map[string]any) bool {
	for key, v := range want {
		if !reflect.DeepEqual(got[key], v) {
			return false
		}
	}
	return true
}

func TestStoredTreeFiles(t *testing.T) {
	forEachStoredFile(t, "tree.json", 13, func(t *testing.T, path string) {
		want, got := readStoredTree(t, string(clitest.Contents(t, path))), readStoredTree(t, clitest.Kstate(t, "export", "--tree", path, "--out", "-").Out)
		if !slices.EqualFunc(got.Znodes, want.Znodes, hasAllFields) || !hasAllFields(got.Config, want.Config) {
			t.Errorf("got %v\nwant %v", got, want)
		}
		clitest.Kstate(t, "topics", "list", "--tree", path).Check(t, exitOK, "kept", "")
	})
}

func readGzipFile(t *testing.T, path string) string {
	z, err := gzip.NewReader(bytes.NewReader(clitest.Contents(t, path)))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// recordedSteps has a text for each input and step of a journal, which its line in a replay must contain.
func recordedSteps(t *testing.T, path string) (texts []string) {
	type line struct {
		Input, Step, Text, Into string
		From                    any
		Moves                   int
		Ops                     []struct{ Op, Path string }
	}
	for _, l := range clitest.JSONValues[line](t, readGzipFile(t, path)) {
		switch {
		case l.Moves > 0:
			texts = append(texts, slices.Repeat([]string{fmt.Sprint(l.From, " -> ", l.Into)}, l.Moves)...)
		case l.Step == "Call" && len(l.Ops) > 0:
			texts = append(texts, l.Ops[0].Op+" "+l.Ops[0].Path)
		case l.Step == "Alarm":
			texts = append(texts, "timer") // these are worded anew from their fields
		case l.Input != "":
			texts = append(texts, "")
		case l.Step != "":
			texts = append(texts, l.Text)
		}
	}
	return texts
}

func TestStoredJournals(t *testing.T) {
	forEachStoredFile(t, "*.journal", 39, func(t *testing.T, path string) {
		clitest.Kstate(t, "replay", path).Check(t, exitOK, "move replica", "")
		l := clitest.LoadPast(t, path)
		h, want := l.Frame.History, recordedSteps(t, path)
		if h.N != len(want)+1 || l.Frame.Doubts > 0 { // one more says that it ends
			t.Fatalf("%d records with %d doubts, want %d", h.N-1, l.Frame.Doubts, len(want))
		}
		for n, text := range want {
			r := h.Record(n)
			_, unread := r.Step.(*journal.Line)
			_, call := r.Step.(*model.Call)
			if unread || r.Step != nil && !strings.Contains(r.Step.String(), text) || call && r.Result == nil && l.Frame.Mode == model.ReplayMode {
				t.Fatalf("record %d is %+v, want %q", n, r, text)
			}
		}
	})
	forEachStoredFile(t, "lab.journal", 13, func(t *testing.T, path string) {
		l := clitest.LoadPast(t, path)
		m, _ := l.Frame.History.Moment(l.Last)
		checkPartitionZnodes(t, m.Znodes, filepath.Dir(path))
		if v := m.View; v.TopicCount != 3 || v.PartitionCounts[model.OnlinePartition] != v.PartitionCount() || len(v.Live()) != 3 || m.Controller.Epoch != 2 {
			t.Errorf("at the end: %d topics, %v partitions, brokers %v, controller %+v", v.TopicCount, v.PartitionCounts, v.Live(), m.Controller)
		}
		clitest.Kstate(t, "history", "partition", "kept-0", path).Check(t, exitOK, "leader 1 -> 3", "")
	})
	forEachStoredFile(t, "scenario.journal", 13, func(t *testing.T, path string) {
		l := clitest.LoadPast(t, path)
		if m, _ := l.Frame.History.Moment(l.Last); m.View.IneligibleReason("orders") != model.OfflineReplicas || m.View.IsLive(3) {
			t.Error("the end does not show the deletion that waits for broker 3")
		}
	})
}

// In this recording, kstate learns the brokers' settings, takes over, and deletes a topic.
func TestJournalFormat2Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format2/control.journal", "ReplicaDeletionSuccessful")
}

// In this recording, the operator abandons a deletion that has shrunk the ISRs, and then a reassignment.
func TestJournalFormat3Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format3/abandoned.journal", "you abandoned the reassignment of visits-0")
}

// In this recording, the operator abandons one deletion, and quits in another whose marker somebody has removed.
func TestJournalFormat4Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format4/abandoned.journal", "kstate resigns")
}

// In this recording, the operator quits in a stepped deletion, so the resignation removes its marker.
func TestJournalFormat5Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format5/abandoned.journal", "call delete /admin/delete_topics/orders")
}

// checkReplaysWhole checks that the engine takes every step of a journal again.
func checkReplaysWhole(t *testing.T, path, text string) {
	clitest.Kstate(t, "replay", path).Check(t, exitOK, text, "")
	l := clitest.LoadPast(t, path)
	if got, want := l.Frame.History.N-1, len(recordedSteps(t, path)); got != want || l.Frame.Doubts > 0 || l.Frame.Mode != model.ReplayMode {
		t.Errorf("%d records with %d doubts in the mode %s, want %d", got, l.Frame.Doubts, l.Frame.Mode, want)
	}
}

// checkPartitionZnodes compares assignments and states with the tree file of a release.
func checkPartitionZnodes(t *testing.T, got model.Znodes, release string) {
	t.Helper()
	for _, z := range readStoredTree(t, string(clitest.Contents(t, release+"/tree.json"))).Znodes {
		path := z["path"].(string)
		if kind := model.ParsePath(path).Kind; kind == model.TopicZnode || kind == model.PartitionStateZnode {
			have, want := clitest.JSONValues[any](t, string(got.Znode(path).Data)), clitest.JSONValues[any](t, z["data"].(string))
			if !reflect.DeepEqual(have, want) {
				t.Errorf("%s is %v, want %v", path, have, want)
			}
		}
	}
}

func TestStoredLabDataAndAuditLogs(t *testing.T) {
	forEachStoredFile(t, "lab-data", 13, func(t *testing.T, path string) {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(filepath.Dir(path))); err != nil {
			t.Fatal(err)
		}
		d := labtest.Start(t, lab.Options{Brokers: 3, DataDir: dir + "/lab-data"})
		d.Await("all is online", func(f *model.Frame) bool {
			return f.View.TopicCount == 3 && f.View.PartitionCounts[model.OnlinePartition] == f.View.PartitionCount() && labtest.Idle(f)
		})
		addr := d.Cluster().Addr()
		now := readStoredTree(t, clitest.Kstate(t, "export", "--zookeeper", addr, "--out", "-").Out)
		for _, z := range readStoredTree(t, string(clitest.Contents(t, dir+"/tree.json"))).Znodes {
			kind := model.ParsePath(z["path"].(string)).Kind
			same := func(x map[string]any) bool { return x["path"] == z["path"] && x["data"] == z["data"] }
			if (kind == model.TopicZnode || kind == model.ConfigEntityZnode || kind == model.ClusterIDZnode) && !slices.ContainsFunc(now.Znodes, same) {
				t.Errorf("the lab has lost %v", z)
			}
		}

		log := dir + "/audit.jsonl"
		before := string(clitest.Contents(t, log))
		clitest.Kstate(t, "topics", "delete", "--topic", "kept", "--zookeeper", addr, "--yes", "--audit-log", log).Check(t, exitOK, "", "")
		if added, kept := strings.CutPrefix(string(clitest.Contents(t, log)), before); !kept || len(clitest.JSONValues[map[string]any](t, added)) == 0 {
			t.Errorf("the audit log was not continued: %s", added)
		}
	})
}

func TestStoredScenarios(t *testing.T) {
	t.Parallel()
	forEachStoredFile(t, "*.kstate", 13, func(t *testing.T, path string) { clitest.Kstate(t, "run", "--quiet", path).Check(t, exitOK, "", "") })
}

func TestStoredBundles(t *testing.T) {
	forEachStoredFile(t, "bundle.zip", 12, func(t *testing.T, path string) {
		z, err := zip.OpenReader(path)
		if err != nil {
			t.Fatal(err)
		}
		defer z.Close()
		past, err := fs.ReadFile(z, "past.jsonl")
		if err != nil {
			t.Fatal(err)
		}
		type line struct {
			At   int64
			What string
		}
		listed := clitest.Kstate(t, "replay", "--json", path)
		listed.Check(t, exitOK, "", "")
		got := clitest.JSONValues[line](t, listed.Out)
		for _, want := range clitest.JSONValues[line](t, string(past)) {
			i := slices.IndexFunc(got, func(l line) bool {
				return l.At == want.At && strings.Contains(l.What, strings.Split(want.What, " with assigned")[0])
			})
			if i < 0 && want.What != "" {
				t.Fatalf("the replay lacks %+v", want)
			}
			got = got[max(i, 0):]
		}
		l := clitest.LoadPast(t, path)
		m, _ := l.Frame.History.Moment(l.Last)
		checkPartitionZnodes(t, m.Znodes, filepath.Dir(path))
	})
}

func TestStoredBreakpoints(t *testing.T) {
	forEachStoredFile(t, "breakpoints.json", 12, func(t *testing.T, path string) {
		saved, copied := clitest.Contents(t, path), filepath.Join(t.TempDir(), "breakpoints.json")
		if err := os.WriteFile(copied, saved, 0o600); err != nil {
			t.Fatal(err)
		}
		var all debugger.Breakpoints
		if err := all.PersistTo(copied); err != nil || len(all.List()) != bytes.Count(saved, []byte(`"when"`)) || len(all.List()) == 0 {
			t.Fatalf("%v: %+v", err, all.List())
		}
		for _, b := range all.List() {
			if !bytes.Contains(saved, []byte(`"`+b.When+`"`)) || !b.Stops() {
				t.Errorf("%+v was not saved so", b)
			}
		}
	})
}

// In this file, /controller was edited to name broker 2, and all brokers name the one before it.
func TestStoredOtherController(t *testing.T) {
	const path = "testdata/format7/tree.json"
	clitest.Kstate(t, "audit", "--tree", path).Check(t, exitFound, "somebody has edited /controller", "")
	for id := int32(1); id <= 3; id++ {
		if named, other := state.ClusterOf(labtest.LoadSnapshot(t, path)).OtherController(id); !other || named != 1000 {
			t.Errorf("broker %d names broker %d as the controller, want 1000", id, named)
		}
	}
	want := clitest.JSONValues[map[string]any](t, string(clitest.Contents(t, path)))[0]
	if got := clitest.JSONValues[map[string]any](t, clitest.Kstate(t, "export", "--tree", path, "--out", "-").Out)[0]; !hasAllFields(got, want) {
		t.Errorf("got %v\nwant %v", got, want)
	}
}

package ui

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A golden test compares its output with a file in the repository. After an intended change, run
//
//	go test ./ui -update
//
// to rewrite the files, and review the diff.

var update = flag.Bool("update", false, "rewrite the golden files and docs/keys.md")

// goldenTests lists the tests that compare their output with golden files.
var goldenTests = []string{
	"TestLargeElectionIsCountedByOutcome",
	"TestReplayShowsWhenPartitionLostItsLeader",
	"TestPlanDialogPictures",
	"TestDialogs",
	"TestStepViewExplainsEachKindOfElection",
	"TestFiltersDocument",
	"TestInspectAtEachSize",
	"TestKeysDocument",
	"TestPictures",
	"TestRecordDetail",
	"TestElectionDialogPictures",
	"TestHomeShowsKRaftMigrationOnlyWhileItExists",
	"TestReorderDialogPictures",
	"TestScenarioPictures",
	"TestTooSmallTerminalShowsMessage",
	"TestViews",
	"TestWhyPane",
}

// A stale name in goldenTests would go unnoticed, because a -run pattern that matches nothing passes.
func TestGoldenTestsExist(t *testing.T) {
	files, err := filepath.Glob("*_test.go")
	if err != nil {
		t.Fatal(err)
	}
	var sources strings.Builder
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		sources.Write(data)
	}

	for _, name := range goldenTests {
		if !strings.Contains(sources.String(), "\nfunc "+name+"(") {
			t.Errorf("goldenTests lists %s, but there is no such test", name)
		}
	}
}

// limitUpdateToGoldenTests makes -update run only goldenTests, unless -run chooses others.
func limitUpdateToGoldenTests() {
	flag.Parse()
	if !*update || flag.Lookup("test.run").Value.String() != "" {
		return
	}
	if err := flag.Set("test.run", "^("+strings.Join(goldenTests, "|")+")$"); err != nil {
		panic(err)
	}
}

// checkGolden compares got with the file testdata/NAME.txt.
func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	checkGoldenFile(t, filepath.Join("testdata", name+".txt"), got)
}

// checkGoldenFile compares got with the file at path. With -update, it writes the file instead.
func checkGoldenFile(t *testing.T, path, got string) {
	t.Helper()
	test, _, _ := strings.Cut(t.Name(), "/")
	if !slices.Contains(goldenTests, test) {
		t.Errorf("add %s to goldenTests, or -update will skip it", test)
	}

	if *update {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}

	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (run with -update to write it)", err)
	}
	if got != string(want) {
		t.Errorf("%s differs. If the change is right, run go test ./ui -update and read the diff.\n%s",
			path, describeDifference(got, string(want)))
	}
}

// describeDifference shows the first few lines in which two texts differ, and counts all such lines.
func describeDifference(got, want string) string {
	const maxShown = 5
	gotLines := strings.Split(got, "\n")
	wantLines := strings.Split(want, "\n")

	var b strings.Builder
	differing := 0
	for i := range max(len(gotLines), len(wantLines)) {
		gotLine := lineAt(gotLines, i)
		wantLine := lineAt(wantLines, i)
		if gotLine == wantLine {
			continue
		}
		differing++
		if differing <= maxShown {
			fmt.Fprintf(&b, "line %d\n  got  %s\n  want %s\n", i+1, gotLine, wantLine)
		}
	}
	fmt.Fprintf(&b, "%d lines differ", differing)
	return b.String()
}

func lineAt(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return "(no such line)"
}

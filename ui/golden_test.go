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

var update = flag.Bool("update", false, "rewrite the golden files and docs/keys.md")

// goldenTests are the tests that have golden files.
var goldenTests = []string{
	"TestALargeElectionIsCountedByOutcome",
	"TestAReplayOfZooKeepersData",
	"TestConsentIsTyped",
	"TestDialogs",
	"TestEachElectionHasItsStory",
	"TestFiltersDocument",
	"TestInspectAtEachSize",
	"TestKeysDocument",
	"TestPictures",
	"TestRecordDetail",
	"TestTheElectionDialog",
	"TestTheGraphOfAMigration",
	"TestTheReorderDialogs",
	"TestTheScreenOfAScenario",
	"TestTooSmall",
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

// limitUpdate makes -update run only goldenTests, unless -run chooses others.
func limitUpdate() {
	flag.Parse()
	if !*update || flag.Lookup("test.run").Value.String() != "" {
		return
	}
	if err := flag.Set("test.run", "^("+strings.Join(goldenTests, "|")+")$"); err != nil {
		panic(err)
	}
}

// checkGolden compares a text with a file in testdata.
func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	checkGoldenFile(t, filepath.Join("testdata", name+".txt"), got)
}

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
		t.Errorf("%s differs. If the change is right, run go test ./ui -update and read the diff.\n%s", path, differingLines(got, string(want)))
	}
}

// differingLines shows the first lines that are not the same in both texts.
func differingLines(got, want string) string {
	const shown = 5
	gots := strings.Split(got, "\n")
	wants := strings.Split(want, "\n")
	var b strings.Builder
	differ := 0
	for i := range max(len(gots), len(wants)) {
		line := func(lines []string) string {
			if i < len(lines) {
				return lines[i]
			}
			return "(no such line)"
		}
		if line(gots) == line(wants) {
			continue
		}
		differ++
		if differ <= shown {
			fmt.Fprintf(&b, "line %d\n  got  %s\n  want %s\n", i+1, line(gots), line(wants))
		}
	}
	return fmt.Sprintf("%s%d lines differ", b.String(), differ)
}

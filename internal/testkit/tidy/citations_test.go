package tidy

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// testCitation matches the name of a test, benchmark or fuzz target. After "-run " or before
// "...", the name is a prefix that stands for a family of tests, as in "TestEachOracleOf...".
var testCitation = regexp.MustCompile(`(-run )?\b((?:Test|Benchmark|Fuzz)[A-Z]\w*)(\.\.\.)?`)

// Every test that a document or the Makefile names must exist. A stale name is easy to miss, because
// go test passes if -run matches nothing.
func TestCitedTestsExist(t *testing.T) {
	declared := testFuncNames(t)
	documents := slices.Concat(
		mustGlob(t, "*.md"), mustGlob(t, "docs/*.md"), mustGlob(t, "docs/dev/*.md"), mustGlob(t, "Makefile"),
	)

	citations := 0
	for _, document := range documents {
		for _, match := range testCitation.FindAllStringSubmatch(mustReadFile(t, document), -1) {
			cited := match[2]
			isPrefix := match[1] != "" || match[3] != ""
			exists := slices.ContainsFunc(declared, func(name string) bool {
				return name == cited || (isPrefix && strings.HasPrefix(name, cited))
			})
			if !exists {
				t.Errorf("%s cites %s, but there is no such test", document, cited)
			}
			citations++
		}
	}
	if citations == 0 {
		t.Error("found no test names in any document")
	}
}

// testFuncNames returns the names of all functions in test files, without methods.
func testFuncNames(t *testing.T) []string {
	var names []string
	for _, file := range goFiles(t) {
		if !file.isTest() {
			continue
		}
		for _, fn := range file.funcs() {
			if fn.Recv == nil {
				names = append(names, fn.Name.Name)
			}
		}
	}
	return names
}

package tidy

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// kafkaMap is the document that says where kstate implements each part of Kafka's controller, and
// which tests check it.
const kafkaMap = "docs/dev/kafka-map.md"

var (
	// caseReference matches a test with a case, such as `TestCases/case`. Its group is the case.
	caseReference = regexp.MustCompile("`Test\\w+/([^`]+)`")

	// fileReference matches `dir/file.go`, optionally followed by functions such as "(first, second)".
	// Its groups are the file and the list of functions.
	fileReference = regexp.MustCompile("`([A-Za-z0-9_/.-]+\\.(?:go|md))`(?: \\(([A-Za-z0-9_, ]+)\\))?")
)

// Every file, function and case that the document mentions must exist. TestCitedTestsExist checks the
// names of the tests.
func TestKafkaMapReferencesExist(t *testing.T) {
	funcsByFile := declaredFuncs(t)
	cases := caseNames(t)

	document := mustReadFile(t, filepath.Join(root, kafkaMap))
	for i, line := range strings.Split(document, "\n") {
		location := fmt.Sprintf("%s:%d", kafkaMap, i+1)

		for _, match := range caseReference.FindAllStringSubmatch(line, -1) {
			if pattern := match[1]; !hasCase(cases, pattern) {
				t.Errorf("%s: there is no case %s", location, pattern)
			}
		}

		for _, match := range fileReference.FindAllStringSubmatch(line, -1) {
			file, funcList := match[1], match[2]
			if _, err := os.Stat(filepath.Join(root, file)); err != nil {
				t.Errorf("%s: there is no %s", location, file)
			}
			if funcList == "" {
				continue
			}
			for name := range strings.SplitSeq(funcList, ", ") {
				if !slices.Contains(funcsByFile[file], name) {
					t.Errorf("%s: there is no function %s in %s", location, name, file)
				}
			}
		}
	}
}

// declaredFuncs returns the names of the functions and methods in each file, except test files.
func declaredFuncs(t *testing.T) map[string][]string {
	funcsByFile := map[string][]string{}
	for _, file := range goFiles(t) {
		if file.isTest() {
			continue
		}
		for _, fn := range file.funcs() {
			funcsByFile[file.path] = append(funcsByFile[file.path], fn.Name.Name)
		}
	}
	return funcsByFile
}

// caseNames returns the names of the subtests of the engine's TestCases, which come from testdata.
func caseNames(t *testing.T) []string {
	var names []string
	for _, dir := range []string{"engine/testdata", "internal/cluster/state/testdata", "engine/testdata/derived"} {
		// A scenario file contains a list of cases.
		for _, path := range mustGlob(t, dir+"/scenarios/*.json") {
			var cases []struct{ ID string }
			if err := json.Unmarshal([]byte(mustReadFile(t, path)), &cases); err != nil {
				t.Fatalf("%s: %v", path, err)
			}
			for _, c := range cases {
				names = append(names, c.ID)
			}
		}

		// A report is a single case, named after its file.
		for _, path := range mustGlob(t, dir+"/reports/*.json") {
			names = append(names, strings.TrimSuffix(filepath.Base(path), ".json"))
		}
	}
	return names
}

// hasCase reports whether any name matches the pattern, which may end with * to match a prefix.
func hasCase(names []string, pattern string) bool {
	if prefix, isWildcard := strings.CutSuffix(pattern, "*"); isWildcard {
		return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, prefix) })
	}
	return slices.Contains(names, pattern)
}

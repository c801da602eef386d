package model

// Breakpoints accept only the names in EventNames and RequestNames. These tests compare the two lists
// with the source code, so that a new event or request can't be forgotten.

import (
	"os"
	"regexp"
	"testing"
)

func TestEventNamesListsEveryEvent(t *testing.T) {
	checkEqual(t, "EventNames", EventNames, namesInSource(t, "event.go", "String"))
}

func TestRequestNamesListsEveryRequest(t *testing.T) {
	want := []string{
		new(LeaderAndIsrRequest).Kind().String(),
		new(UpdateMetadataRequest).Kind().String(),
		new(StopReplicaRequest).Kind().String(),
	}
	want = append(want, namesInSource(t, "admin_request.go", "RequestName")...)

	checkEqual(t, "RequestNames", RequestNames, want)
}

// namesInSource finds each method with the given name in a Go file, and returns the first word of its
// first string literal. For example, it finds "Startup" in
//
//	func (*Startup) String() string { return "Startup" }
func namesInSource(t *testing.T, file, method string) []string {
	t.Helper()
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	pattern := regexp.MustCompile(`\*\w+\) ` + method + `\(\) string\s+\{[^"]*"(\w+)`)
	var names []string
	for _, match := range pattern.FindAllSubmatch(source, -1) {
		names = append(names, string(match[1]))
	}
	return names
}

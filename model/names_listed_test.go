package model

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

// A breakpoint on a name that is not listed would be refused.
func TestAllEventsAndRequestsAreListed(t *testing.T) {
	for _, c := range []struct {
		file, method  string
		first, listed []string
	}{
		{"event.go", "String", nil, EventNames},
		{"admin_request.go", "RequestName", []string{new(LeaderAndIsrRequest).Kind().String(), new(UpdateMetadataRequest).Kind().String(), new(StopReplicaRequest).Kind().String()}, RequestNames},
	} {
		code, err := os.ReadFile(c.file)
		if err != nil {
			t.Fatal(err)
		}
		names := c.first
		for _, m := range regexp.MustCompile(`\*\w+\) `+c.method+`\(\) string\s+\{[^"]*"(\w+)`).FindAllSubmatch(code, -1) {
			names = append(names, string(m[1]))
		}
		if !slices.Equal(names, c.listed) {
			t.Errorf("%s has %q, but lists %q", c.file, names, c.listed)
		}
	}
}

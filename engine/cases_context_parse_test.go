package engine

import (
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kstate/model"
)

// Some cases of testdata/scenarios/engine_facts.json describe changes to the controller's in-memory state in
// words. This file reads them, and cases_context_test.go applies them.

// topicOrPartitionName matches a topic such as "A" or a partition such as "A-0".
var topicOrPartitionName = regexp.MustCompile(`\b[A-Z](-\d+)?\b`)

// parseContextChange reads the description of a change. Each branch has a sample.
func parseContextChange(t *testing.T, text string) contextChange {
	change := contextChange{names: topicOrPartitionName.FindAllString(text, -1)}
	switch {
	case strings.HasPrefix(text, "assign "): // assign A-0 and B-0 to [1,2,3]
		_, list, _ := strings.Cut(text, " to ")
		change.kind = assignReplicas
		mustReadCase(t, json.Unmarshal, []byte(list), &change.replicas)
	case strings.HasPrefix(text, "leader "): // leader of A-0 is 1
		_, id, _ := strings.Cut(text, " is ")
		change.kind = changeLeader
		change.leader = int32(mustParse(t, strconv.Atoi, id))
	case strings.HasSuffix(text, " has no leader"): // A-0 has no leader
		change.kind = changeLeader
		change.leader = model.NoLeader
	case strings.HasPrefix(text, "queue "): // queue A and B for deletion
		change.kind = queueForDeletion
	case strings.HasPrefix(text, "remove "): // remove A, then B
		change.kind = removeTopics
	default:
		t.Fatalf("unknown change %q", text)
	}
	return change
}

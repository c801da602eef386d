package cli

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model/finding"
)

// Each report tree is a JSON dump of a cluster's znodes. Its "expect" object says what
// kstate audit --json must print for it.

// An auditOutput is the part of kstate audit --json that the report trees describe.
type auditOutput struct {
	Controller  any              `json:"controller"`
	LiveBrokers any              `json:"live_brokers"`
	Topics      any              `json:"topics"`
	Partitions  any              `json:"partitions"`
	Problems    []map[string]any `json:"problems"`
}

// An auditExpectation is the "expect" object of a report tree. Fields that it omits aren't checked.
type auditExpectation struct {
	auditOutput
	NoProblems    []string `json:"no_problems"`    // kinds of findings that must not appear
	ProblemsExact bool     `json:"problems_exact"` // every warning or error must be of a kind in Problems
}

func TestAuditMatchesEveryReportTree(t *testing.T) {
	for _, tree := range allReportTrees(t) {
		t.Run(filepath.Base(tree), func(t *testing.T) {
			var file struct{ Expect auditExpectation }
			if err := json.Unmarshal(clitest.MustReadFile(t, tree), &file); err != nil {
				t.Fatal(err)
			}
			want := file.Expect

			result := runKstate(t, "audit --json --tree", tree)
			var got auditOutput
			result.mustDecodeJSON(&got)

			checkAuditField(t, "controller", got.Controller, want.Controller)
			checkAuditField(t, "live_brokers", got.LiveBrokers, want.LiveBrokers)
			checkAuditField(t, "topics", got.Topics, want.Topics)
			checkAuditField(t, "partitions", got.Partitions, want.Partitions)
			checkFindings(t, got.Problems, want)
			if slices.ContainsFunc(got.Problems, isWarningOrError) {
				result.wantExit(exitFound)
			} else {
				result.wantExit(exitOK)
			}
		})
	}
}

func checkAuditField(t *testing.T, name string, got, want any) {
	t.Helper()
	if want != nil && !matchesJSON(want, got) {
		t.Errorf("%s: got %v, want %v", name, got, want)
	}
}

// checkFindings checks that every expected finding is present, and that there is no false alarm.
func checkFindings(t *testing.T, findings []map[string]any, want auditExpectation) {
	t.Helper()
	expectedKinds := map[string]bool{}
	for _, wanted := range want.Problems {
		expectedKinds[fmt.Sprint(wanted["kind"])] = true
		if !slices.ContainsFunc(findings, func(got map[string]any) bool { return matchesJSON(wanted, got) }) {
			t.Errorf("missing finding: %v", wanted)
		}
	}

	for _, fields := range findings {
		kind := fmt.Sprint(fields["kind"])
		if fields["severity"] == "" || fields["text"] == "" {
			t.Errorf("finding without a severity or a text: %v", fields)
		}
		unlisted := want.ProblemsExact && isWarningOrError(fields) && !expectedKinds[kind]
		if unlisted || slices.Contains(want.NoProblems, kind) {
			t.Errorf("false alarm: %v", fields)
		}
	}
}

func isWarningOrError(fields map[string]any) bool {
	return fields["severity"] != string(finding.SeverityInfo)
}

// matchesJSON reports whether two decoded JSON values match. Objects in got may have additional
// fields. Arrays must have the same elements, in any order.
func matchesJSON(want, got any) bool {
	switch want := want.(type) {
	case map[string]any:
		object, ok := got.(map[string]any)
		for key, value := range want {
			ok = ok && matchesJSON(value, object[key])
		}
		return ok
	case []any:
		array, _ := got.([]any)
		return slices.Equal(sortedStrings(array), sortedStrings(want))
	default:
		return reflect.DeepEqual(got, want)
	}
}

func sortedStrings(values []any) []string {
	var texts []string
	for _, value := range values {
		texts = append(texts, fmt.Sprint(value))
	}
	slices.Sort(texts)
	return texts
}

func TestAuditBySeverity(t *testing.T) {
	runKstate(t, "audit --severity error --tree", underReplicatedTree).
		wantExit(exitOK).wantInStdout("No findings at").wantInStderr("hides")
	runKstate(t, "audit --severity error --tree", offlinePartitionsTree).
		wantExit(exitFound).wantInStdout("broker 2 is down").wantInStderr("hides")
}

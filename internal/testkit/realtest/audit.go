//go:build real

package realtest

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// AwaitFinding runs kstate audit until a finding of the given kind is present, or absent if wantPresent is
// false. It returns the last such finding that it saw. A finding that is wanted must have a remedy.
func AwaitFinding(t *testing.T, c *realkafka.Cluster, kind string, wantPresent bool) model.Finding {
	t.Helper()
	var finding model.Finding
	var auditTime time.Duration
	wait.For(t, fmt.Sprintf("presence of the finding %s is %t", kind, wantPresent), func() bool {
		start := time.Now()
		output := clitest.Kstate(t, "audit", "--json", "--zookeeper", c.Connect())
		auditTime = time.Since(start)

		var report struct{ Problems []model.Finding }
		if err := json.Unmarshal([]byte(output.Out), &report); err != nil {
			t.Fatalf("decode the audit: %v in %s%s", err, output.Out, output.Err)
		}
		i := slices.IndexFunc(report.Problems, func(f model.Finding) bool { return f.Kind == kind })
		if i < 0 {
			return !wantPresent
		}
		finding = report.Problems[i]
		return wantPresent
	})

	if wantPresent {
		t.Logf("%s, in %v: %s; %+v", kind, auditTime.Round(time.Millisecond), finding.Text, finding.Fix)
		if len(finding.Fix) == 0 {
			t.Fatalf("got no remedy for %s, want at least one", kind)
		}
	}
	return finding
}

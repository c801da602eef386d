package audit

import (
	"os"
	"testing"

	"kstate/internal/testkit/testmain"
)

// Most tests in this package break a small cluster, run a command on it, and check the output.
// They share these files:
//
//   - cluster_test.go, cluster_responses_test.go and cluster_changes_test.go build clusters.
//   - damage_test.go has a change for most kinds of finding.
//   - saved_snapshots_test.go loads broken clusters from testdata.
//   - helpers_test.go and why_helpers_test.go run commands, and want_helpers_test.go checks their output.
//   - monitor_helpers_test.go runs the dashboard's Monitor.
//   - sampling_test.go picks the cases of slow tests.

func TestMain(m *testing.M) {
	const parallelTests = 2
	os.Exit(testmain.Run(m, parallelTests))
}

//go:build unix

package terminal_test

import (
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// A partition has two of its three replicas in sync, which is enough by Kafka's default. If kstate is
// given min.insync.replicas=3, the dashboard must report that the partition rejects producers.
func TestDashboardsUseGivenSettings(t *testing.T) {
	t.Parallel()
	tests := []struct {
		mode      string
		modeFlags func(*testing.T) []string
	}{
		{"admin", func(t *testing.T) []string { return []string{"--audit-log", filepath.Join(t.TempDir(), "audit.log")} }},
		{"control", func(t *testing.T) []string { return []string{"--listener", "127.0.0.1:" + clitest.FreePort(t)} }},
	}
	for _, tt := range tests {
		t.Run(tt.mode, func(t *testing.T) {
			t.Parallel()
			clitest.RunWithConfigFlags(t, "min.insync.replicas=3", func(t *testing.T, settingFlags ...string) {
				addr := clitest.Serve(t, labtest.LoadTree(t, clitest.TreeFile(t, "two-of-three-in-sync")))
				args := slices.Concat([]string{tt.mode, "--zookeeper", addr}, tt.modeFlags(t), settingFlags)

				pane := clitest.OpenPane(t, 120, 30, args...)

				waitForText(pane, "1 rejects acks=all", clitest.RefusesProducers)
			})
		})
	}
}

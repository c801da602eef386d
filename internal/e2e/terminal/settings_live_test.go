//go:build unix

package terminal_test

import (
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// By Kafka's default, two replicas in sync are enough: see TestCommandsUseGivenSettings.
func TestScreensJudgeByTheGivenSettings(t *testing.T) {
	t.Parallel()
	for mode, own := range map[string]func(t *testing.T) []string{
		"admin":   func(t *testing.T) []string { return []string{"--audit-log", filepath.Join(t.TempDir(), "audit.log")} },
		"control": func(t *testing.T) []string { return []string{"--listener", "127.0.0.1:" + clitest.FreePort(t)} },
	} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			clitest.EachWayToGive(t, "min.insync.replicas=3", func(t *testing.T, flags ...string) {
				address := clitest.Serve(t, labtest.LoadTree(t, clitest.TreeFile(t, "two-of-three-in-sync")))
				p := clitest.OpenPane(t, 120, 30, slices.Concat([]string{mode, "--zookeeper", address}, own(t), flags)...)
				p.Await(clitest.Timeout, "the finding", clitest.Holding("1 rejects acks=all", clitest.RefusesProducers))
			})
		})
	}
}

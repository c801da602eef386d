package lab_test

import (
	"slices"
	"testing"

	"kstate/internal/cluster/observe"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// ZooKeeper doesn't show the brokers' static settings, so the user gives them to kstate with --override
// or --properties.

// With Kafka's default setting, the deletion in this tree would be waiting for a broker instead.
func TestWatchUsesGivenSettings(t *testing.T) {
	t.Parallel()
	clitest.RunWithConfigFlags(t, "delete.topic.enable=false", func(t *testing.T, flags ...string) {
		addr := clitest.Serve(t, labtest.LoadTree(t, clitest.Testdata+"promised/stuck.json"))

		watch := clitest.StartRedirected(t, append([]string{"watch", "--zookeeper", addr}, flags...)...)

		watch.Await(clitest.Timeout, "that the setting blocks the deletion", func(e observe.Event) bool {
			return e.Type == observe.DeletionEvent && slices.Equal(e.BlockedBy, []string{"config:delete.topic.enable"})
		})
	})
}

// Each phrase must appear with the setting and not without it, for a tree file and a live cluster alike.
func TestCommandsUseGivenSettings(t *testing.T) {
	t.Parallel()
	const (
		shrunkISRTree = "two-of-three-in-sync"
		minISR3       = "min.insync.replicas=3"
		allowUnclean  = model.UncleanSetting + "=true"
	)
	tests := []struct{ tree, line, setting, wantPhrase string }{
		{shrunkISRTree, "audit", minISR3, clitest.RefusesProducers},
		{shrunkISRTree, "why partition t-0", minISR3, "acks=all"},
		{shrunkISRTree, "topics describe", minISR3, "UnderMinIsr: 1"},
		{offlinePartitionTree, "audit --json", allowUnclean, "unclean-election-imminent"},
		{offlinePartitionTree, "why partition payments-0", allowUnclean, "the next election will lose records"},
		{offlinePartitionTree, "failover --json", allowUnclean, `"leader_recovery_state": 1`},
		{offlinePartitionTree, "state --json", "delete.topic.enable=false", `"enabled":false`},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			sources := map[string]string{"--tree": clitest.TreeFile(t, tt.tree), "--zookeeper": serveTree(t, tt.tree)}
			for flag, source := range sources {
				out := runKstate(t, tt.line, flag, source)
				checkOmits(t, "the default output for "+flag, out.Out, tt.wantPhrase)

				out = runKstate(t, tt.line, flag, source, "--override", tt.setting)
				checkContains(t, "the output for "+flag+" with "+tt.setting, out.Out, tt.wantPhrase)
			}
		})
	}
}

// "kstate bundle" uses the ZooKeeper address in --properties only if the journal lacks the znodes.
func TestBundleConnectsOnlyIfJournalHasNoTree(t *testing.T) {
	t.Parallel()
	tests := []struct{ name, journal, zooKeeperConnect string }{
		{"journal without a tree", "observe.journal", serveTree(t, healthyTree)},
		{"journal with a tree", "lab.journal", "not an address"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			out := runKstate(t, "bundle",
				"--journal", clitest.Testdata+"releases/2847ee3/"+tt.journal,
				"--properties", writeTempFile(t, "server.properties", "zookeeper.connect="+tt.zooKeeperConnect),
				"--out", tempPath(t, "b.zip"))
			checkStderr(t, out, clitest.ExitOK, "written")
		})
	}
}

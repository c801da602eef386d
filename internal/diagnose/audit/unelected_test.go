package audit

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/texttest"
)

// If a controller hangs while a partition's last in-sync replica returns, that partition stays offline, and nothing
// else in ZooKeeper shows the hang. Stopping another broker would then take all the partitions that it leads offline.

// unelectedCluster returns a cluster in which t-0 has no leader, although its only replica, on broker 3, is up.
func unelectedCluster() *cluster {
	return clusterWith(withStaticMinISR(1), withTopic("t", replicas(3), noLeader, isr(3)))
}

// withDirOfT0Failed makes broker 3 report a failed log directory, and no log for t-0.
func withDirOfT0Failed(c *cluster) {
	c.deleteLogs("t", 1, 2, 3)
	c.response(3).Dirs = append(c.response(3).Dirs, state.LogDir{Path: "/failed", Failed: true})
}

func TestIfDownIsUnknownWhileAnInSyncReplicaIsNotElected(t *testing.T) {
	const undecided = "unknown: cannot tell whether it is safe to stop broker 2: " +
		"the controller has not elected leaders for t, so it may have stopped"

	tests := []struct {
		name       string
		change     func(*cluster)
		wantPrefix string
	}{
		{"the brokers were not queried", noChange, undecided},
		{"the replica has its log", withBrokersQueried, undecided},
		{"the replica's log directory has failed", withDirOfT0Failed, safeToStop},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := unelectedCluster()
			tt.change(c)

			live := runRules(t, c.snapshotAfter(time.Hour))
			wantPrefix(t, stopVerdict(t, live, 2), tt.wantPrefix)

			saved := runRules(t, c.Snapshot)
			wantPrefix(t, stopVerdict(t, saved, 2), tt.wantPrefix)
		})
	}
}

func TestWhyControllerNamesThePartitionsThatItHasNotElected(t *testing.T) {
	c := unelectedCluster()
	c.setTopic("v", replicas(2), noLeader, isr(2))

	late := mustExplain(t, mustAudit(t, c.snapshotAfter(time.Hour)), "controller")
	texttest.CheckInOrder(t, late.Answer, "may have stopped working", "has not elected a leader for t-0, v-0")
	wantEqual(t, "Undecided after an hour", late.Undecided, true)

	early := mustExplain(t, mustAudit(t, c.snapshotAfter(time.Second)), "controller")
	wantAbsent(t, early.Answer, "may have stopped")
	wantEqual(t, "Undecided after a second", early.Undecided, false)
}

// The simulated controller always works, so a restart looks harmless on the copy.
func TestRestartWarnsWhileAnInSyncReplicaIsNotElected(t *testing.T) {
	text := commandText(t, unelectedCluster().snapshotAfter(time.Hour), "why partition t-0")

	texttest.CheckInOrder(t, text, "move the controller", "restart broker 2", "so it may have stopped")
}

// The remedies of a group of findings are chosen by its first, so the two causes must not share a group.
func TestOfflinePartitionsWithDifferentCausesGetTheirOwnRemedies(t *testing.T) {
	c := unelectedCluster()
	c.setTopic("v", replicas(4), noLeader, isr(4)) // broker 4 is down
	withDirOfT0Failed(c)

	result := runAudit(t, c.snapshotAfter(time.Hour))

	wantRemedy := map[string]string{"t-0": "log directory", "v-0": "start broker 4"}
	for _, f := range result.Findings {
		if f.Is(rules.OfflinePartition) {
			texttest.CheckInOrder(t, fmt.Sprint(f.Remedies), wantRemedy[f.Partition])
			delete(wantRemedy, f.Partition)
		}
	}
	wantEqual(t, "offline partitions without a finding", len(wantRemedy), 0)
}

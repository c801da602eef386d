package migrate

import (
	"fmt"
	"testing"
)

// RollbackFacts checks whether a migration to KRaft may be rolled back, and returns any obstacle and warnings.
// These tests check what keeps a rollback from doing harm. observationWith (see znode_helpers_test.go)
// returns a healthy cluster with the given znodes, each written as "PATH DATA".

// observeRunningMigration returns a migration in which a KRaft controller has taken over, and /migration
// says that the metadata has been copied. No broker or controller has been queried.
func observeRunningMigration(t *testing.T, changes ...string) Observation {
	t.Helper()
	return observationWith(t, append([]string{kraftController, copyDone}, changes...)...)
}

// A rollback has to raise /controller_epoch above every KRaft epoch, wherever that is recorded.
func TestBackFindsHighestKRaftEpoch(t *testing.T) {
	znodes := []string{
		`/controller {"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":99}`,
		`/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":99,"kraft_metadata_offset":178,"kraft_metadata_epoch":2}`,
	}
	for _, znode := range znodes {
		if got := RollbackFacts(observationWith(t, znode)).HighestEpoch; got != 99 {
			t.Errorf("with %s: HighestEpoch = %d, want 99", znode, got)
		}
	}
}

func TestBackIsRefusedDuringDualWrite(t *testing.T) {
	t.Run("brokers were not queried", func(t *testing.T) {
		seen := observeRunningMigration(t)
		seen.Cluster.SetDualWrite(true)

		checkContains(t, RollbackFacts(seen).Obstacle, "Stop the KRaft controllers. Then run kstate migrate back")
	})

	t.Run("broker is in KRaft mode", func(t *testing.T) {
		seen := observeRunningMigration(t)
		seen.Cluster.SetDualWrite(true)
		seen.Nodes = map[int32]*Node{9: {ID: 9, Mode: KRaftMode}}

		checkContains(t, RollbackFacts(seen).Obstacle, "broker 9 still runs in KRaft mode")
	})
}

func TestBackWarnsIfNoControllerWasQueried(t *testing.T) {
	seen := observeRunningMigration(t)
	seen.Cluster.SetDualWrite(false)

	checkContains(t, fmt.Sprint(RollbackFacts(seen).Warnings), "can't see whether a KRaft controller is running")
}

func TestBackSaysHowToFindControllers(t *testing.T) {
	brokerIn := func(mode Mode) map[int32]*Node { return map[int32]*Node{1: {ID: 1, Mode: mode}} }
	tests := []struct {
		name   string
		znodes []string
		nodes  map[int32]*Node
		want   string // a part of Unverified, or "" if that must be empty
	}{
		{name: "brokers were not queried", want: "Pass --bootstrap-server"},
		{name: "brokers hide their settings", nodes: brokerIn(HybridMode), want: "--properties"},
		{name: "KRaft is in charge", znodes: []string{kraftController}, nodes: brokerIn(ZooKeeperMode), want: "--properties"},
		{name: "broker without the flag holds KRaft back", nodes: brokerIn(ZooKeeperMode)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			seen := observationWith(t, tt.znodes...)
			seen.Nodes = tt.nodes

			got := RollbackFacts(seen).Unverified

			if tt.want == "" && got != "" {
				t.Errorf("Unverified = %q, want none", got)
			}
			checkContains(t, got, tt.want)
		})
	}
}

func TestBackWarnsOfUnregisteredBrokers(t *testing.T) {
	t.Run("brokers were not queried", func(t *testing.T) {
		seen := observeRunningMigration(t, deleted("/brokers/ids"))

		checkContains(t, fmt.Sprint(RollbackFacts(seen).Warnings), "if you have finalized the migration, don't go back")
	})

	t.Run("no broker responded", func(t *testing.T) {
		seen := observeRunningMigration(t, deleted("/brokers/ids"))
		seen.Nodes = map[int32]*Node{} // they were queried, without any result

		checkContains(t, fmt.Sprint(RollbackFacts(seen).Warnings), "did not answer, and may only run in ZooKeeper mode")
		checkContains(t, RollbackFacts(seen).Obstacle, "no broker answers")
	})
}

// A /migration that is left over from an earlier attempt makes the controller skip the copy. It then deletes
// all topics from ZooKeeper before dual write begins. From then on, a rollback would find no topics.
func TestSkippedCopyBlocksRollbackOnceDualWriteBegins(t *testing.T) {
	const topicsAreGone = "restore them first"
	observeSkippedCopy := func(t *testing.T) Observation {
		const epoch, offset = 2, 100 // the log hasn't reached the offset in /migration
		seen := observeRunningMigration(t)
		seen.Quorum = controllerThatSkippedCopy(epoch, offset).quorum()
		return seen
	}

	t.Run("before dual write", func(t *testing.T) {
		seen := observeSkippedCopy(t)
		seen.Cluster.SetDualWrite(false)

		rollbackVerdict := StatusOf(seen).Back

		checkAbsent(t, rollbackVerdict.Reason, topicsAreGone)
	})

	t.Run("in dual write", func(t *testing.T) {
		seen := observeSkippedCopy(t)
		seen.Cluster.SetDualWrite(true)

		rollbackVerdict := StatusOf(seen).Back

		checkContains(t, rollbackVerdict.Reason, topicsAreGone)
	})
}

package migrate

import (
	"fmt"
	"strings"
	"testing"
)

// These tests check what keeps a rollback from doing harm. They start from a healthy cluster in which
// the changes kraftController and copyDone (see znode_helpers_test.go) stand for a running migration.

// A rollback has to raise /controller_epoch above every KRaft epoch, wherever that is recorded.
func TestBackFindsHighestKRaftEpoch(t *testing.T) {
	znodes := []string{
		`/controller {"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":99}`,
		`/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":99,"kraft_metadata_offset":178,"kraft_metadata_epoch":2}`,
	}
	for _, znode := range znodes {
		if got := Back(observationWith(t, znode)).HighestEpoch; got != 99 {
			t.Errorf("with %s: HighestEpoch = %d, want 99", znode, got)
		}
	}
}

func TestBackIsRefusedDuringDualWrite(t *testing.T) {
	tests := []struct {
		name         string
		brokers      map[int32]*Node
		wantObstacle string
	}{
		{"brokers were not queried", nil, "stop all KRaft controllers first"},
		{"broker is in KRaft mode", map[int32]*Node{9: {ID: 9, Mode: KRaftMode}}, "says what to do first"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			seen := observationWith(t, kraftController, copyDone)
			seen.Cluster.SetDualWrite(true)
			seen.Nodes = tt.brokers

			checkInOrder(t, Back(seen).Obstacle, tt.wantObstacle)
		})
	}
}

func TestBackWarnsIfNoControllerWasQueried(t *testing.T) {
	seen := observationWith(t, kraftController, copyDone)
	seen.Cluster.SetDualWrite(false)

	checkInOrder(t, fmt.Sprint(Back(seen).Warnings), "can't see whether a KRaft controller is running")
}

func TestBackWarnsOfUnregisteredBrokers(t *testing.T) {
	tests := []struct {
		name        string
		brokers     map[int32]*Node
		wantWarning string
	}{
		{"brokers were not queried", nil, "if you have finalized the migration"},
		{"no broker responded", map[int32]*Node{}, "start it in ZooKeeper mode only"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			seen := observationWith(t, kraftController, copyDone, deleted("/brokers/ids"))
			seen.Nodes = tt.brokers

			checkInOrder(t, fmt.Sprint(Back(seen).Warnings), tt.wantWarning)
		})
	}
}

// If the copy was skipped, the topics are deleted by the time dual write begins, even if kstate has
// not seen them go.
func TestSkippedCopyBlocksRollbackOnceDualWriteBegins(t *testing.T) {
	controller := loneController{Answers: true, Ready: true, Epoch: 2, Offset: 100, Copied: new(false)}
	for _, dualWrite := range []bool{false, true} {
		seen := observationWith(t, kraftController, copyDone)
		seen.Cluster.SetDualWrite(dualWrite)
		seen.Quorum = controller.quorum()

		reason := StatusOf(seen).Back.Reason

		if blocked := strings.Contains(reason, "restore them first"); blocked != dualWrite {
			t.Errorf("with dual write %t: blocked = %t, want %[1]t: %[3]s", dualWrite, blocked, reason)
		}
	}
}

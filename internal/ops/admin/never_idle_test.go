package admin

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
)

// clusterWithLoop returns a cluster in which a new controller never becomes idle: t is marked for deletion, which waits
// for broker 3, while all replicas of t-0 are being removed.
func clusterWithLoop() *state.Snapshot {
	removingT0 := znodes{"/brokers/topics/t": `{"partitions":{"0":[1,2],"1":[2,3]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAg",` +
		`"adding_replicas":{},"removing_replicas":{"0":[1,2]},"version":3}`}
	return testCluster(removingT0, markedForDeletion("t"), brokerDown(3)).Snapshot()
}

func TestControllerMoveIsRefusedIfTheNextIsNeverIdle(t *testing.T) {
	plan := mustPrepare(t, clusterWithLoop(), planControllerMove)

	checkContains(t, "refusal", plan.Refused(), whatif.NeverIdle)
}

func TestTakeoverWarnsIfItWouldNeverBeIdle(t *testing.T) {
	admin := newOfflineAdmin(t, clusterWithLoop())
	admin.Engine = idleEngine{}

	operation, err := admin.TakeOver()
	if err != nil {
		t.Fatal(err)
	}

	checkContains(t, "warnings", joinLines(operation.Plan().WarningTexts()), whatif.NeverIdle)
}

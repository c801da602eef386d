package migrate

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/znode"
)

// A wrong address may lead kstate to the nodes of another cluster. These tests check that it notices
// this by the cluster ID. The fake brokers belong to cluster "ours", and the fake controllers to "theirs".

func TestBrokersOfAnotherClusterAreRejected(t *testing.T) {
	const anyLeaderEpoch = 0
	broker := startMetadataBroker(t, anyLeaderEpoch, namesZKController)
	fromZooKeeper := queryInputs{clusterID: "staging"}

	err := observeNodesWith(t.Context(), newPlaintextClient(t, broker), &Observation{}, fromZooKeeper)

	texttest.CheckInOrder(t, fmt.Sprint(err), broker, "another cluster id (ours) than ZooKeeper (staging)")
}

// The same controller is queried in three situations, which the functions below describe.
func TestControllersOfAnotherClusterAreDetected(t *testing.T) {
	tests := []struct {
		name          string
		describeError int16 // the controller's error code for DescribeCluster
		wantShownID   string
	}{
		{name: "controller reveals its cluster ID", wantShownID: "theirs"},
		{name: "controller hides it", describeError: kerr.ClusterAuthorizationFailed.Code, wantShownID: hiddenClusterID},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			controller := startTheirController(t, tt.describeError)

			t.Run("ZooKeeper has the same ID", func(t *testing.T) { testControllerOfSameCluster(t, controller) })
			t.Run("before a takeover", func(t *testing.T) { testForeignControllerIsLeftAlone(t, controller, tt.wantShownID) })
			t.Run("after a takeover", func(t *testing.T) { testForeignControllerIsError(t, controller) })
		})
	}
}

// If ZooKeeper has the controller's cluster ID, kstate gives its usual advice.
func testControllerOfSameCluster(t *testing.T, controller string) {
	seen := observeBeforeTakeover(t, controller, "theirs")

	status := statusOnOneLine(t, StatusOf(seen))
	rollbackObstacle := RollbackFacts(seen).Obstacle

	checkContains(t, status, "The new controllers wait until all brokers are ready")
	checkAbsent(t, status, "another cluster id")
	checkContains(t, rollbackObstacle, "Stop controller 3001")
}

// The controller may be serving another cluster, so kstate must not simply advise stopping or restarting it.
func testForeignControllerIsLeftAlone(t *testing.T, controller, wantShownID string) {
	seen := observeBeforeTakeover(t, controller, "ours")

	status := statusOnOneLine(t, StatusOf(seen))
	rollbackObstacle := RollbackFacts(seen).Obstacle

	texttest.CheckInOrder(t, status,
		"controller 3001 at "+controller+" has another cluster id ("+wantShownID+") than ZooKeeper (ours)",
		"Next: check whether you meant",
		"if the controllers serve no other cluster, stop controller 3001",
		"--cluster-id=ours")
	checkAbsent(t, status, "Go back: yes", "restart controller")
	checkAbsent(t, rollbackObstacle, "Stop controller")
}

// Once a KRaft controller has taken over our ZooKeeper, a foreign one can only mean a wrong address.
func testForeignControllerIsError(t *testing.T, controller string) {
	ourBrokers := connectToMetadataBroker(t, namesZKController)
	inputs := queryInputs{
		clusterID:           "ours",
		kraftOwnsController: true,
		fileSettings:        map[string]string{votersSetting: "3001@" + controller},
	}

	err := observeNodesWith(t.Context(), ourBrokers, &Observation{}, inputs)

	checkContains(t, fmt.Sprint(err), controller+" has another cluster id")
}

// startTheirController starts a fake controller of cluster "theirs". Even if it hides that ID, it
// rejects a Fetch request that names another one.
func startTheirController(t *testing.T, describeError int16) (address string) {
	return startFakeNode(t, func(req kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.DescribeCluster, kmsg.Fetch)
		case *kmsg.DescribeClusterResponse:
			resp.ClusterID = "theirs"
			resp.ErrorCode = describeError
		case *kmsg.FetchResponse:
			fetch := req.(*kmsg.FetchRequest)
			if *fetch.ClusterID != "theirs" {
				resp.ErrorCode = kerr.InconsistentClusterID.Code
			}
		}
	})
}

// observeBeforeTakeover observes a migration whose brokers are ready. It waits for the KRaft controller at
// the given address, which lacks the migration flag. ZooKeeper has the given cluster ID.
func observeBeforeTakeover(t *testing.T, controller, clusterID string) Observation {
	justBegun := moment{owner: zkController, migration: migrationInitial, age: time.Second, modes: bothHybrid}
	seen := justBegun.observation()
	seen.Cluster.Apply(model.Znode{Path: znode.ClusterIDPath, Data: znode.EncodeClusterID(clusterID)})
	seen.Quorum.Controllers = Controllers{{ID: 3001, Address: controller, Contact: Answered, Flag: new(withoutFlag)}}
	seen.suspectedEarlier = []Danger{Stalled} // a stall is reported only when it is seen a second time

	// This queries the controller for its cluster ID.
	seen.Quorum.markForeignControllers(t.Context(), newPlaintextClient(t, controller), clusterID)
	return seen
}

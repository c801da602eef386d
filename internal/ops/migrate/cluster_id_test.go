package migrate

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A wrong address may lead kstate to the nodes of another cluster. These tests check that it notices
// this by the cluster ID. The fake brokers belong to cluster "ours", and the fake controllers to "theirs".

func TestBrokersOfAnotherClusterAreRejected(t *testing.T) {
	broker := startMetadataBroker(t, 0, namesZKController)

	err := observeNodesWith(t.Context(), newPlaintextClient(t, broker), &Observation{}, queryInputs{clusterID: "staging"})

	checkInOrder(t, fmt.Sprint(err), broker, "another cluster id (ours) than ZooKeeper (staging)")
}

func TestControllersOfAnotherClusterAreDetected(t *testing.T) {
	tests := []struct {
		name          string
		describeError int16 // the controller's error code for DescribeCluster
		wantShownID   string
	}{
		{name: "controller reveals its cluster ID", wantShownID: "theirs"},
		{name: "controller hides it", describeError: kerr.ClusterAuthorizationFailed.Code, wantShownID: hiddenID},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			controller := startTheirController(t, tt.describeError)

			// If ZooKeeper has the same cluster ID, the controller is treated as usual.
			seen := observeBeforeTakeover(t, controller, "theirs")
			text := statusOnOneLine(t, StatusOf(seen))
			checkInOrder(t, text, "wait")
			checkAbsent(t, text, "another cluster id")
			checkInOrder(t, Back(seen).Obstacle, "stop all")

			// Otherwise, kstate must not advise stopping or restarting it.
			seen = observeBeforeTakeover(t, controller, "ours")
			text = statusOnOneLine(t, StatusOf(seen))
			checkInOrder(t, text,
				"controller 3001 at "+controller+" has another cluster id ("+tt.wantShownID+") than ZooKeeper (ours)",
				"Next: check whether", "Only if", "with cluster id ours")
			checkAbsent(t, text, "stop the KRaft controllers", "restart it")
			checkAbsent(t, Back(seen).Obstacle, "stop all")

			// After a takeover, the mismatch is an error.
			err := observeNodesWith(t.Context(), connectToMetadataBroker(t, namesZKController), &Observation{}, queryInputs{
				clusterID:           "ours",
				kraftOwnsController: true,
				fileSettings:        map[string]string{votersSetting: "3001@" + controller},
			})
			checkInOrder(t, fmt.Sprint(err), controller+" has another cluster id")
		})
	}
}

// startTheirController starts a fake controller of cluster "theirs".
func startTheirController(t *testing.T, describeError int16) (address string) {
	return startFakeNode(t, func(req kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.DescribeCluster, kmsg.Fetch)
		case *kmsg.DescribeClusterResponse:
			resp.ClusterID = "theirs"
			resp.ErrorCode = describeError
		case *kmsg.FetchResponse:
			if *req.(*kmsg.FetchRequest).ClusterID != "theirs" {
				resp.ErrorCode = kerr.InconsistentClusterID.Code
			}
		}
	})
}

// observeBeforeTakeover observes a migration that waits for the controller at the given address, with
// clusterID in ZooKeeper. An earlier check has suspected a stall, so this one can confirm it.
func observeBeforeTakeover(t *testing.T, controller, clusterID string) Observation {
	seen := moment{owner: zkController, migration: migrationInitial, age: time.Second, modes: bothHybrid}.observation()
	seen.Cluster.Apply(model.Znode{Path: model.ClusterIDPath, Data: model.EncodeClusterID(clusterID)})
	seen.Quorum.Controllers = Controllers{{ID: 3001, Address: controller, Contact: Answered, Flag: new(false)}}
	seen.Quorum.markForeignControllers(t.Context(), newPlaintextClient(t, controller), clusterID)
	seen.SuspectedEarlier = []Danger{Stalled}
	return seen
}

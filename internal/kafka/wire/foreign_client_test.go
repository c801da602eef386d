package wire

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/model"
)

// franz-go's admin client must find the controller through Metadata, and then be able to use it.
// The test plays the controller, node 1001 of mixedCluster (see metadata_test.go).
func TestFranzGoAdminClientIsServed(t *testing.T) {
	// The controller's endpoint is known only once the server is listening.
	var self atomic.Pointer[model.Broker]
	server := startServer(t, func(o *ServerOptions) {
		o.Cluster = func() Cluster {
			cluster := mixedCluster()
			cluster.Self = self.Load()
			return cluster
		}
	})
	self.Store(&model.Broker{ID: 1001, Endpoints: []model.Endpoint{plaintextEndpoint("PLAINTEXT", server.addr)}})

	client, err := kgo.NewClient(kgo.SeedBrokers(server.addr.String()), kgo.ClientID("foreign"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()

	metadata, err := admin.Metadata(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if metadata.Controller != 1001 {
		t.Fatalf("got controller %d, want 1001", metadata.Controller)
	}
	checkEqual(t, "brokers", metadata.Brokers.NodeIDs(), []int32{1, 2, 1001})
	wantTopics := []string{"__consumer_offsets", "elsewhere", "fine", "half", "leaderless"}
	checkEqual(t, "topics", metadata.Topics.Names(), wantTopics)

	t.Run("ElectLeaders", func(t *testing.T) {
		tp := model.TP("leaderless", 0)
		requests := replyInBackground(server, &model.ElectLeadersResponse{Results: []model.ElectionResult{
			{TopicPartition: tp, Error: model.ErrEligibleLeadersNotAvailable, Why: "no replica is online"},
		}})

		results, err := admin.ElectLeaders(ctx, kadm.ElectLiveReplica, kadm.TopicsSet{"leaderless": {0: {}}})
		if err != nil {
			t.Fatal(err)
		}

		request := waitFor(t, requests, "the request").(*model.ElectLeaders)
		checkEqual(t, "election type", request.Type, model.UncleanElection)
		checkEqual(t, "partitions", request.Partitions, []model.TopicPartition{tp})
		result := results["leaderless"][0]
		checkErrorContains(t, result.Err, "ELIGIBLE_LEADERS_NOT_AVAILABLE")
		checkEqual(t, "message", result.ErrMessage, "no replica is online")
	})

	t.Run("ListPartitionReassignments", func(t *testing.T) {
		want := model.ReplicaAssignment{Replicas: []int32{3, 1, 2}, Adding: []int32{3}, Removing: []int32{2}}
		requests := replyInBackground(server, &model.ListPartitionReassignmentsResponse{
			Partitions: []model.Reassignment{{TopicPartition: model.TP("fine", 0), ReplicaAssignment: want}},
		})

		results, err := admin.ListPartitionReassignments(ctx, kadm.TopicsSet{"fine": {0: {}}})
		if err != nil {
			t.Fatal(err)
		}

		request := waitFor(t, requests, "the request").(*model.ListPartitionReassignments)
		checkEqual(t, "All", request.All, false)
		checkEqual(t, "number of partitions", len(request.Partitions), 1)
		result := results["fine"][0]
		checkEqual(t, "replicas", result.Replicas, want.Replicas)
		checkEqual(t, "adding", result.AddingReplicas, want.Adding)
		checkEqual(t, "removing", result.RemovingReplicas, want.Removing)
	})

	t.Run("AlterPartitionReassignments", func(t *testing.T) {
		requests := replyInBackground(server, &model.AlterPartitionReassignmentsResponse{
			Partitions: []model.PartitionError{{TopicPartition: model.TP("fine", 0)}},
		})
		var assignments kadm.AlterPartitionAssignmentsReq
		assignments.Assign("fine", 0, []int32{2, 3})

		results, err := admin.AlterPartitionAssignments(ctx, assignments)
		if err != nil {
			t.Fatal(err)
		}

		request := waitFor(t, requests, "the request").(*model.AlterPartitionReassignments)
		checkEqual(t, "target", mustBeSingle(t, request.Partitions).Target, []int32{2, 3})
		checkEqual(t, "partition error", results.Error(), nil)
	})
}

// replyInBackground replies to the controller's next request with response, and delivers that
// request on the returned channel.
func replyInBackground(server *testServer, response model.Response) <-chan model.Request {
	requests := make(chan model.Request, 1)
	go func() {
		asked := <-server.controllerRequests
		requests <- asked.Request
		server.replyTo(asked, response)
	}()
	return requests
}

package wire

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests check the responses to Metadata and DescribeCluster, which the server builds from its
// view of the cluster. The rig is in server_helpers_test.go. The number passed to send and
// roundTrip is the request's version.

// mixedCluster returns a cluster with a topic in each state that Metadata distinguishes. Broker 1
// is shutting down, so its replicas count as offline. Broker 3 lacks the PLAINTEXT listener. The
// controller, 1001, is not a broker.
func mixedCluster() Cluster {
	c := model.NewCluster()
	addBroker := func(id int32, listeners ...string) {
		broker := model.Broker{ID: id}
		for _, listener := range listeners {
			endpoint := model.Endpoint{Listener: listener, Protocol: "PLAINTEXT", Host: fmt.Sprintf("b%d", id), Port: 9092}
			broker.Endpoints = append(broker.Endpoints, endpoint)
		}
		c.PutBroker(broker)
	}
	addBroker(1, "PLAINTEXT", "INTERNAL")
	addBroker(2, "PLAINTEXT", "INTERNAL")
	addBroker(3, "INTERNAL")

	const uninitialized = -9 // a partition that has no leadership state yet
	topics := []struct {
		name    string
		id      byte
		leaders []int32 // by partition
	}{
		{"fine", 1, []int32{1}},
		{"leaderless", 2, []int32{model.NoLeader}},
		{"elsewhere", 3, []int32{3}},
		{"new", 4, []int32{uninitialized, uninitialized}},
		{"half", 5, []int32{uninitialized, 2}},
		{"queued", 6, []int32{1}},
		{"__consumer_offsets", 7, []int32{1}},
	}
	for _, topic := range topics {
		c.AddTopic(topic.name)
		c.PutTopicID(topic.name, model.Uuid{topic.id})
		for partition, leader := range topic.leaders {
			tp := model.TP(topic.name, int32(partition))
			c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2, 3}})
			if leader != uninitialized {
				c.PutLeadership(tp, newLeadership(model.LeaderAndIsr{Leader: leader, LeaderEpoch: 1, ISR: []int32{1, 2}}))
			}
		}
	}
	c.QueueTopicDeletion("queued")

	inFailedDir := model.Replica{TopicPartition: model.TP("fine", 0), Broker: 2}
	c.PutReplicaState(inFailedDir, model.OnlineReplica)
	c.SetOfflineDir(inFailedDir, true)
	c.SetShuttingDown(1, true)

	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "kstate", Port: 1}
	self := &model.Broker{ID: 1001, Rack: "r", Endpoints: []model.Endpoint{endpoint}}
	return Cluster{View: c.Freeze(), ControllerID: 1001, Self: self}
}

func withMixedCluster(o *ServerOptions) { o.Cluster = mixedCluster }

func TestMetadataDescribesTopics(t *testing.T) {
	const wantBrokers = "1=b1:9092 2=b2:9092 1001=kstate:1 controller 1001"
	server := startServer(t, withMixedCluster)

	tests := []struct {
		name       string
		request    *kmsg.MetadataRequest
		version    int16
		wantTopics []string
	}{
		{
			name:    "null list means all topics",
			request: kmsg.NewPtrMetadataRequest(),
			version: 12,
			wantTopics: []string{
				"__consumer_offsets id=7 NONE internal; partition 0 NONE leader=1 offline=[1]",
				"elsewhere id=3 NONE; partition 0 LISTENER_NOT_FOUND leader=-1 offline=[1]",
				"fine id=1 NONE; partition 0 NONE leader=1 offline=[1 2]",
				"half id=5 NONE; partition 1 NONE leader=2 offline=[1]",
				"leaderless id=2 NONE; partition 0 LEADER_NOT_AVAILABLE leader=-1 offline=[1]",
			},
		},
		{
			name:    "empty list means no topics",
			request: newMetadataRequestByName(),
			version: 12,
		},
		{
			name:       "old version has no LISTENER_NOT_FOUND",
			request:    newMetadataRequestByName("elsewhere"),
			version:    5,
			wantTopics: []string{"elsewhere id=0 NONE; partition 0 LEADER_NOT_AVAILABLE leader=-1 offline=[1]"},
		},
		{
			name:    "unknown, invalid and repeated names",
			request: newMetadataRequestByName("nope", "no/pe", "new", "queued", "nope", "__transaction_state"),
			version: 12,
			wantTopics: []string{
				"nope id=0 UNKNOWN_TOPIC_OR_PARTITION",
				"no/pe id=0 INVALID_TOPIC_EXCEPTION",
				"new id=0 UNKNOWN_TOPIC_OR_PARTITION",
				"queued id=0 UNKNOWN_TOPIC_OR_PARTITION",
				"__transaction_state id=0 UNKNOWN_TOPIC_OR_PARTITION internal",
			},
		},
		{
			name:    "known, deleted, unknown and repeated IDs",
			request: newMetadataRequestByID(model.Uuid{1}, model.Uuid{6}, model.Uuid{99}, model.Uuid{1}),
			version: 12,
			wantTopics: []string{
				"fine id=1 NONE; partition 0 NONE leader=1 offline=[1 2]",
				"<null> id=6 UNKNOWN_TOPIC_ID",
				"<null> id=99 UNKNOWN_TOPIC_ID",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			response := roundTrip[*kmsg.MetadataResponse](server.connect(t), tt.request, tt.version)

			checkEqual(t, "brokers", describeBrokers(response), wantBrokers)
			checkEqual(t, "topics", describeTopics(response), tt.wantTopics)
		})
	}
}

func TestMetadataVersion0TreatsEmptyListAsAllTopics(t *testing.T) {
	client := startServer(t, withMixedCluster).connect(t)

	response := roundTrip[*kmsg.MetadataResponse](client, newMetadataRequestByName(), 0)

	checkEqual(t, "number of topics", len(response.Topics), 5)
}

func TestMetadataRejectsTopicIDsBeforeVersion12(t *testing.T) {
	client := startServer(t, withMixedCluster).connect(t)
	request := newMetadataRequestByID(model.Uuid{1}, model.Uuid{6}, model.Uuid{99}, model.Uuid{1})

	response := roundTrip[*kmsg.MetadataResponse](client, request, 11)

	checkEqual(t, "brokers", describeBrokers(response), "controller -1")
	checkEqual(t, "topics, with empty names", describeTopics(response), []string{
		" id=1 INVALID_REQUEST",
		" id=6 INVALID_REQUEST",
		" id=99 INVALID_REQUEST",
		" id=1 INVALID_REQUEST",
	})
}

// On INTERNAL, broker 3 is reachable but the controller isn't.
func TestAdvertisedBrokersDependOnListener(t *testing.T) {
	server := startServer(t, withMixedCluster)
	client := connectTo(t, server.mustListen(t, "INTERNAL", nil))

	metadata := roundTrip[*kmsg.MetadataResponse](client, newMetadataRequestByName("elsewhere"), 12)
	checkEqual(t, "Metadata brokers", describeBrokers(metadata), "1=b1:9092 2=b2:9092 3=b3:9092 controller 1001")
	checkEqual(t, "Metadata topics", describeTopics(metadata),
		[]string{"elsewhere id=3 NONE; partition 0 NONE leader=3 offline=[1]"})

	cluster := roundTrip[*kmsg.DescribeClusterResponse](client, kmsg.NewPtrDescribeClusterRequest(), 1)
	checkEqual(t, "DescribeCluster brokers", len(cluster.Brokers), 3)
	checkEqual(t, "DescribeCluster controller", cluster.ControllerID, -1)
}

func TestDescribeClusterListsControllerAmongBrokers(t *testing.T) {
	client := startServer(t, withMixedCluster).connect(t)

	response := roundTrip[*kmsg.DescribeClusterResponse](client, kmsg.NewPtrDescribeClusterRequest(), 1)

	checkEqual(t, "ControllerID", response.ControllerID, 1001)
	checkEqual(t, "EndpointType", response.EndpointType, 1) // brokers
	if len(response.Brokers) != 3 {
		t.Fatalf("got brokers %+v, want 1, 2 and 1001", response.Brokers)
	}
	checkEqual(t, "controller's host", response.Brokers[2].Host, "kstate")
	checkEqual(t, "controller's rack", response.Brokers[2].Rack, new("r"))
}

func TestDescribeClusterRejectsOtherEndpointTypes(t *testing.T) {
	client := startServer(t, withMixedCluster).connect(t)
	tests := []struct {
		name         string
		endpointType int8
		want         string
	}{
		{"KRaft controllers", 2, "MISMATCHED_ENDPOINT_TYPE"},
		{"unknown type", 3, "UNSUPPORTED_ENDPOINT_TYPE"},
	}
	for _, tt := range tests {
		request := kmsg.NewPtrDescribeClusterRequest()
		request.EndpointType = tt.endpointType

		response := roundTrip[*kmsg.DescribeClusterResponse](client, request, 1)

		checkEqual(t, tt.name, codeName(response.ErrorCode), tt.want)
		if response.ErrorMessage == nil {
			t.Errorf("%s: got no error message, want one", tt.name)
		}
	}
}

// A client replaces its list of brokers with the response, so an empty one would cut it off from
// the cluster. Closing the connection makes it try another broker.
func TestServerWithoutBrokersServesOnlyControllerRequests(t *testing.T) {
	views := map[string]*model.View{"no view": nil, "empty view": model.NewCluster().Freeze()}
	anyBrokerAPIs := []kmsg.Key{
		kmsg.Metadata, kmsg.DescribeCluster, kmsg.ApiVersions,
		kmsg.FindCoordinator, kmsg.InitProducerID, kmsg.AlterUserSCRAMCredentials,
	}
	for name, view := range views {
		t.Run(name, func(t *testing.T) {
			server := startServer(t, func(o *ServerOptions) {
				o.Cluster = func() Cluster { return Cluster{View: view, Self: &model.Broker{ID: 1000}} }
			})

			for _, key := range anyBrokerAPIs {
				client := server.connect(t)
				client.send(key.Request(), 0)
				if frame := client.readFrame(); frame != nil {
					t.Errorf("%s: got response %x, want the connection closed", key.Name(), frame)
				}
			}

			server.connect(t).send(kmsg.NewPtrAlterPartitionRequest(), 0)
			server.nextRequest(t)
		})
	}
}

// newMetadataRequestByName returns a request whose list of topics may be empty, but is not null.
func newMetadataRequestByName(names ...string) *kmsg.MetadataRequest {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{}
	for _, name := range names {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	return request
}

func newMetadataRequestByID(ids ...model.Uuid) *kmsg.MetadataRequest {
	request := kmsg.NewPtrMetadataRequest()
	for _, id := range ids {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{TopicID: id})
	}
	return request
}

func describeBrokers(response *kmsg.MetadataResponse) string {
	var text strings.Builder
	for _, broker := range response.Brokers {
		fmt.Fprintf(&text, "%d=%s:%d ", broker.NodeID, broker.Host, broker.Port)
	}
	fmt.Fprintf(&text, "controller %d", response.ControllerID)
	return text.String()
}

// describeTopics returns a line for each topic, with its name, the first byte of its ID, its error
// code and its partitions.
func describeTopics(response *kmsg.MetadataResponse) []string {
	var lines []string
	for _, topic := range response.Topics {
		name := "<null>"
		if topic.Topic != nil {
			name = *topic.Topic
		}
		line := fmt.Sprintf("%s id=%d %s", name, topic.TopicID[0], codeName(topic.ErrorCode))
		if topic.IsInternal {
			line += " internal"
		}
		for _, p := range topic.Partitions {
			line += fmt.Sprintf("; partition %d %s leader=%d offline=%v",
				p.Partition, codeName(p.ErrorCode), p.Leader, p.OfflineReplicas)
		}
		lines = append(lines, line)
	}
	return lines
}

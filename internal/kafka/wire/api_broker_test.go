package wire

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// Clients take the controller for an ordinary broker, so it must respond like a broker that has no
// replicas. The rig is in server_helpers_test.go. The number that follows a request is its version.

func newProduceRequest(topic string, partition int32, acks int16) *kmsg.ProduceRequest {
	request := kmsg.NewPtrProduceRequest()
	request.Acks = acks
	request.Topics = []kmsg.ProduceRequestTopic{{
		Topic:      topic,
		Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: partition}},
	}}
	return request
}

func TestProduceGetsNotLeaderError(t *testing.T) {
	const acksAll = -1
	server := startServer(t)
	for version := int16(3); version <= 9; version++ {
		t.Run(fmt.Sprint("v", version), func(t *testing.T) {
			client := server.connect(t)

			response := roundTrip[*kmsg.ProduceResponse](client, newProduceRequest("a", 3, acksAll), version)

			topic := mustBeSingle(t, response.Topics)
			checkEqual(t, "topic", topic.Topic, "a")
			checkEqual(t, "partition", topic.Partitions[0].Partition, 3)
			checkCode(t, "partition", topic.Partitions[0].ErrorCode, model.ErrNotLeaderOrFollower)
			client.expectOpen()
		})
	}
}

// The producer expects no response, so only a closed connection can signal the error.
func TestProduceWithoutAcksClosesConnection(t *testing.T) {
	const acksNone = 0
	client := startServer(t).connect(t)
	client.send(newProduceRequest("a", 3, acksNone), 9)
	client.expectClosed()
}

func TestFetchGetsNotLeaderError(t *testing.T) {
	server := startServer(t)
	request := kmsg.NewPtrFetchRequest()
	request.Topics = []kmsg.FetchRequestTopic{{
		Topic:      "a",
		TopicID:    topicIDA,
		Partitions: []kmsg.FetchRequestTopicPartition{{Partition: 3}},
	}}

	for _, version := range []int16{4, 11, 12, 13, 16} {
		t.Run(fmt.Sprint("v", version), func(t *testing.T) {
			client := server.connect(t)

			response := roundTrip[*kmsg.FetchResponse](client, request, version)

			topic := mustBeSingle(t, response.Topics)
			if version < 13 {
				checkEqual(t, "topic", topic.Topic, "a")
			} else {
				checkEqual(t, "topic ID", topic.TopicID, topicIDA)
			}
			checkCode(t, "partition", topic.Partitions[0].ErrorCode, model.ErrNotLeaderOrFollower)
			client.expectOpen()
		})
	}
}

func TestDescribeLogDirsListsOneEmptyDirectory(t *testing.T) {
	client := startServer(t).connect(t)

	response := roundTrip[*kmsg.DescribeLogDirsResponse](client, kmsg.NewPtrDescribeLogDirsRequest(), 4)

	checkCode(t, "response", response.ErrorCode, model.ErrNone)
	checkEqual(t, "number of topics", len(mustBeSingle(t, response.Dirs).Topics), 0)
}

func TestListTransactionsSucceeds(t *testing.T) {
	client := startServer(t).connect(t)

	response := roundTrip[*kmsg.ListTransactionsResponse](client, kmsg.NewPtrListTransactionsRequest(), 1)

	checkCode(t, "response", response.ErrorCode, model.ErrNone)
}

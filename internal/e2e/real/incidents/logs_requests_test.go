//go:build real

package incidents_test

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
)

// This file has the random topics and admin requests of TestRealLogSummaryMatchesZooKeeper (see
// logs_test.go). The cluster has brokers 1 to 3.

func (h *randomHistory) shuffledBrokers() []int32 {
	var ids []int32
	for _, index := range h.random.Perm(3) {
		ids = append(ids, int32(index+1))
	}
	return ids
}

// randomAssignment returns the replica lists of two partitions, with a replication factor of 1 or 2.
func (h *randomHistory) randomAssignment() [][]int32 {
	factor := 1 + h.random.IntN(2)
	return [][]int32{h.shuffledBrokers()[:factor], h.shuffledBrokers()[:factor]}
}

func (h *randomHistory) createTopic() {
	h.topicsCreated++
	topic := fmt.Sprint("t", h.topicsCreated)
	h.CreateTopic(topic, h.randomAssignment(), nil)
	h.topics = append(h.topics, topic)
}

// The following methods each make one admin request, and return its description. It doesn't matter if
// Kafka rejects the request, because checkLogs reads the outcome from ZooKeeper.

func (h *randomHistory) reassignTopic() string {
	topic := kmsg.AlterPartitionAssignmentsRequestTopic{Topic: h.topics[h.random.IntN(len(h.topics))]}
	targets := h.randomAssignment()
	for n, replicas := range targets {
		partition := kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: int32(n), Replicas: replicas}
		topic.Partitions = append(topic.Partitions, partition)
	}

	request := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	request.Topics = append(request.Topics, topic)
	_, _ = request.RequestWith(clitest.TimeoutContext(h.t), h.Client())
	return fmt.Sprint("move ", topic.Topic, " to ", targets)
}

func (h *randomHistory) deleteTopic() string {
	i := h.random.IntN(len(h.topics))
	topic := h.topics[i]
	h.topics = slices.Delete(h.topics, i, i+1)
	h.Put("/admin/delete_topics/"+topic, "")
	return "delete " + topic
}

func (h *randomHistory) electLeaders() string {
	electionTypes := []string{0: "preferred", 1: "unclean"}
	request := kmsg.NewPtrElectLeadersRequest()
	request.ElectionType = int8(h.random.IntN(len(electionTypes)))
	request.TimeoutMillis = 2000
	_, _ = request.RequestWith(clitest.TimeoutContext(h.t), h.Client())
	return electionTypes[request.ElectionType] + " election"
}

func (h *randomHistory) changeController() string {
	const anyVersion = -1
	if err := h.Conn.Delete(h.Chroot+"/controller", anyVersion); err != nil {
		h.t.Fatal(err)
	}
	return "new controller"
}

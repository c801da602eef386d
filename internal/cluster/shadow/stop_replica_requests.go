package shadow

import (
	"slices"

	"kstate/model"
)

// A stopReplicaRequest is a request from the engine that tells a broker to delete replicas.
type stopReplicaRequest struct {
	broker  int32
	request *model.StopReplicaRequest
	topics  []string // the topics for which the engine has no response yet
	sentAt  int64    // Unix milliseconds
}

// success returns the response that the broker would send after deleting its replicas of topic.
func (r *stopReplicaRequest) success(topic string) *model.Responded {
	var response model.ControlResponse
	for _, entry := range r.request.Entries {
		if entry.Topic == topic && entry.Delete {
			noError := model.PartitionError{TopicPartition: entry.TopicPartition}
			response.Partitions = append(response.Partitions, noError)
		}
	}
	return &model.Responded{Broker: r.broker, Request: r.request, Response: response}
}

// stopReplicaRequests lists the requests to which the tracker has not yet fully responded, oldest first.
type stopReplicaRequests []stopReplicaRequest

// add appends the request in send to the list if it deletes replicas. The engine doesn't need a
// response to any other request.
func (list *stopReplicaRequests) add(send *model.Send, now int64) {
	request, ok := send.Request.(*model.StopReplicaRequest)
	if !ok || !request.Callback {
		return
	}

	// The entries of a topic are adjacent, so a duplicate can only be the last topic listed.
	var topics []string
	for _, entry := range request.Entries {
		listed := len(topics) > 0 && topics[len(topics)-1] == entry.Topic
		if entry.Delete && !listed {
			topics = append(topics, entry.Topic)
		}
	}

	if len(topics) > 0 {
		*list = append(*list, stopReplicaRequest{broker: send.Broker, request: request, topics: topics, sentAt: now})
	}
}

// dropBroker discards the requests to a broker that has gone down.
func (list *stopReplicaRequests) dropBroker(id int32) {
	*list = slices.DeleteFunc(*list, func(r stopReplicaRequest) bool { return r.broker == id })
}

// dropTopic removes a topic from a request, both given by index, and removes the request if that
// was its last topic.
func (list *stopReplicaRequests) dropTopic(requestIndex, topicIndex int) {
	r := &(*list)[requestIndex]
	r.topics = slices.Delete(r.topics, topicIndex, topicIndex+1)
	if len(r.topics) == 0 {
		*list = slices.Delete(*list, requestIndex, requestIndex+1)
	}
}

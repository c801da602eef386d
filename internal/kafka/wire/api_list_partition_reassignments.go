package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// listPartitionReassignmentsAPI handles ListPartitionReassignments. A null topic list means all
// partitions.
func listPartitionReassignmentsAPI() api {
	return controllerAPI(upToVersion(0), listReassignmentsToController, listReassignmentsToClient)
}

func listReassignmentsToController(c *call, q *kmsg.ListPartitionReassignmentsRequest) (model.Request, kmsg.Response) {
	if !c.allowedOnCluster(security.Describe) {
		return nil, errorResponse(q, clusterDeniedCode, clusterDeniedText)
	}
	if q.Topics == nil {
		return &model.ListPartitionReassignments{All: true}, nil
	}

	partitions := []model.TopicPartition{}
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			partitions = append(partitions, model.TP(t.Topic, p))
		}
	}
	return &model.ListPartitionReassignments{Partitions: sortAndDeduplicate(partitions)}, nil
}

func listReassignmentsToClient(_ *call, q *kmsg.ListPartitionReassignmentsRequest, a *model.ListPartitionReassignmentsResponse) kmsg.Response {
	out := q.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
	out.ErrorCode = int16(a.Error)
	out.ErrorMessage = errorMessage(a.Error, "")

	for _, group := range groupByTopic(a.Partitions, func(r *model.Reassignment) string { return r.Topic }) {
		t := kmsg.NewListPartitionReassignmentsResponseTopic()
		t.Topic = group[0].Topic
		for _, r := range group {
			p := kmsg.NewListPartitionReassignmentsResponseTopicPartition()
			p.Partition = r.Partition
			p.Replicas = r.Replicas
			p.AddingReplicas = r.Adding
			p.RemovingReplicas = r.Removing
			t.Partitions = append(t.Partitions, p)
		}
		out.Topics = append(out.Topics, t)
	}
	return out
}

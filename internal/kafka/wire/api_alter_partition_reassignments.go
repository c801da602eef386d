package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// alterPartitionReassignmentsAPI handles AlterPartitionReassignments. A null replica list cancels a
// reassignment. If a partition is listed twice, its last entry counts.
func alterPartitionReassignmentsAPI() api {
	return controllerAPI(upToVersion(0), alterReassignmentsToController, alterReassignmentsToClient)
}

func alterReassignmentsToController(c *call, q *kmsg.AlterPartitionAssignmentsRequest) (model.Request, kmsg.Response) {
	if !c.allowedOnCluster(security.Alter) {
		return nil, deniedReassignments(q)
	}

	var targets []model.ReassignmentTarget
	targetIndex := map[model.TopicPartition]int{}
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			tp := model.TP(t.Topic, p.Partition)
			target := model.ReassignmentTarget{TopicPartition: tp, Target: p.Replicas, Cancel: p.Replicas == nil}
			if i, ok := targetIndex[tp]; ok {
				targets[i] = target
				continue
			}
			targetIndex[tp] = len(targets)
			targets = append(targets, target)
		}
	}

	slices.SortFunc(targets, func(a, b model.ReassignmentTarget) int { return a.Compare(b.TopicPartition) })
	return &model.AlterPartitionReassignments{Partitions: targets}, nil
}

func alterReassignmentsToClient(_ *call, q *kmsg.AlterPartitionAssignmentsRequest, a *model.AlterPartitionReassignmentsResponse) kmsg.Response {
	out := q.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
	out.ErrorCode = int16(a.Error)
	out.ErrorMessage = errorMessage(a.Error, "")

	for _, group := range groupByTopic(a.Partitions, func(r *model.PartitionError) string { return r.Topic }) {
		t := kmsg.NewAlterPartitionAssignmentsResponseTopic()
		t.Topic = group[0].Topic
		for _, r := range group {
			p := kmsg.NewAlterPartitionAssignmentsResponseTopicPartition()
			p.Partition = r.Partition
			p.ErrorCode = int16(r.Error)
			p.ErrorMessage = errorMessage(r.Error, a.Message)
			t.Partitions = append(t.Partitions, p)
		}
		out.Topics = append(out.Topics, t)
	}
	return out
}

// deniedReassignments returns a response with an authorization error for the request as a whole and
// for each partition. Kafka: AlterPartitionReassignmentsRequest.getErrorResponse.
func deniedReassignments(q *kmsg.AlterPartitionAssignmentsRequest) kmsg.Response {
	out := q.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
	out.ErrorCode = clusterDeniedCode
	out.ErrorMessage = clusterDeniedText

	for _, topic := range q.Topics {
		t := kmsg.NewAlterPartitionAssignmentsResponseTopic()
		t.Topic = topic.Topic
		for _, partition := range topic.Partitions {
			p := kmsg.NewAlterPartitionAssignmentsResponseTopicPartition()
			p.Partition = partition.Partition
			p.ErrorCode = clusterDeniedCode
			p.ErrorMessage = clusterDeniedText
			t.Partitions = append(t.Partitions, p)
		}
		out.Topics = append(out.Topics, t)
	}
	return out
}

package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// createPartitionsAPI handles CreatePartitions. Kafka: KafkaApis.handleCreatePartitionsRequest.
func createPartitionsAPI() api {
	return controllerAPI(upToVersion(3), createPartitionsToController, createPartitionsToClient)
}

func createPartitionsToController(c *call, q *kmsg.CreatePartitionsRequest) (model.Request, kmsg.Response) {
	request := &model.CreatePartitions{
		Mutation:     model.Mutation{Strict: q.Version >= strictCreatePartitions, TimeoutMillis: q.TimeoutMillis},
		ValidateOnly: q.ValidateOnly,
	}
	for _, t := range q.Topics {
		topic := model.GrownTopic{Topic: t.Topic, Count: t.Count, Denied: !c.allowedOnTopic(security.Alter, t.Topic)}

		// A null assignment lets the controller choose the replicas, so an empty one must not
		// become nil.
		if t.Assignment != nil {
			topic.Assignment = [][]int32{}
		}
		for _, partition := range t.Assignment {
			topic.Assignment = append(topic.Assignment, partition.Replicas)
		}
		request.Topics = append(request.Topics, topic)
	}
	return request, nil
}

func createPartitionsToClient(_ *call, q *kmsg.CreatePartitionsRequest, a *model.CreatePartitionsResponse) kmsg.Response {
	out := q.ResponseKind().(*kmsg.CreatePartitionsResponse)
	out.ThrottleMillis = a.ThrottleMillis

	// A topic that the request lists twice gets only one result.
	seen := map[string]bool{}
	for _, r := range a.Topics {
		if seen[r.Topic] {
			continue
		}
		seen[r.Topic] = true

		t := kmsg.NewCreatePartitionsResponseTopic()
		t.Topic = r.Topic
		t.ErrorCode = int16(r.Error)
		t.ErrorMessage = errorMessage(r.Error, r.Message)
		out.Topics = append(out.Topics, t)
	}
	return out
}

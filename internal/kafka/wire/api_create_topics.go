package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// From these versions on, a request that exceeds the mutation quota is rejected. In earlier ones it
// is only throttled. Kafka: ControllerMutationQuotaManager.newQuotaFor.
const (
	strictCreateTopics     = 6
	strictDeleteTopics     = 5
	strictCreatePartitions = 3
)

// createTopicsAPI handles CreateTopics. From version 5 on, the response describes each new topic,
// and from version 7 on it includes the topic's ID. The topic's configs are left out, because a
// client can query a broker for them. Kafka: KafkaApis.handleCreateTopicsRequest.
func createTopicsAPI() api {
	return controllerAPI(upToVersion(7), createTopicsToController, createTopicsToClient)
}

func createTopicsToController(c *call, q *kmsg.CreateTopicsRequest) (model.Request, kmsg.Response) {
	request := &model.CreateTopics{
		Mutation:     model.Mutation{Strict: q.Version >= strictCreateTopics, TimeoutMillis: q.TimeoutMillis},
		ValidateOnly: q.ValidateOnly,
	}

	mayCreateAny := c.allowedOnCluster(security.Create)
	for i := range q.Topics {
		t := newTopic(&q.Topics[i])
		t.Denied = !mayCreateAny && !c.allowedOnTopic(security.Create, t.Topic)
		request.Topics = append(request.Topics, t)
	}
	return request, nil
}

func createTopicsToClient(_ *call, q *kmsg.CreateTopicsRequest, a *model.CreateTopicsResponse) kmsg.Response {
	out := q.ResponseKind().(*kmsg.CreateTopicsResponse)
	out.ThrottleMillis = a.ThrottleMillis

	for i := range a.Topics {
		r := &a.Topics[i]
		t := kmsg.NewCreateTopicsResponseTopic()
		t.Topic = r.Topic
		t.ErrorCode = int16(r.Error)
		t.ErrorMessage = errorMessage(r.Error, r.Message)
		t.Configs = []kmsg.CreateTopicsResponseTopicConfig{} // Kafka's own client fails on null
		if r.Error == model.ErrNone {
			t.TopicID = r.ID
			t.NumPartitions = r.Partitions
			t.ReplicationFactor = r.ReplicationFactor
		}
		out.Topics = append(out.Topics, t)
	}
	return out
}

func newTopic(q *kmsg.CreateTopicsRequestTopic) model.NewTopic {
	t := model.NewTopic{Topic: q.Topic, Partitions: q.NumPartitions, ReplicationFactor: q.ReplicationFactor}
	for _, p := range q.ReplicaAssignment {
		if t.Assignment == nil {
			t.Assignment = map[int32][]int32{}
		}
		t.Assignment[p.Partition] = p.Replicas
	}

	for _, c := range q.Configs {
		if c.Value == nil {
			t.NullConfig = true
			continue
		}
		if t.Config == nil {
			t.Config = map[string]string{}
		}
		t.Config[c.Name] = *c.Value
	}
	return t
}

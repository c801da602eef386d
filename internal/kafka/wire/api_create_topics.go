package wire

import (
	"fmt"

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

	if policy := c.conn.server.opt.TopicPolicy; policy != nil {
		if class := policy(); class != "" {
			return nil, createTopicsToClient(c, q, rejectForPolicy(request, c.cluster.View, class))
		}
	}
	return request, nil
}

const policyFormat = "kstate is the controller, and cannot run the brokers' policy %s: try again once a broker is the controller"

// rejectForPolicy rejects every topic, because the policy might. The errors that Kafka finds before
// it runs the policy come first: many clients create their topics at each start, and expect to hear
// that they exist. view is nil unless this process is the controller.
// Kafka: KafkaApis.handleCreateTopicsRequest, ZkAdminManager.createTopics.
func rejectForPolicy(request *model.CreateTopics, view *model.View, class string) *model.CreateTopicsResponse {
	response := &model.CreateTopicsResponse{}
	for _, t := range request.Topics {
		result := model.CreatedTopic{Topic: t.Topic}
		switch {
		case view == nil:
			result.Error = model.ErrNotController
		case t.Denied:
			result.Error = model.ErrTopicAuthorizationFailed
			result.Message = "Authorization failed."
		case view.KnowsTopic(t.Topic):
			result.Error = model.ErrTopicAlreadyExists
			result.Message = fmt.Sprintf("topic '%s' already exists", t.Topic)
		default:
			result.Error = model.ErrPolicyViolation
			result.Message = fmt.Sprintf(policyFormat, class)
		}
		response.Topics = append(response.Topics, result)
	}
	return response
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

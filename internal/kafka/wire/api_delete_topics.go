package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// deleteTopicsAPI handles DeleteTopics. Up to version 5 a request lists topic names. From version 6
// on, each topic has either a name or an ID. Kafka: KafkaApis.handleDeleteTopicsRequest.
func deleteTopicsAPI() api {
	return controllerAPI(upToVersion(6), deleteTopicsToController, deleteTopicsToClient)
}

func deleteTopicsToController(c *call, q *kmsg.DeleteTopicsRequest) (model.Request, kmsg.Response) {
	request := &model.DeleteTopics{
		Mutation: model.Mutation{Strict: q.Version >= strictDeleteTopics, TimeoutMillis: q.TimeoutMillis},
		Version:  q.Version,
	}

	// Each version has only one of these two lists.
	for _, name := range q.TopicNames {
		request.Topics = append(request.Topics, model.TopicOrID{Topic: name})
	}
	for _, t := range q.Topics {
		topic := model.TopicOrID{ID: t.TopicID}
		if t.Topic != nil {
			topic.Topic = *t.Topic
		}
		request.Topics = append(request.Topics, topic)
	}

	if c.rules != nil {
		request.Access = topicAccess(c, request.Topics)
	}
	return request, nil
}

func deleteTopicsToClient(_ *call, q *kmsg.DeleteTopicsRequest, a *model.DeleteTopicsResponse) kmsg.Response {
	out := q.ResponseKind().(*kmsg.DeleteTopicsResponse)
	out.ThrottleMillis = a.ThrottleMillis

	nameRequired := q.Version < 6
	for i := range a.Topics {
		r := &a.Topics[i]
		t := kmsg.NewDeleteTopicsResponseTopic()
		t.TopicID = r.ID
		if r.Topic != "" || nameRequired {
			t.Topic = &r.Topic
		}
		t.ErrorCode = int16(r.Error)
		t.ErrorMessage = errorMessage(r.Error, r.Message)
		out.Topics = append(out.Topics, t)
	}
	return out
}

// topicAccess returns the client's permissions on each of topics. An ID is resolved to the name
// that the brokers know it by.
func topicAccess(c *call, topics []model.TopicOrID) []model.TopicAccess {
	view := c.conn.server.opt.Cluster().View
	hasID := func(t model.TopicOrID) bool { return !t.ID.IsZero() }
	names := map[model.Uuid]string{}
	if view != nil && slices.ContainsFunc(topics, hasID) {
		for t := range view.Topics() {
			names[t.ID] = t.Name
		}
	}

	access := make([]model.TopicAccess, len(topics))
	for i, t := range topics {
		name := t.Topic
		if !t.ID.IsZero() {
			name = names[t.ID]
		}
		access[i] = model.TopicAccess{
			Topic:    name,
			Describe: c.allowedOnTopic(security.Describe, name),
			Delete:   c.allowedOnTopic(security.Delete, name),
		}
	}
	return access
}

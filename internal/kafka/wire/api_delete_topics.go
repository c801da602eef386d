package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// deleteTopicsAPI: up to version 5 topics are given by name, from 6 on by name or id.
// Kafka: KafkaApis.handleDeleteTopicsRequest.
func deleteTopicsAPI() api {
	return controllerAPI(0, 6,
		func(c *call, q *kmsg.DeleteTopicsRequest) (model.Request, kmsg.Response) {
			ask := &model.DeleteTopics{Mutation: model.Mutation{Strict: q.Version >= strictDeleteTopics, TimeoutMillis: q.TimeoutMillis}, Version: q.Version}
			for _, name := range q.TopicNames {
				ask.Topics = append(ask.Topics, model.TopicOrID{Topic: name})
			}
			for i := range q.Topics {
				t := model.TopicOrID{ID: q.Topics[i].TopicID}
				if name := q.Topics[i].Topic; name != nil {
					t.Topic = *name
				}
				ask.Topics = append(ask.Topics, t)
			}
			if c.rules != nil {
				ask.Access = topicAccess(c, ask.Topics)
			}
			return ask, nil
		},
		func(c *call, q *kmsg.DeleteTopicsRequest, a *model.DeleteTopicsResponse) kmsg.Response {
			out := q.ResponseKind().(*kmsg.DeleteTopicsResponse)
			out.ThrottleMillis = a.ThrottleMillis
			for i := range a.Topics {
				r := &a.Topics[i]
				t := kmsg.NewDeleteTopicsResponseTopic()
				if t.TopicID = r.ID; r.Topic != "" || q.Version < 6 {
					t.Topic = &r.Topic
				}
				t.ErrorCode, t.ErrorMessage = int16(r.Error), errorMessage(r.Error, r.Message)
				out.Topics = append(out.Topics, t)
			}
			return out
		})
}

// topicAccess is what the client may do to each topic that it wants to delete. For an id,
// the name is the one that brokers know.
func topicAccess(c *call, topics []model.TopicOrID) []model.TopicAccess {
	out := make([]model.TopicAccess, len(topics))
	names := map[model.Uuid]string{}
	if view := c.conn.server.opt.Cluster().View; view != nil && slices.ContainsFunc(topics, func(t model.TopicOrID) bool { return !t.ID.IsZero() }) {
		for t := range view.Topics() {
			names[t.ID] = t.Name
		}
	}
	for i, t := range topics {
		name := t.Topic
		if !t.ID.IsZero() {
			name = names[t.ID]
		}
		out[i] = model.TopicAccess{Topic: name, Describe: c.mayTopic(security.Describe, name), Delete: c.mayTopic(security.Delete, name)}
	}
	return out
}

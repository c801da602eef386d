package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// createPartitionsAPI: with a null assignment the controller chooses. A topic that is named
// twice has one result. Kafka: KafkaApis.handleCreatePartitionsRequest.
func createPartitionsAPI() api {
	return controllerAPI(0, 3,
		func(c *call, q *kmsg.CreatePartitionsRequest) (model.Request, kmsg.Response) {
			ask := &model.CreatePartitions{Mutation: model.Mutation{Strict: q.Version >= strictCreatePartitions, TimeoutMillis: q.TimeoutMillis}, ValidateOnly: q.ValidateOnly}
			for _, t := range q.Topics {
				g := model.GrownTopic{Topic: t.Topic, Count: t.Count, Denied: !c.mayTopic(security.Alter, t.Topic)}
				if t.Assignment != nil {
					g.Assignment = [][]int32{}
				}
				for _, a := range t.Assignment {
					g.Assignment = append(g.Assignment, a.Replicas)
				}
				ask.Topics = append(ask.Topics, g)
			}
			return ask, nil
		},
		func(c *call, q *kmsg.CreatePartitionsRequest, a *model.CreatePartitionsResponse) kmsg.Response {
			out := q.ResponseKind().(*kmsg.CreatePartitionsResponse)
			out.ThrottleMillis = a.ThrottleMillis
			told := map[string]bool{}
			for _, r := range a.Topics {
				if told[r.Topic] {
					continue
				}
				told[r.Topic] = true
				t := kmsg.NewCreatePartitionsResponseTopic()
				t.Topic, t.ErrorCode, t.ErrorMessage = r.Topic, int16(r.Error), errorMessage(r.Error, r.Message)
				out.Topics = append(out.Topics, t)
			}
			return out
		})
}

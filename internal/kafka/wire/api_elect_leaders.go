package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// electLeadersAPI handles ElectLeaders. Version 0 has only the preferred election, and no top-level
// error. Kafka: KafkaApis.handleElectLeaders.
func electLeadersAPI() api {
	return controllerAPI(upToVersion(2), electLeadersToController, electLeadersToClient)
}

func electLeadersToController(c *call, q *kmsg.ElectLeadersRequest) (model.Request, kmsg.Response) {
	// A null list means all partitions, so an empty one must not become nil.
	var partitions []model.TopicPartition
	if q.Topics != nil {
		partitions = []model.TopicPartition{}
	}
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			partitions = append(partitions, model.TP(t.Topic, p))
		}
	}
	partitions = sortAndDeduplicate(partitions)

	if !c.allowedOnCluster(security.Alter) {
		return nil, refusedElections(q, partitions, model.ErrClusterAuthorizationFailed, "")
	}

	switch {
	case q.Version == 0 || q.ElectionType == int8(model.PreferredElection):
		return &model.ElectLeaders{Type: model.PreferredElection, Partitions: partitions}, nil
	case q.ElectionType == int8(model.UncleanElection):
		return &model.ElectLeaders{Type: model.UncleanElection, Partitions: partitions}, nil
	}
	return nil, refusedElections(q, partitions, model.ErrUnknownServerError,
		"the election type is neither 0 (preferred) nor 1 (unclean)")
}

func electLeadersToClient(_ *call, q *kmsg.ElectLeadersRequest, a *model.ElectLeadersResponse) kmsg.Response {
	// If the request is for all partitions, the response omits those that needed no election.
	results := a.Results
	if q.Topics == nil {
		results = slices.DeleteFunc(slices.Clone(results), func(r model.ElectionResult) bool {
			return r.Error == model.ErrElectionNotNeeded
		})
	}

	out := q.ResponseKind().(*kmsg.ElectLeadersResponse)
	out.Topics = electionResults(results)
	return out
}

// refusedElections returns a response with the same error for the request and for each partition.
func refusedElections(q *kmsg.ElectLeadersRequest, partitions []model.TopicPartition, code model.KafkaError, why string) kmsg.Response {
	out := q.ResponseKind().(*kmsg.ElectLeadersResponse)
	out.ErrorCode = int16(code)
	results := make([]model.ElectionResult, len(partitions))
	for i, tp := range partitions {
		results[i] = model.ElectionResult{TopicPartition: tp, Error: code, Why: why}
	}
	out.Topics = electionResults(results)
	return out
}

func electionResults(results []model.ElectionResult) []kmsg.ElectLeadersResponseTopic {
	var out []kmsg.ElectLeadersResponseTopic
	for _, group := range groupByTopic(results, func(r *model.ElectionResult) string { return r.Topic }) {
		t := kmsg.NewElectLeadersResponseTopic()
		t.Topic = group[0].Topic
		for _, r := range group {
			p := kmsg.NewElectLeadersResponseTopicPartition()
			p.Partition = r.Partition
			p.ErrorCode = int16(r.Error)
			p.ErrorMessage = errorMessage(r.Error, r.Why)
			t.Partitions = append(t.Partitions, p)
		}
		out = append(out, t)
	}
	return out
}

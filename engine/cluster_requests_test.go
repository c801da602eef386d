package engine_test

import (
	"slices"

	"kstate/model"
)

// This file builds the admin requests that tests send to the controller, and checks the responses.

// newTopic returns a topic whose replicas the controller places.
func newTopic(name string, partitions int32, replicationFactor int16) model.NewTopic {
	return model.NewTopic{Topic: name, Partitions: partitions, ReplicationFactor: replicationFactor}
}

// smallTopic returns a topic with one partition and one replica.
func smallTopic(name string) model.NewTopic { return newTopic(name, 1, 1) }

// oneSecond lets a request wait for its changes to take effect.
var oneSecond = model.Mutation{TimeoutMillis: 1000}

func createRequest(topics ...model.NewTopic) *model.CreateTopics {
	return &model.CreateTopics{Mutation: oneSecond, Topics: topics}
}

// wantTopicErrors checks the error of each topic in a CreateTopics, CreatePartitions or DeleteTopics response.
func wantTopicErrors(t reporter, response model.Response, want ...model.KafkaError) {
	t.Helper()
	var got []model.KafkaError
	switch response := response.(type) {
	case *model.CreateTopicsResponse:
		for _, topic := range response.Topics {
			got = append(got, topic.Error)
		}
	case *model.CreatePartitionsResponse:
		for _, topic := range response.Topics {
			got = append(got, topic.Error)
		}
	case *model.DeleteTopicsResponse:
		for _, topic := range response.Topics {
			got = append(got, topic.Error)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the errors %v, want %v; the response is %+v", got, want, response)
	}
}

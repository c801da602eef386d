package engine_test

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// The engine's caller authorizes each client, and puts the result in the request. This test uses a cluster
// (see cluster_test.go). sendAndRun and response take a request ID.

// If a client may not change a topic, only that topic is refused, and nothing of it is
// written. The rest of the request goes on.
func TestDeniedTopicsAreRefused(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, createRequest(smallTopic("a"), smallTopic("b"), smallTopic("c")))

	denied := smallTopic("denied")
	denied.Denied = true
	c.sendAndRun(2, createRequest(denied, smallTopic("d")))
	wantTopicErrors(t, c.response(2), model.ErrTopicAuthorizationFailed, model.ErrNone)

	c.wantNoZnode(znode.TopicPath("denied"))

	c.sendAndRun(3, &model.CreatePartitions{
		Mutation: oneSecond,
		Topics:   []model.GrownTopic{{Topic: "a", Count: 2, Denied: true}, {Topic: "b", Count: 2}},
	})
	wantTopicErrors(t, c.response(3), model.ErrTopicAuthorizationFailed, model.ErrNone)

	// The response reveals the name behind a topic ID only to a client that may describe the topic.
	id := func(topic string) model.Uuid { return c.engine.View().Topic(topic).ID }
	c.sendAndRun(4, &model.DeleteTopics{Version: 6, Mutation: oneSecond,
		Topics: []model.TopicOrID{{Topic: "a"}, {ID: id("b")}, {ID: id("c")}, {ID: id("d")}, {Topic: "none"}},
		Access: []model.TopicAccess{
			{Topic: "a", Describe: true},
			{Topic: "b"},
			{Topic: "c", Describe: true},
			{},
			{Topic: "none"},
		}})
	want := []struct {
		topic string
		code  model.KafkaError
	}{
		{"a", model.ErrTopicAuthorizationFailed},    // by name
		{"", model.ErrTopicAuthorizationFailed},     // by ID, may not describe
		{"c", model.ErrTopicAuthorizationFailed},    // by ID, may describe
		{"", model.ErrUnknownTopicID},               // by an ID without an entry in Access
		{"none", model.ErrTopicAuthorizationFailed}, // a missing topic
	}

	for i, result := range c.response(4).(*model.DeleteTopicsResponse).Topics {
		wantEqual(t, fmt.Sprint("error in deletion result ", i), result.Error, want[i].code)
		wantEqual(t, fmt.Sprint("name in deletion result ", i), result.Topic, want[i].topic)
	}

	for _, topic := range []string{"a", "b", "c", "d"} {
		c.wantNoZnode(znode.DeleteTopicPath(topic))
	}
}

package engine_test

import (
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// If a client may not change a topic, only that topic is refused, and nothing of it is
// written. The rest of the request goes on.
func TestDeniedTopicsAreRefused(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, createRequest(smallTopic("a"), smallTopic("b"), smallTopic("c")))
	denied := smallTopic("denied")
	denied.Denied = true
	c.sendAndRun(2, createRequest(denied, smallTopic("d")))
	if a := c.response(2).(*model.CreateTopicsResponse).Topics; a[0].Error != model.ErrTopicAuthorizationFailed || a[1].Error != model.ErrNone {
		t.Errorf("creation: %+v", a)
	}
	if _, code := c.store.Exists(model.TopicPath("denied")); code != server.NoNode {
		t.Error("a denied topic was created")
	}
	c.sendAndRun(3, &model.CreatePartitions{Mutation: oneSecond, Topics: []model.GrownTopic{{Topic: "a", Count: 2, Denied: true}, {Topic: "b", Count: 2}}})
	if a := c.response(3).(*model.CreatePartitionsResponse).Topics; a[0].Error != model.ErrTopicAuthorizationFailed || a[1].Error != model.ErrNone {
		t.Errorf("growth: %+v", a)
	}
	id := func(topic string) model.Uuid { return c.engine.View().Topic(topic).ID }
	c.sendAndRun(4, &model.DeleteTopics{Version: 6, Mutation: oneSecond,
		Topics: []model.TopicOrID{{Topic: "a"}, {ID: id("b")}, {ID: id("c")}, {ID: id("d")}, {Topic: "none"}},
		Access: []model.TopicAccess{{Topic: "a", Describe: true}, {Topic: "b"}, {Topic: "c", Describe: true}, {}, {Topic: "none"}}})
	want := []struct {
		topic string
		code  model.KafkaError
	}{{"a", model.ErrTopicAuthorizationFailed}, {"", model.ErrTopicAuthorizationFailed}, {"c", model.ErrTopicAuthorizationFailed},
		{"", model.ErrUnknownTopicID}, {"none", model.ErrTopicAuthorizationFailed}}
	for i, r := range c.response(4).(*model.DeleteTopicsResponse).Topics {
		if r.Error != want[i].code || r.Topic != want[i].topic {
			t.Errorf("deletion %d: %q %v, want %q %v", i, r.Topic, r.Error, want[i].topic, want[i].code)
		}
	}
	for _, topic := range []string{"a", "b", "c", "d"} {
		if _, code := c.store.Exists(model.DeleteTopicPath(topic)); code != server.NoNode {
			t.Errorf("a marker for %s", topic)
		}
	}
}

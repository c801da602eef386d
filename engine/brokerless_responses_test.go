package engine_test

import (
	"fmt"
	"testing"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/worldtest"
	"kstate/model"
)

// When a client hears that its topic was created or deleted, most brokers must know that too. So a
// brokerless controller delays its response until they have acknowledged the metadata.

// A slowCluster is a cluster (see cluster_test.go) whose brokers 1 to 3 hold back their responses to
// UpdateMetadata requests about partitions.
type slowCluster struct {
	*cluster
	unacknowledged []world.Sent // oldest first
}

func newSlowCluster(t *testing.T) *slowCluster {
	c := &slowCluster{cluster: newBrokerlessCluster(t, 1, 2, 3)}
	c.world.Respond = c.respond
	return c
}

func (c *slowCluster) respond(broker int32, request model.ControlRequest) (_ model.ControlResponse, responds bool) {
	if metadata, ok := request.(*model.UpdateMetadataRequest); ok && len(metadata.Entries) > 0 {
		c.unacknowledged = append(c.unacknowledged, world.Sent{Broker: broker, Request: request})
		return model.ControlResponse{}, false
	}
	return worldtest.Obey(broker, request)
}

// acknowledgeOldest makes a broker respond to the oldest held request, and runs the controller.
func (c *slowCluster) acknowledgeOldest() {
	oldest := c.unacknowledged[0]
	c.unacknowledged = c.unacknowledged[1:]
	c.world.Push(&model.Responded{Broker: oldest.Broker, Request: oldest.Request})
	c.run()
}

func (c *slowCluster) hasResponded(id uint64) bool { return c.response(id) != nil }

var topicOnAllBrokers = model.NewTopic{Topic: "t", Partitions: 1, ReplicationFactor: 3}

func TestTopicRequestsWaitForBrokers(t *testing.T) {
	c := newSlowCluster(t)

	creation := c.send(createRequest(topicOnAllBrokers))
	c.run()
	wantEqual(t, "responded before any acknowledgement", c.hasResponded(creation), false)
	wantEqual(t, "held metadata requests", len(c.unacknowledged), 3)

	c.acknowledgeOldest()
	wantEqual(t, "responded after one acknowledgement", c.hasResponded(creation), false)

	c.acknowledgeOldest()
	wantEqual(t, "responded after two acknowledgements", c.hasResponded(creation), true)
}

func TestTopicRequestsDoNotWaitForDeadBrokers(t *testing.T) {
	c := newSlowCluster(t)
	c.call(createRequest(topicOnAllBrokers))
	for range 3 {
		c.acknowledgeOldest()
	}

	deletion := c.send(&model.DeleteTopics{Mutation: oneSecond, Version: 6, Topics: []model.TopicOrID{{Topic: "t"}}})
	c.run()
	wantEqual(t, "responded before the brokers died", c.hasResponded(deletion), false)
	wantEqual(t, "all brokers got the new metadata", len(c.unacknowledged) >= 3, true)

	c.killBroker(1)
	c.killBroker(2)
	c.run()
	wantEqual(t, "responded after the brokers died", c.hasResponded(deletion), true)
}

// If the time runs out while only the acknowledgements are missing, the topic exists, and the response says so.
func TestTopicRequestsSucceedAtTimeoutWithoutAcknowledgements(t *testing.T) {
	c := newSlowCluster(t)
	creation := c.send(createRequest(smallTopic("u")))
	c.run()

	timeoutTimer := fmt.Sprintf("request-%d", creation)
	c.world.Push(&model.AlarmRang{Name: timeoutTimer})
	c.run()

	wantTopicErrors(t, c.response(creation), model.ErrNone)
}

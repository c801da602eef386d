package env

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
)

// A newcomer is a broker that registers while the controller is paused. Newcomers sends it metadata ahead of
// the controller. The tests describe each such request as "epoch 21: a=1 b=2": the broker epoch that it is
// for, and the leader of each topic. "epoch 21: dropped" means that the broker is no longer served.

const controllerID = 1000

var (
	broker1          = model.Broker{ID: 1, Epoch: 10}
	broker2          = model.Broker{ID: 2, Epoch: 20}
	restartedBroker2 = model.Broker{ID: 2, Epoch: 21} // unknown to the controller
)

func TestNewcomerIsServedUntilControllerContactsIt(t *testing.T) {
	r := newNewcomersRig(t)
	r.controllerSendsLeader("b", 2, broker1, broker2)

	// The newcomer gets the current metadata once. The controller's own registration is no newcomer.
	registered := []model.Broker{broker1, restartedBroker2, {ID: controllerID, Epoch: 5}}
	if got, want := r.Serve(registered), []int32{2}; !slices.Equal(got, want) {
		t.Errorf("Serve returned the newcomers %v, want %v", got, want)
	}
	r.Serve(registered)
	r.checkSent("epoch 21: a=1 b=2")

	// It gets a copy of each later update.
	r.controllerSendsLeader("a", model.LeaderDuringDelete, broker1, broker2)
	r.checkSent("epoch 21: a=-2")

	// Once the controller has sent it a request, it gets no more copies.
	r.controllerSendsLeader("b", 2, restartedBroker2)
	r.controllerSendsLeader("b", 1, broker1, restartedBroker2)
	r.checkSent()
}

func TestNewcomerIsServedAgainAfterRestart(t *testing.T) {
	r := newNewcomersRig(t)

	r.Serve([]model.Broker{restartedBroker2})
	r.Serve([]model.Broker{{ID: 2, Epoch: 22}})
	r.Serve(nil)

	r.checkSent("epoch 21: a=1 b=1", "epoch 21: dropped", "epoch 22: a=1 b=1", "epoch 22: dropped")
}

func TestNewcomerIsNotServedAfterControllerLosesRole(t *testing.T) {
	r := newNewcomersRig(t)
	r.Serve([]model.Broker{restartedBroker2})

	r.EventEnded(r.view, false) // the controller is no longer active
	r.Serve([]model.Broker{restartedBroker2})

	r.checkSent("epoch 21: a=1 b=1", "epoch 21: dropped")
}

// A newcomersRig plays the controller for a Newcomers, and records what that sends to the brokers.
type newcomersRig struct {
	*Newcomers
	t     *testing.T
	round uint64 // numbers the controller's batches of UpdateMetadata requests
	sent  []string
}

// newNewcomersRig returns a rig whose active controller knows broker1 and broker2. Broker 1 leads the topics
// a and b, and a third one that is being deleted.
func newNewcomersRig(t *testing.T) *newcomersRig {
	r := &newcomersRig{t: t}
	r.Newcomers = newNewcomers(r)

	cluster := model.NewCluster()
	cluster.PutBroker(broker1)
	cluster.PutBroker(broker2)
	for _, topic := range []string{"a", "b", "deleted"} {
		cluster.AddTopic(topic)
		cluster.UpdateAssignment(model.TP(topic, 0), model.ReplicaAssignment{Replicas: []int32{1, 2}})
		cluster.PutLeadership(model.TP(topic, 0), ledBy(1))
	}
	cluster.QueueTopicDeletion("deleted")

	r.controllerSendsLeader("a", 1, broker1, broker2)
	r.EventEnded(cluster.Freeze(), true)
	return r
}

func ledBy(leader int32) *model.LeaderIsrAndControllerEpoch {
	return &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader}}
}

// controllerSendsLeader reports that the controller has told some brokers of a topic's leader.
func (r *newcomersRig) controllerSendsLeader(topic string, leader int32, to ...model.Broker) {
	r.round++
	for _, broker := range to {
		r.Sent(&model.Send{Broker: broker.ID, Request: &model.UpdateMetadataRequest{
			RequestHeader: model.RequestHeader{ControllerID: controllerID, BrokerEpoch: broker.Epoch},
			Entries:       []model.UpdateMetadataEntry{{TopicPartition: model.TP(topic, 0), Leadership: ledBy(leader)}},
			Round:         r.round,
		}})
	}
}

// checkSent checks what was sent to newcomers since the last check.
func (r *newcomersRig) checkSent(want ...string) {
	r.t.Helper()
	if !slices.Equal(r.sent, want) {
		r.t.Errorf("got requests %q, want %q", r.sent, want)
	}
	r.sent = nil
}

// SendAhead and DropAhead implement aheadChannels.

func (r *newcomersRig) SendAhead(_ model.Broker, request model.ControlRequest) error {
	update := request.(*model.UpdateMetadataRequest)
	text := fmt.Sprintf("epoch %d:", update.BrokerEpoch)
	for _, entry := range update.Entries {
		text += fmt.Sprintf(" %s=%d", entry.Topic, entry.Leadership.Leader)
	}
	r.sent = append(r.sent, text)
	return nil
}

func (r *newcomersRig) DropAhead(broker model.Broker) {
	r.sent = append(r.sent, fmt.Sprintf("epoch %d: dropped", broker.Epoch))
}

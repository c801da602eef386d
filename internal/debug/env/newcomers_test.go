package env

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
)

const controllerID = 1000

var (
	running   = model.Broker{ID: 1, Epoch: 10}
	stopped   = model.Broker{ID: 2, Epoch: 20}
	restarted = model.Broker{ID: 2, Epoch: 21}
)

// newcomersRig plays the controller of two brokers, and records what is sent ahead.
type newcomersRig struct {
	*Newcomers
	t     *testing.T
	round uint64
	calls []string
}

func newNewcomersRig(t *testing.T) *newcomersRig {
	r := &newcomersRig{t: t}
	r.Newcomers = newNewcomers(r)
	memory := model.NewCluster()
	memory.PutBroker(running)
	memory.PutBroker(stopped)
	for _, topic := range []string{"a", "b", "deleted"} {
		memory.AddTopic(topic)
		memory.UpdateAssignment(model.TP(topic, 0), model.ReplicaAssignment{Replicas: []int32{1, 2}})
		memory.PutLeadership(model.TP(topic, 0), ledBy(1))
	}
	memory.QueueTopicDeletion("deleted")
	r.update("a", 1, running, stopped)
	r.EventEnded(memory.Freeze(), true)
	return r
}

func ledBy(leader int32) *model.LeaderIsrAndControllerEpoch {
	return &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader}}
}

func (r *newcomersRig) update(topic string, leader int32, to ...model.Broker) {
	r.round++
	for _, b := range to {
		r.Sent(&model.Send{Broker: b.ID, Request: &model.UpdateMetadataRequest{
			RequestHeader: model.RequestHeader{ControllerID: controllerID, BrokerEpoch: b.Epoch},
			Entries:       []model.UpdateMetadataEntry{{TopicPartition: model.TP(topic, 0), Leadership: ledBy(leader)}},
			Round:         r.round,
		}})
	}
}

func (r *newcomersRig) SendAhead(_ model.Broker, request model.ControlRequest) error {
	update := request.(*model.UpdateMetadataRequest)
	text := fmt.Sprintf("epoch %d:", update.BrokerEpoch)
	for _, e := range update.Entries {
		text += fmt.Sprintf(" %s=%d", e.Topic, e.Leadership.Leader)
	}
	r.calls = append(r.calls, text)
	return nil
}

func (r *newcomersRig) DropAhead(b model.Broker) {
	r.calls = append(r.calls, fmt.Sprintf("epoch %d: dropped", b.Epoch))
}

func (r *newcomersRig) want(calls ...string) {
	r.t.Helper()
	if !slices.Equal(r.calls, calls) {
		r.t.Errorf("got %q, want %q", r.calls, calls)
	}
	r.calls = nil
}

func TestANewcomerIsServedUntilTheControllerAddressesIt(t *testing.T) {
	r := newNewcomersRig(t)
	r.update("b", 2, running, stopped)
	registered := []model.Broker{running, restarted, {ID: controllerID, Epoch: 5}}
	if begun := r.Serve(registered); !slices.Equal(begun, []int32{2}) {
		t.Errorf("the newcomers are %v", begun)
	}
	r.Serve(registered)
	r.want("epoch 21: a=1 b=2")

	r.update("a", model.LeaderDuringDelete, running, stopped)
	r.want("epoch 21: a=-2")

	r.update("b", 2, restarted)
	r.update("b", 1, running, restarted)
	r.want()
}

func TestANewcomerThatRestartsIsServedAgain(t *testing.T) {
	r := newNewcomersRig(t)
	r.Serve([]model.Broker{restarted})
	r.Serve([]model.Broker{{ID: 2, Epoch: 22}})
	r.Serve(nil)
	r.want("epoch 21: a=1 b=1", "epoch 21: dropped", "epoch 22: a=1 b=1", "epoch 22: dropped")
}

func TestNoNewcomerIsServedWithoutTheRole(t *testing.T) {
	r := newNewcomersRig(t)
	r.Serve([]model.Broker{restarted})
	r.EventEnded(r.view, false)
	r.Serve([]model.Broker{restarted})
	r.want("epoch 21: a=1 b=1", "epoch 21: dropped")
}

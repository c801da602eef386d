package whatif

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// halfDeletedTopic returns a cluster in which the deletion of t has lost its request while it waited for broker 3.
// Broker 2 is the last member of the ISR. Broker 4 is up, and has no replica.
func halfDeletedTopic() *state.Snapshot {
	snap := oneTopic(`{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":3,"isr":[2]}`)
	bystander := snap.Znodes.Znode(model.BrokerIDPath(2))
	bystander.Path = model.BrokerIDPath(4)
	snap.Apply(bystander)
	return snap
}

// withoutLogs adds the responses of all live brokers, which have deleted their logs and forgotten the topic.
func withoutLogs(snap *state.Snapshot) *state.Snapshot {
	snap.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{}}
	snap.Brokers.Disputes = []state.ReportedPartition{{Observed: state.Observed{Topic: "t"}, Missing: true}}
	for _, b := range state.ClusterOf(snap).View().Brokers() {
		snap.Brokers.Brokers[b.ID] = &state.BrokerAnswer{Epoch: b.Epoch, Contact: state.Answered}
	}
	return snap
}

func TestUnrelatedBrokerLosesNothingOfAHalfDeletedTopic(t *testing.T) {
	stop := model.Change{Do: "broker_down", Broker: 4}
	start := model.Change{Do: "broker_up", Broker: 4}

	if d := afterSteps(t, withoutLogs(halfDeletedTopic()), stop, start); len(d.Losses) > 0 {
		t.Errorf("got the losses %+v, want none while the controller remembers the deletion", d.Losses)
	}
}

func TestFailoverEndangersAHalfDeletedTopicWhoseISRIsDown(t *testing.T) {
	snap := halfDeletedTopic()
	snap.Znodes.Remove(model.BrokerIDPath(2))
	failover := model.Change{Do: "delete", Path: model.ControllerPath}

	losses := afterSteps(t, withoutLogs(snap), failover).Losses
	if len(losses) != 1 || losses[0].If != state.IfLogDeleted {
		t.Errorf("got the losses %+v, want one if the next leader has deleted its log", losses)
	}
}

func TestRequestedElectionEndangersAHalfDeletedTopic(t *testing.T) {
	snap := halfDeletedTopic()
	c, err := Adopt(snap, state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	request := &model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{model.TP("t", 0)}}
	if _, err := c.Ask(request); err != nil {
		t.Fatal(err)
	}

	if losses := c.brokers.losses; len(losses) != 1 || losses[0].If != state.IfRequestRemoved {
		t.Errorf("got the losses %+v, want one if the request was removed by hand", losses)
	}
}

package whatif

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A topic is half deleted if its deletion was waiting for a dead broker when somebody removed the request.
// The live brokers have deleted their logs, so electing one of them loses records. The current controller
// remembers the deletion and elects nobody, but its successor would. These tests check that risk.

// halfDeletedTopic returns the cluster of clusters_test.go after the deletion of t has waited for broker 3.
// Broker 2 is the last member of the ISR. Broker 4 is up, and has no replica.
func halfDeletedTopic() *state.Snapshot {
	snap := leaderAndISR(model.NoLeader, "2")
	registration := snap.Znodes.Znode(model.BrokerIDPath(2))
	registration.Path = model.BrokerIDPath(4)
	snap.Apply(registration)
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

func TestRestartOfUnrelatedBrokerSparesHalfDeletedTopic(t *testing.T) {
	losses := simulate(t, withoutLogs(halfDeletedTopic()), brokerDown(4), brokerUp(4)).Losses

	if len(losses) > 0 {
		t.Errorf("got the losses %+v, want none while the controller remembers the deletion", losses)
	}
}

func TestFailoverEndangersHalfDeletedTopicWhoseISRIsDown(t *testing.T) {
	snap := halfDeletedTopic()
	snap.Znodes.Remove(model.BrokerIDPath(2))

	losses := simulate(t, withoutLogs(snap), controllerFailover).Losses

	if len(losses) != 1 || losses[0].If != state.IfLogDeleted {
		t.Errorf("got the losses %+v, want one if the next leader has deleted its log", losses)
	}
}

func TestRequestedElectionEndangersHalfDeletedTopic(t *testing.T) {
	c := mustAdopt(t, halfDeletedTopic())

	request := &model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{t0}}
	if _, err := c.Ask(request); err != nil {
		t.Fatal(err)
	}

	if losses := c.brokers.losses; len(losses) != 1 || losses[0].If != state.IfRequestRemoved {
		t.Errorf("got the losses %+v, want one if the request was removed by hand", losses)
	}
}

// In this test, t is left out of the Copy. The current controller may skip its election when broker 3 starts,
// but a new controller would not.
func TestOmittedHalfDeletedTopicStaysAtRiskUntilFailover(t *testing.T) {
	snap := leaderAndISR(model.NoLeader, "2")
	c, err := Adopt(onlyTopics(snap, nil, nil), state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	mustChange(t, c, brokerUp(3))
	if lost := c.Lost(); len(lost) > 0 {
		t.Errorf("after starting broker 3: got losses in %v, want none", lost)
	}

	mustChange(t, c, controllerFailover)
	if losses := c.brokers.losses; len(losses) != 1 || losses[0].If != state.IfRequestRemoved {
		t.Errorf("after the failover: got the losses %+v, want one if the request was removed by hand", losses)
	}
}

package whatif

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A topic is half deleted if its deletion was waiting for a dead broker when somebody removed the request.
// The live brokers have deleted their logs, so electing one of them loses records. The current controller
// remembers the deletion and elects nobody, but its successor would. These tests check that risk.

// halfDeletedTopic returns such a cluster. The only partition, t-0, has replicas on brokers 3, 1 and 2, and
// broker 3 is down. With the request gone, the deletion has left just one trace in ZooKeeper: t-0 has no
// leader, although broker 2 is up and in the ISR. Broker 4 is up too, and has no replica.
func halfDeletedTopic() *state.Snapshot {
	snap := smallCluster(leaderless, withISR(2))
	registration := snap.Znodes.Znode(znode.BrokerIDPath(2)) // any valid registration will do for broker 4
	registration.Path = znode.BrokerIDPath(4)
	snap.Apply(registration)
	return snap
}

// withoutLogs adds the responses of all live brokers, which have deleted their logs and forgotten the topic.
func withoutLogs(snap *state.Snapshot) *state.Snapshot {
	snap.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{}}
	unknownToBrokers := state.ReportedPartition{Observed: state.Observed{Topic: "t"}, Missing: true}
	snap.Brokers.Disputes = []state.ReportedPartition{unknownToBrokers}
	for _, b := range state.ClusterOf(snap).View().Brokers() {
		snap.Brokers.Brokers[b.ID] = &state.BrokerAnswer{Epoch: b.Epoch, Contact: state.Answered}
	}
	return snap
}

func checkNoLoss(t *testing.T, losses []Loss) {
	t.Helper()
	if len(losses) > 0 {
		t.Errorf("got the losses %+v, want none", losses)
	}
}

// checkPossibleLoss checks that the simulation has found one loss, which depends on a condition.
func checkPossibleLoss(t *testing.T, losses []Loss, want state.LossCondition) {
	t.Helper()
	if got := onlyLoss(t, losses).If; got != want {
		t.Errorf("got a loss %s, want one %s", got.Text("t"), want.Text("t"))
	}
}

func TestHalfDeletedTopicLosesNothingUntilFailover(t *testing.T) {
	diff := simulate(t, halfDeletedTopic(), brokerDown(4), brokerUp(4))

	checkNoLoss(t, diff.Losses)
}

// Nothing is lost without a failover, even if the brokers have confirmed that their logs are gone.
func TestRestartOfUnrelatedBrokerSparesHalfDeletedTopic(t *testing.T) {
	diff := simulate(t, withoutLogs(halfDeletedTopic()), brokerDown(4), brokerUp(4))

	checkNoLoss(t, diff.Losses)
}

// Broker 2 will be the next leader. It is down, so nobody can tell whether it has deleted its log.
func TestFailoverEndangersHalfDeletedTopicWhoseISRIsDown(t *testing.T) {
	snap := halfDeletedTopic()
	snap.Znodes.Remove(znode.BrokerIDPath(2))

	diff := simulate(t, withoutLogs(snap), controllerFailover)

	checkPossibleLoss(t, diff.Losses, state.IfLogDeleted)
}

// The brokers haven't been queried, so records are lost only if there really was a deletion request.
func TestRequestedElectionEndangersHalfDeletedTopic(t *testing.T) {
	c := mustAdopt(t, halfDeletedTopic())

	request := &model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{t0}}
	c.Ask(request)

	checkPossibleLoss(t, c.brokers.losses, state.IfRequestRemoved)
}

// A remedy is tried in steps, which must show the same risk as a plan's request.
func TestElectionStepEndangersHalfDeletedTopic(t *testing.T) {
	diff := simulate(t, halfDeletedTopic(), finding.Change{Do: "elect", Partition: "t-0", Strategy: "unclean"})

	checkPossibleLoss(t, diff.Losses, state.IfRequestRemoved)
}

func TestPreviewReportsLossOfHalfDeletedTopic(t *testing.T) {
	for name, snap := range map[string]*state.Snapshot{
		"by the znodes":  halfDeletedTopic(),
		"by the brokers": withoutLogs(halfDeletedTopic()),
	} {
		t.Run(name, func(t *testing.T) {
			cluster := state.ClusterOf(snap)
			elections := []Election{{Partition: t0}}

			AddPendingElections(elections, cluster)
			AddBrokerDetails(elections, cluster, model.OfflineUncleanStrategy)

			pending := elections[0].Pending
			if !elections[0].IsNotAdvised() || !pending.LosesRecords || pending.Unclean {
				t.Errorf("got %+v, want a clean election that loses records and is not advised", pending)
			}
		})
	}
}

// A simulation that leaves t out must not forget the risk when a broker starts: it is still there for the failover.
func TestOmittedHalfDeletedTopicStaysAtRiskUntilFailover(t *testing.T) {
	c := mustAdoptWithoutTopics(t, smallCluster(leaderless, withISR(2)))

	// The current controller may remember the deletion, and skip the election.
	mustChange(t, c, brokerUp(3))
	checkNoLoss(t, c.brokers.losses)

	// A new controller doesn't.
	mustChange(t, c, controllerFailover)
	checkPossibleLoss(t, c.brokers.losses, state.IfRequestRemoved)
}

package app_test

import (
	"testing"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// These tests run each leader election strategy in an electionLab (lab_elect_helpers_test.go).
// orders-0 is on brokers 1, 2, 3, clicks-0 on 1, 2, and unclean-0 on 2, 3.

var allThreeBrokers = []int32{1, 2, 3}

func TestPreferredElection(t *testing.T) {
	t.Parallel()
	l := startElectionLab(t, 3)

	// Broker 1, the preferred leader of orders-0, can't be elected while it is dead.
	l.KillAndExpire(1)
	l.awaitStableISR(orders0)
	run := l.previewAndElect(model.PreferredStrategy, orders0)
	l.checkSkipped(run, model.ErrPreferredLeaderNotAvailable)

	// It wins once it is back in sync.
	l.RestartBroker(1)
	l.awaitISR(orders0, allThreeBrokers)
	isr := l.State(orders0).ISR
	run = l.previewAndElect(model.PreferredStrategy, orders0)
	l.checkElected(run, wantElection{leader: 1, isr: isr, sentTo: allThreeBrokers})

	// Partitions that have their preferred leader are left alone.
	l.awaitStableISR(orders0)
	run = l.previewAndElect(model.PreferredStrategy, orders0)
	l.checkSkipped(run, model.ErrElectionNotNeeded)

	l.awaitStableISR(orders1)
	run = l.previewAndElect(model.PreferredStrategy, orders1)
	l.checkSkipped(run, model.ErrElectionNotNeeded)
}

// takeClicksOffline leaves clicks-0 without a leader. Broker 1, the last member of its ISR, is dead,
// and broker 2 is alive but out of sync.
func (l electionLab) takeClicksOffline() {
	l.T.Helper()
	l.awaitISR(clicks0, []int32{1, 2})
	l.KillAndExpire(2)
	l.KillAndExpire(1)
	view := l.RestartBroker(2).View

	mustEqual(l.T, "state of clicks-0", view.PartitionState(clicks0), model.OfflinePartition)
	mustEqual(l.T, "leader of clicks-0", view.Leadership(clicks0).Leader, model.NoLeader)
	mustEqual(l.T, "ISR of clicks-0", view.Leadership(clicks0).ISR, []int32{1})
}

// uncleanBroker2 is the result of an unclean election after takeClicksOffline.
var uncleanBroker2 = wantElection{
	leader:   2,
	isr:      []int32{2},
	recovery: model.Recovering,
	unclean:  true,
	sentTo:   []int32{2},
}

func TestOfflineElection(t *testing.T) {
	t.Parallel()
	l := startElectionLab(t, 3)

	// The first replica of the assignment wins, although it has rejoined the ISR last.
	l.crashAndRestart(1)
	l.awaitISR(orders0, allThreeBrokers)
	isr := l.State(orders0).ISR
	run := l.previewAndElect(model.OfflineStrategy, orders0)
	l.checkElected(run, wantElection{leader: 1, isr: isr, sentTo: allThreeBrokers})

	// An out-of-sync replica wins only if the topic's config allows it.
	l.takeClicksOffline()
	l.awaitStableISR(clicks0)
	run = l.previewAndElect(model.OfflineStrategy, clicks0)
	l.checkSkipped(run, model.ErrEligibleLeadersNotAvailable)

	allowUnclean := znode.EncodeConfig(map[string]string{"unclean.leader.election.enable": "true"})
	write := server.Set(znode.TopicConfigPath("clicks"), allowUnclean, server.AnyVersion)
	result, _ := l.Cluster().Store().Apply(0, write)
	mustEqual(t, "result of writing the config", result.Code, server.OK)
	run = l.previewAndElect(model.OfflineStrategy, clicks0)
	l.checkElected(run, uncleanBroker2)
}

func TestUncleanElection(t *testing.T) {
	t.Parallel()
	l := startElectionLab(t, 3)
	l.takeClicksOffline()

	// A partition that has a leader is left alone.
	l.awaitStableISR(orders1)
	run := l.previewAndElect(model.OfflineUncleanStrategy, orders1)
	l.checkSkipped(run, model.ErrElectionNotNeeded)

	// The offline partition gets an out-of-sync leader, and then needs no second election.
	run = l.previewAndElect(model.OfflineUncleanStrategy, clicks0)
	l.checkElected(run, uncleanBroker2)

	l.awaitStableISR(clicks0)
	run = l.previewAndElect(model.OfflineUncleanStrategy, clicks0)
	l.checkSkipped(run, model.ErrElectionNotNeeded)
}

func TestReassignElection(t *testing.T) {
	// The reassignment from 2, 3 to 4, 3 can't finish, because broker 4 never catches up.
	l := startElectionLab(t, 4)
	l.Cluster().Cluster().Broker(4).SetBehavior(broker.Behavior{Mode: command.Lagging})
	l.Do(command.Reassign{TopicPartition: unclean0, Target: []int32{4, 3}})
	l.Await("the reassignment is under way", func(f *frame.Frame) bool {
		return f.View.IsBeingReassigned(unclean0) && labtest.Idle(f)
	})
	l.AwaitSettled()

	// The first target replica that is in sync wins. Broker 2 is being removed, so it gets no request.
	run := l.previewAndElect(model.ReassignStrategy, unclean0)
	l.checkElected(run, wantElection{leader: 3, isr: []int32{2, 3}, sentTo: []int32{3, 4}})
}

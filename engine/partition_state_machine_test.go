package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests call the partition state machine on a fixture (see fixture_test.go) in which brokers 1 to 3
// are live and any others are down. t0, t1 and u0 are the partitions t-0, t-1 and u-0, and the first member
// of an ISR is the leader.
//
// Kafka: ZkPartitionStateMachine.

// The step that opens a batch sorts its partitions into groups that are handled alike.
func TestPartitionBatchAnnouncesItsGroups(t *testing.T) {
	tests := []struct {
		to                   model.PartitionState
		strategy             model.Strategy
		wantGroupSizes       []int
		wantUncleanElections int
	}{
		{to: model.OfflinePartition, strategy: model.OfflineStrategy, wantGroupSizes: []int{4}},
		{to: model.OnlinePartition, strategy: model.PreferredStrategy, wantGroupSizes: []int{1, 3}},
		{to: model.OnlinePartition, strategy: model.OfflineStrategy, wantGroupSizes: []int{1, 1, 2}},
		{
			to: model.OnlinePartition, strategy: model.OfflineUncleanStrategy, wantGroupSizes: []int{1, 1, 2},
			wantUncleanElections: 1,
		},
	}
	for _, tt := range tests {
		t.Run(fmt.Sprintf("to %s by %s", tt.to, tt.strategy), func(t *testing.T) {
			f := newThreeBrokerFixture(t)
			f.addNew(t0, onBrokers(1))
			f.addOnline(t1, onBrokers(4, 1), withISR(4, 1))
			f.addOnline(u0, onBrokers(4, 1), withISR(4))

			f.movePartitions(tt.to, tt.strategy, t0, t1, u0, model.TP("unknown", 0))

			var sizes []int
			for _, group := range OfType[*model.OpenBatch](f.steps)[0].Groups {
				sizes = append(sizes, group.Total)
			}
			wantEqual(t, "group sizes", sizes, tt.wantGroupSizes)
			wantEqual(t, "unclean elections", f.partitions.uncleanElections, tt.wantUncleanElections)
		})
	}
}

func TestPartitionBatchIsNotOpenedWithoutPartitions(t *testing.T) {
	f := newThreeBrokerFixture(t)

	f.movePartitions(model.OfflinePartition, noElection)

	wantEqual(t, "batches", OfType[*model.OpenBatch](f.steps), nil)
}

func TestNewPartitionNeedsNoStrategy(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addNew(t0, onBrokers(1))

	results := f.movePartitions(model.OnlinePartition, noElection, t0)

	wantEqual(t, "election results", results, nil)
	wantEqual(t, "LeaderAndIsr requests", len(sentRequests[*model.LeaderAndIsrRequest](f)), 1)
}

// A partition that has had a leader needs a strategy to come online. All of Kafka's callers pass one.
// Without it, all partitions of the call fail.
func TestElectionWithoutStrategyFailsWholeBatch(t *testing.T) {
	f := newFixture(t, DefaultConfig(5))
	f.setControllerEpoch(1)
	f.addBrokers(1, 2)
	leadership := &leadershipSpec{Leader: 2, ISR: []int32{1, 2}}
	f.addPartition(t0, partitionSpec{Replicas: []int32{1, 2}, State: "Online", Znode: leadership, Cached: leadership})
	f.addNew(t1, onBrokers(1, 2))

	results := f.movePartitions(model.OnlinePartition, noElection, t0, t1)

	wantEqual(t, "error for t-0", ErrorLabel(results[t0].err), "INVALID_ARGUMENT")
	wantEqual(t, "error for t-1", ErrorLabel(results[t1].err), "INVALID_ARGUMENT")
	if calls := f.zkOpNames(); slices.Contains(calls, "update_state") {
		t.Errorf("got the ZooKeeper calls %v, want no update_state", calls)
	}
}

func TestPartitionRefusalSaysWhy(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(4), withISR(4))

	f.movePartitions(model.OnlinePartition, model.PreferredStrategy, t0, u0)

	// u-0 doesn't exist, so its transition is illegal. That is checked before the election of t-0.
	refusals := OfType[*model.RefusePartition](f.steps)
	illegal, noCandidate := refusals[0], refusals[1]
	_, list, _ := strings.Cut(illegal.Reason, "states ")
	validStates := slices.Sorted(strings.SplitSeq(list, ", "))
	wantEqual(t, "valid previous states", validStates, []string{"NewPartition", "OfflinePartition", "OnlinePartition"})
	wantEqual(t, "why t-0 gets no leader", noCandidate.NoLeader, "broker 4 is down")
}

func TestInvalidStateFailsEveryElectionOfItsBatch(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1, 2), withISR(2, 1))
	f.addOnline(t1, onBrokers(1, 2), withISR(2, 1))
	f.failFirstOp("get_state", invalidStateResult)

	results := f.movePartitions(model.OnlinePartition, model.PreferredStrategy, t0, t1)

	if results.anyElected() {
		t.Errorf("got the results %v, want no new leader", results)
	}
}

// The leader drops the preferred replica from the ISR just before the controller writes. The controller
// retries, finds no candidate, and must not announce the result of its first attempt.
func TestElectionThatLosesRaceChangesNothing(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1, 2), withISR(2, 1))
	shrinkISR := func(stored *model.LeaderIsrAndControllerEpoch) { stored.ISR = []int32{2} }
	f.beforeEachWrite(func() { f.editStateZnode(t0, shrinkISR) })

	f.movePartitions(model.OnlinePartition, model.PreferredStrategy, t0)

	f.wantLogLines(1, "retrying leader election")
	wantEqual(t, "leader", f.ctx.Leadership(t0).Leader, 2)
	f.wantNoRequests()
}

// The log lists the first model.MembersKept partitions by name, and only counts the rest.
func TestPartitionStartupLogShortensLongLists(t *testing.T) {
	const partitions = model.MembersKept + 2
	f := newThreeBrokerFixture(t)
	for number := range int32(partitions) {
		f.addOnline(model.TP("t", number), onBrokers(1), withISR(1))
	}

	f.mustRunEvent(f.partitions.startup)

	f.wantLogLines(1, "partitions: 0 ")
	f.wantLogLines(1, fmt.Sprintf(", %d OnlinePartition", partitions))
	f.wantLogLines(1, "OnlinePartition, and 2 more")
}

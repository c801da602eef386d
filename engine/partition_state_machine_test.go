package engine

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
)

// These tests call the partition state machine on a fixture (see fixture_test.go) in which brokers 1 to 3
// are live and any others are down. t0, t1 and u0 are the partitions t-0, t-1 and u-0, and the first member
// of an ISR is the leader. movePartitions takes a target state and an election strategy, like handleStateChanges
// in Kafka's ZkPartitionStateMachine.

// One call to the state machine is a batch. For display, its first step sorts the partitions into groups that
// will be handled alike: new ones, those with a live replica in the ISR, and the rest.
func TestPartitionBatchAnnouncesItsGroups(t *testing.T) {
	tests := []struct {
		name                 string
		to                   model.PartitionState
		strategy             model.Strategy
		wantGroups           [][]string
		wantUncleanElections int
	}{
		{
			name:       "going offline treats all alike",
			to:         model.OfflinePartition,
			strategy:   model.OfflineStrategy,
			wantGroups: [][]string{{"new-0", "clean-0", "unclean-0", "unknown-0"}},
		},
		{
			name:       "preferred election sets new partitions apart",
			to:         model.OnlinePartition,
			strategy:   model.PreferredStrategy,
			wantGroups: [][]string{{"new-0"}, {"clean-0", "unclean-0", "unknown-0"}},
		},
		{
			name:       "offline election also sets clean partitions apart",
			to:         model.OnlinePartition,
			strategy:   model.OfflineStrategy,
			wantGroups: [][]string{{"new-0"}, {"clean-0"}, {"unclean-0", "unknown-0"}},
		},
		{
			name:                 "unclean election has the same groups",
			to:                   model.OnlinePartition,
			strategy:             model.OfflineUncleanStrategy,
			wantGroups:           [][]string{{"new-0"}, {"clean-0"}, {"unclean-0", "unknown-0"}},
			wantUncleanElections: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newThreeBrokerFixture(t)
			f.addNew(model.TP("new", 0), onBrokers(1))
			f.addOnline(model.TP("clean", 0), onBrokers(4, 1), withISR(4, 1))
			f.addOnline(model.TP("unclean", 0), onBrokers(4, 1), withISR(4))
			partitions := f.parsePartitions([]string{"new-0", "clean-0", "unclean-0", "unknown-0"})

			f.movePartitions(tt.to, tt.strategy, partitions...)

			var groups [][]string
			for _, group := range OfType[*model.OpenBatch](f.steps)[0].Groups {
				var members []string
				for _, member := range group.First {
					members = append(members, member.TopicPartition.String())
				}
				wantEqual(t, "size of the group "+group.Name, group.Total, len(members))
				groups = append(groups, members)
			}
			wantEqual(t, "groups", groups, tt.wantGroups)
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
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1, 2), withISR(2, 1))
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
	wantEqual(t, "why u-0 is refused", refusals[0].Reason,
		"must be in one of the states NewPartition, OnlinePartition, OfflinePartition")
	wantEqual(t, "why t-0 gets no leader", refusals[1].NoLeader, "broker 4 is down")
}

func TestInvalidStateFailsEveryElectionOfItsBatch(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1, 2), withISR(2, 1))
	f.addOnline(t1, onBrokers(1, 2), withISR(2, 1))
	f.failFirstOp("get_state", invalidStateResult) // only the state znode of t-0 is malformed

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

	f.wantLogLines(1, fmt.Sprintf("initial states of partitions: 0 NewPartition, %d OnlinePartition", partitions))
	f.wantLogLines(1, "OnlinePartition, and 2 more") // the end of the list of names
}

package engine

import (
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// These tests run the election strategies on every possible small cluster. The oracle, expectedElection,
// restates Kafka's rules and shares no code with the engine.

// An electionInput is everything that an election depends on.
type electionInput struct {
	replicas []int32
	removing []int32 // the replicas that a reassignment removes
	isr      []int32
	brokers  *brokerStatus

	uncleanAllowed   bool
	supportsRecovery bool
}

// An electionOutcome is the result that the oracle expects.
type electionOutcome struct {
	leader     int32
	isr        []int32
	recipients []int32 // the brokers that get a LeaderAndIsr request
	unclean    bool
}

// The test covers every assignment and ISR of three brokers, or four in a full run, with each broker
// either down, online or shutting down.
func TestStrategiesMatchKafkaRules(t *testing.T) {
	brokerCount := int32(rounds.Of(3, 4))
	lists := allBrokerLists(brokerCount)
	statuses := allBrokerStatuses(brokerCount)

	for _, replicas := range lists {
		for _, isr := range lists {
			for _, brokers := range statuses {
				checkAllStrategies(t, electionInput{replicas: replicas, isr: isr, brokers: brokers})
			}
		}
	}
}

// checkAllStrategies runs each strategy on the input, and varies the options that matter to the strategy.
func checkAllStrategies(t *testing.T, in electionInput) {
	checkElection(t, model.PreferredStrategy, in)
	checkElection(t, model.ControlledShutdownStrategy, in)

	for _, uncleanAllowed := range []bool{false, true} {
		for _, supportsRecovery := range []bool{false, true} {
			offline := in
			offline.uncleanAllowed = uncleanAllowed
			offline.supportsRecovery = supportsRecovery
			checkElection(t, model.OfflineStrategy, offline)
		}
	}

	for kept := range len(in.replicas) + 1 {
		reassign := in
		reassign.removing = in.replicas[kept:]
		checkElection(t, model.ReassignStrategy, reassign)
	}
}

func checkElection(t *testing.T, strategy model.Strategy, in electionInput) {
	before := model.LeaderAndIsr{Leader: 9, LeaderEpoch: 4, ISR: in.isr, PartitionEpoch: 7}
	got := elect(in.brokers, strategy, candidacy{
		leaderAndIsr:     &before,
		assignment:       model.ReplicaAssignment{Replicas: in.replicas, Removing: in.removing},
		uncleanAllowed:   in.uncleanAllowed,
		supportsRecovery: in.supportsRecovery,
	})
	want := expectedElection(strategy, in)

	check := func(ok bool, what string) {
		if !ok {
			t.Fatalf("%s election on %+v with the brokers %+v: wrong %s:\n got %+v\nwant %+v",
				strategy, in, *in.brokers, what, got, want)
		}
	}
	check(got.Leader == want.leader, "leader")
	check(got.Unclean == want.unclean, "unclean flag")
	check(slices.Equal(got.Recipients, want.recipients), "recipients")
	if want.leader == model.NoLeader {
		check(got.New == nil, "new state")
		check(got.Why != "", "explanation")
		return
	}

	check(got.New != nil && got.New.Leader == want.leader, "leader in the new state")
	check(slices.Equal(got.New.ISR, want.isr), "ISR")
	check(got.New.LeaderEpoch == 5, "leader epoch")
	check(got.New.PartitionEpoch == 7, "partition epoch")
	wantRecovering := want.unclean && in.supportsRecovery
	check((got.New.Recovery == model.Recovering) == wantRecovering, "recovery state")
}

// expectedElection returns the result of an election by Kafka's rules.
func expectedElection(strategy model.Strategy, in electionInput) electionOutcome {
	// The strategies differ in who may run, in the new ISR, and in who hears of the result.
	var candidates, isr, recipients []int32
	switch strategy {
	case model.OfflineStrategy:
		candidates = in.replicas
		isr = filterIDs(in.isr, in.brokers.isOnline)
		recipients = filterIDs(in.replicas, in.brokers.isOnline)
	case model.ReassignStrategy:
		candidates = withoutIDs(in.replicas, in.removing)
		isr = in.isr
		recipients = candidates
	case model.PreferredStrategy:
		candidates = in.replicas[:min(1, len(in.replicas))]
		isr = in.isr
		recipients = in.replicas
	case model.ControlledShutdownStrategy:
		candidates = in.replicas
		isr = withoutIDs(in.isr, in.brokers.shuttingDown)
		recipients = filterIDs(in.replicas, in.brokers.IsLiveOrShuttingDown)
	}

	// The first candidate that is online and in sync wins.
	online := filterIDs(candidates, in.brokers.isOnline)
	for _, id := range online {
		if slices.Contains(in.isr, id) {
			return electionOutcome{leader: id, isr: isr, recipients: recipients}
		}
	}

	// Otherwise, an unclean election picks the first one that is online.
	if strategy == model.OfflineStrategy && in.uncleanAllowed && len(online) > 0 {
		return electionOutcome{leader: online[0], isr: online[:1], recipients: recipients, unclean: true}
	}
	return electionOutcome{leader: model.NoLeader, recipients: recipients}
}

// There is no unclean election while a member of the ISR is online, even if that member isn't
// assigned to the partition.
func TestUncleanElectionRequiresWholeISROffline(t *testing.T) {
	const brokerCount, requestedUnclean = 4, true
	isrs := allBrokerLists(brokerCount)

	for _, registered := range allBrokerSets(brokerCount) {
		for _, shuttingDown := range allBrokerSets(brokerCount) {
			brokers := &brokerStatus{registered: registered, shuttingDown: shuttingDown}
			e := New(DefaultConfig(9))
			for _, id := range registered {
				e.ctx.PutBroker(model.Broker{ID: id})
				e.ctx.SetShuttingDown(id, slices.Contains(shuttingDown, id))
			}

			for _, isr := range isrs {
				partitions := []candidacy{{tp: t0, leaderAndIsr: &model.LeaderAndIsr{ISR: isr}}}
				got, err := e.partitions.collectUncleanLeaderElectionState(partitions, requestedUnclean)
				if err != nil || len(got) != 1 {
					t.Fatalf("ISR %v, brokers %+v: got %v and error %v, want one partition", isr, *brokers, got, err)
				}
				want := !slices.ContainsFunc(isr, brokers.isOnline)
				if got[0].uncleanAllowed != want {
					t.Fatalf("ISR %v, brokers %+v: got uncleanAllowed %t, want %t", isr, *brokers, !want, want)
				}
			}
		}
	}
}

// A brokerStatus says which brokers are up. Its exported methods are those that elect needs.
type brokerStatus struct {
	registered   []int32
	shuttingDown []int32
}

func (b *brokerStatus) isOnline(id int32) bool {
	return slices.Contains(b.registered, id) && !slices.Contains(b.shuttingDown, id)
}

func (b *brokerStatus) IsReplicaOnline(id int32, _ model.TopicPartition, includeShuttingDown bool) bool {
	if includeShuttingDown {
		return b.IsLiveOrShuttingDown(id)
	}
	return b.isOnline(id)
}

func (b *brokerStatus) IsLiveOrShuttingDown(id int32) bool {
	return slices.Contains(b.registered, id)
}
func (b *brokerStatus) ShuttingDown() []int32                       { return b.shuttingDown }
func (*brokerStatus) OnOfflineDir(int32, model.TopicPartition) bool { return false }
func (*brokerStatus) ShowsWhoIsDown() bool                          { return true }
func (*brokerStatus) RunsUnregistered(int32) bool                   { return false }

// allBrokerStatuses returns every way in which each of the brokers 1 to n can be down, online or shutting down.
func allBrokerStatuses(n int32) []*brokerStatus {
	var all []*brokerStatus
	for _, registered := range allBrokerSets(n) {
		for _, shuttingDown := range allBrokerSets(n) {
			if len(withoutIDs(shuttingDown, registered)) == 0 {
				all = append(all, &brokerStatus{registered: registered, shuttingDown: shuttingDown})
			}
		}
	}
	return all
}

// allBrokerLists returns every list of distinct brokers from 1 to n, in every order, including the empty list.
func allBrokerLists(n int32) [][]int32 {
	lists := [][]int32{{}}
	for i := 0; i < len(lists); i++ { // lists grows as each list is extended by one broker
		for id := int32(1); id <= n; id++ {
			if !slices.Contains(lists[i], id) {
				lists = append(lists, append(slices.Clone(lists[i]), id))
			}
		}
	}
	return lists
}

// allBrokerSets returns every subset of the brokers 1 to n, each in ascending order.
func allBrokerSets(n int32) [][]int32 {
	return slices.DeleteFunc(allBrokerLists(n), func(ids []int32) bool { return !slices.IsSorted(ids) })
}

func filterIDs(ids []int32, include func(int32) bool) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return !include(id) })
}

func withoutIDs(ids, excluded []int32) []int32 {
	return filterIDs(ids, func(id int32) bool { return !slices.Contains(excluded, id) })
}

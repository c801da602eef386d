package whatif

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// unchanged leaves broker 2's response as answered makes it.
func unchanged(*state.BrokerAnswer) {}

// previewElections holds an election for each of the partitions on a copy of snap, and adds what the
// real cluster shows about them.
func previewElections(t *testing.T, snap *state.Snapshot, strategy model.Strategy, tps ...model.TopicPartition) []Election {
	t.Helper()
	c, err := NewFailover(snap)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Start(); err != nil {
		t.Fatal(err)
	}

	elections, err := c.Elect(t.Context(), strategy, tps)
	if err != nil {
		t.Fatal(err)
	}
	cluster := state.ClusterOf(snap)
	AddPendingElections(elections, cluster)
	AddBrokerDetails(elections, cluster, strategy)
	return elections
}

func TestPartitionsSelectsOneTopicOrAll(t *testing.T) {
	c := adopted(t, withZnode(ledBy(1, "1"), model.TopicPath("u"), `{"version":2,"partitions":{"0":[1]}}`))

	for topic, want := range map[string][]string{"": {"t-0", "u-0"}, "u": {"u-0"}} {
		if got := Names(c.Partitions(topic)); !slices.Equal(got, want) {
			t.Errorf("topic %q: got %q, want %q", topic, got, want)
		}
	}
}

func TestElectReportsTheControllersResponse(t *testing.T) {
	// No replica of u-0 has ever been up. It fails any request that includes it.
	neverLed := model.TP("u", 0)
	snap := withZnode(ledBy(model.NoLeader, "3"), model.TopicPath("u"), `{"version":2,"partitions":{"0":[3]}}`)

	elections := previewElections(t, snap, model.OfflineUncleanStrategy, onlyPartition, neverLed)

	if e := elections[0]; e.Leader == nil || *e.Leader != 1 || !e.Unclean || e.OldLeader != nil {
		t.Errorf("%s: got %+v, want an unclean election of broker 1 without an old leader", onlyPartition, e)
	}
	if e := elections[1]; e.Error == nil || *e.Error != NoAnswer {
		t.Errorf("%s: got %+v, want the error %s", neverLed, e, NoAnswer)
	}
}

func TestElectionPreviewWarnsOfItsLeader(t *testing.T) {
	silent := func(b *state.BrokerAnswer) { b.Contact = state.Silent }
	shorterLog := func(b *state.BrokerAnswer) { b.Logs["t"][0].End = 5 }

	for name, c := range map[string]struct {
		snap *state.Snapshot
		want string // a part of the warning, or "" if there must be none
	}{
		"a clean election of a shorter log":    {snap: answered(ledBy(1, "1,2"), unchanged)},
		"an unclean election of a shorter log": {snap: answered(ledBy(model.NoLeader, "3"), unchanged), want: "10"},
		"an unclean election of the longest log": {
			snap: answered(ledBy(model.NoLeader, "3"), shorterLog), want: state.NoLongerLog,
		},
		"the leader doesn't respond": {
			snap: answered(ledBy(2, "2"), silent), want: "NOT ADVISED: broker 2 is not responding",
		},
	} {
		strategy := model.OfflineUncleanStrategy
		if state.ClusterOf(c.snap).View().Partition(onlyPartition).IsOnline() {
			strategy = model.OfflineStrategy
		}

		got := previewElections(t, c.snap, strategy, onlyPartition)[0].Text()

		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestElectionPreviewShowsOnlyReportedLogEnds(t *testing.T) {
	snap := answered(ledBy(model.NoLeader, "3"), unchanged)
	want := map[int32]int64{1: 10, 2: 20}

	got := map[int32]int64{}
	for _, c := range previewElections(t, snap, model.OfflineUncleanStrategy, onlyPartition)[0].Candidates {
		if c.LogEnd != nil {
			got[c.Broker] = *c.LogEnd
		}
	}

	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestPendingElectionNeedsAnOfflinePartitionAndACandidate(t *testing.T) {
	for name, c := range map[string]struct {
		snap *state.Snapshot
		tp   model.TopicPartition
		want bool
	}{
		"the leader has just died":    {snap: ledBy(3, "3,1"), tp: onlyPartition, want: true},
		"the partition is online":     {snap: ledBy(2, "1,2"), tp: onlyPartition},
		"no in-sync replica is up":    {snap: ledBy(model.NoLeader, "3"), tp: onlyPartition},
		"the partition doesn't exist": {snap: ledBy(3, "3,1"), tp: model.TP("t", 7)},
	} {
		got := previewElections(t, c.snap, model.PreferredStrategy, c.tp)[0].Pending
		if (got != nil) != c.want {
			t.Errorf("%s: got %+v, want a pending election: %t", name, got, c.want)
		}
	}
}

func TestRiskyAssumptionsSkipPartitionsThatNoSettingEndangers(t *testing.T) {
	// Broker 3 is down and has the only replica, so not even an unclean election finds a leader.
	onlyOnBroker3 := withZnode(ledBy(model.NoLeader, "3"), model.TopicPath("t"), `{"version":2,"partitions":{"0":[3]}}`)

	for name, c := range map[string]struct {
		snap     *state.Snapshot
		election Election
	}{
		"the partition is online":     {snap: ledBy(1, "1"), election: Election{Partition: onlyPartition}},
		"the partition doesn't exist": {snap: ledBy(model.NoLeader, "3"), election: Election{Partition: model.TP("t", 7)}},
		"no replica is up":            {snap: onlyOnBroker3, election: Election{Partition: onlyPartition}},
		"an in-sync replica is up":    {snap: ledBy(3, "3,1"), election: Election{Partition: onlyPartition}},
		"the preview shows the loss already": {
			snap: ledBy(model.NoLeader, "3"), election: Election{Partition: onlyPartition, Unclean: true},
		},
	} {
		if got := RiskyAssumptions([]Election{c.election}, c.snap, state.ClusterOf(c.snap)); got != nil {
			t.Errorf("%s: got %+v, want none", name, got)
		}
	}
}

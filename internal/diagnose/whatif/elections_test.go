package whatif

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These tests check what the preview of an election tells the operator.
// leaderAndISR, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.
// withResponses adds log end offsets: 10 on broker 1 and 20 on broker 2.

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
	c := mustAdopt(t, withZnode(leaderAndISR(1, "1"), model.TopicPath("u"), `{"version":2,"partitions":{"0":[1]}}`))

	wantByTopic := map[string][]string{"": {"t-0", "u-0"}, "u": {"u-0"}}
	for topic, want := range wantByTopic {
		if got := Names(c.Partitions(topic)); !slices.Equal(got, want) {
			t.Errorf("topic %q: got %q, want %q", topic, got, want)
		}
	}
}

func TestElectReportsControllersResponse(t *testing.T) {
	// No replica of u-0 has ever been up. It fails any request that includes it.
	neverLed := model.TP("u", 0)
	snap := withZnode(leaderAndISR(model.NoLeader, "3"), model.TopicPath("u"), `{"version":2,"partitions":{"0":[3]}}`)

	elections := previewElections(t, snap, model.OfflineUncleanStrategy, t0, neverLed)

	elected := elections[0]
	if elected.Leader == nil || *elected.Leader != 1 {
		t.Errorf("%s: got %+v, want leader 1", t0, elected)
	}
	if !elected.Unclean || elected.OldLeader != nil {
		t.Errorf("%s: got %+v, want an unclean election without an old leader", t0, elected)
	}
	checkElectionFails(t, &elections[1], NoAnswer)
}

func TestElectionPreviewWarnsOfRiskyLeader(t *testing.T) {
	shorterLog := func(b *state.BrokerAnswer) { b.Logs["t"][0].End = 5 }

	tests := []struct {
		name string
		snap *state.Snapshot
		want string // a part of the warning, or "" if there must be none
	}{
		{name: "a clean election of a shorter log", snap: withResponses(leaderAndISR(1, "1,2"))},
		{
			name: "an unclean election of a shorter log",
			snap: withResponses(leaderAndISR(model.NoLeader, "3")),
			want: "10",
		},
		{
			name: "an unclean election of the longest log",
			snap: withResponses(leaderAndISR(model.NoLeader, "3"), shorterLog),
			want: state.NoLongerLog,
		},
		{
			name: "the leader doesn't respond",
			snap: withResponses(leaderAndISR(2, "2"), broker2IsSilent),
			want: "NOT ADVISED: broker 2 is not responding",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			strategy := model.OfflineUncleanStrategy
			if state.ClusterOf(tt.snap).View().Partition(t0).IsOnline() {
				strategy = model.OfflineStrategy
			}

			got := previewElections(t, tt.snap, strategy, t0)[0].Text()

			if !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestElectionPreviewShowsOnlyReportedLogEnds(t *testing.T) {
	snap := withResponses(leaderAndISR(model.NoLeader, "3"))
	want := map[int32]int64{1: 10, 2: 20}

	got := map[int32]int64{}
	for _, c := range previewElections(t, snap, model.OfflineUncleanStrategy, t0)[0].Candidates {
		if c.LogEnd != nil {
			got[c.Broker] = *c.LogEnd
		}
	}

	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestPendingElectionNeedsOfflinePartitionAndCandidate(t *testing.T) {
	tests := []struct {
		name        string
		snap        *state.Snapshot
		tp          model.TopicPartition
		wantPending bool
	}{
		{name: "the leader has just died", snap: leaderAndISR(3, "3,1"), tp: t0, wantPending: true},
		{name: "the partition is online", snap: leaderAndISR(2, "1,2"), tp: t0},
		{name: "no in-sync replica is up", snap: leaderAndISR(model.NoLeader, "3"), tp: t0},
		{name: "the partition doesn't exist", snap: leaderAndISR(3, "3,1"), tp: model.TP("t", 7)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := previewElections(t, tt.snap, model.PreferredStrategy, tt.tp)[0].Pending
			if (got != nil) != tt.wantPending {
				t.Errorf("got %+v, want a pending election: %t", got, tt.wantPending)
			}
		})
	}
}

func TestRiskyAssumptionsSkipPartitionsThatNoSettingEndangers(t *testing.T) {
	// Broker 3 is down and has the only replica, so not even an unclean election finds a leader.
	onlyOnBroker3 := leaderAndISR(model.NoLeader, "3")
	onlyOnBroker3 = withZnode(onlyOnBroker3, model.TopicPath("t"), `{"version":2,"partitions":{"0":[3]}}`)

	tests := []struct {
		name     string
		snap     *state.Snapshot
		election Election
	}{
		{name: "the partition is online", snap: leaderAndISR(1, "1"), election: Election{Partition: t0}},
		{
			name:     "the partition doesn't exist",
			snap:     leaderAndISR(model.NoLeader, "3"),
			election: Election{Partition: model.TP("t", 7)},
		},
		{name: "no replica is up", snap: onlyOnBroker3, election: Election{Partition: t0}},
		{name: "an in-sync replica is up", snap: leaderAndISR(3, "3,1"), election: Election{Partition: t0}},
		{
			name:     "the preview shows the loss already",
			snap:     leaderAndISR(model.NoLeader, "3"),
			election: Election{Partition: t0, Unclean: true},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := RiskyAssumptions([]Election{tt.election}, tt.snap, state.ClusterOf(tt.snap)); got != nil {
				t.Errorf("got %+v, want none", got)
			}
		})
	}
}

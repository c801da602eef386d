package whatif

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check what the preview of an election tells the operator.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.
// withResponses adds log end offsets: 10 on broker 1 and 20 on broker 2.

// previewElections simulates an election for each of the partitions, as "kstate elect preview" does.
// It returns the results in the same order.
func previewElections(t *testing.T, snap *state.Snapshot, strategy model.Strategy, tps ...model.TopicPartition) []Election {
	t.Helper()
	c, err := NewFailover(snap)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.Start()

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
	snap := withZnode(smallCluster(ledBy(1), withISR(1)), znode.TopicPath("u"), `{"version":2,"partitions":{"0":[1]}}`)
	c := mustAdopt(t, snap)

	if got, want := Names(c.Partitions("u")), []string{"u-0"}; !slices.Equal(got, want) {
		t.Errorf("topic u: got %q, want %q", got, want)
	}
	const allTopics = ""
	if got, want := Names(c.Partitions(allTopics)), []string{"t-0", "u-0"}; !slices.Equal(got, want) {
		t.Errorf("all topics: got %q, want %q", got, want)
	}
}

func TestElectReportsControllersResponse(t *testing.T) {
	// No replica of u-0 has ever been up, so the controller fails at it and sends no response. The preview
	// then asks about each partition separately, so that t-0 still gets its result.
	neverLed := model.TP("u", 0)
	snap := withZnode(smallCluster(leaderless, withISR(3)), znode.TopicPath("u"), `{"version":2,"partitions":{"0":[3]}}`)

	elections := previewElections(t, snap, model.OfflineUncleanStrategy, t0, neverLed)

	ofT0, ofNeverLed := elections[0], elections[1]
	if ofT0.Leader == nil || *ofT0.Leader != 1 {
		t.Errorf("%s: got %+v, want leader 1", t0, ofT0)
	}
	if !ofT0.Unclean {
		t.Errorf("%s: got a clean election, want an unclean one", t0)
	}
	if ofT0.OldLeader != nil {
		t.Errorf("%s: got the old leader %d, want none", t0, *ofT0.OldLeader)
	}
	checkElectionFails(t, &ofNeverLed, NoAnswer)
}

func TestElectionPreviewWarnsOfRiskyLeader(t *testing.T) {
	broker2EndsAt5 := func(b *state.BrokerAnswer) { b.Logs["t"][0].End = 5 }

	tests := []struct {
		name        string
		snap        *state.Snapshot
		strategy    model.Strategy
		wantWarning string
	}{
		{
			name:        "an unclean election of a shorter log", // broker 1's
			snap:        withResponses(smallCluster(leaderless, withISR(3))),
			strategy:    model.OfflineUncleanStrategy,
			wantWarning: "at least 10 offsets lost: broker 2 is furthest ahead, at offset 20",
		},
		{
			name:        "an unclean election of the longest log",
			snap:        withResponses(smallCluster(leaderless, withISR(3)), broker2EndsAt5),
			strategy:    model.OfflineUncleanStrategy,
			wantWarning: "no live broker has a longer log",
		},
		{
			name:        "the leader doesn't respond",
			snap:        withResponses(smallCluster(ledBy(2), withISR(2)), broker2IsSilent),
			strategy:    model.OfflineStrategy,
			wantWarning: "NOT ADVISED: broker 2 is not responding",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			election := previewElections(t, tt.snap, tt.strategy, t0)[0]

			if got := election.Text(); !strings.Contains(got, tt.wantWarning) {
				t.Errorf("got the warnings %q, want them to contain %q", got, tt.wantWarning)
			}
		})
	}
}

// Broker 1 has the shorter log, but it is in the ISR, so it has all acknowledged records.
func TestCleanElectionOfShorterLogGetsNoWarning(t *testing.T) {
	snap := withResponses(smallCluster(ledBy(1), withISR(1, 2)))

	election := previewElections(t, snap, model.OfflineStrategy, t0)[0]

	if got := election.Text(); got != "" {
		t.Errorf("got the warnings %q, want none", got)
	}
}

func TestElectionPreviewShowsOnlyReportedLogEnds(t *testing.T) {
	snap := withResponses(smallCluster(leaderless, withISR(3)))
	want := map[int32]int64{1: 10, 2: 20} // by broker; broker 3 is down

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

// An election is pending if the controller is about to hold it of its own accord.
func TestPendingElectionNeedsOfflinePartitionAndCandidate(t *testing.T) {
	tests := []struct {
		name        string
		snap        *state.Snapshot
		tp          model.TopicPartition
		wantPending bool
	}{
		{name: "the leader has just died", snap: smallCluster(ledBy(3), withISR(3, 1)), tp: t0, wantPending: true},
		{name: "the partition is online", snap: smallCluster(ledBy(2), withISR(1, 2)), tp: t0},
		{name: "no in-sync replica is up", snap: smallCluster(leaderless, withISR(3)), tp: t0},
		{name: "the partition doesn't exist", snap: smallCluster(ledBy(3), withISR(3, 1)), tp: model.TP("t", 7)},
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

// If kstate doesn't know whether unclean elections are enabled, it assumes a value. RiskyAssumptions lists
// the partitions that would lose records unannounced if that is wrong. None of these would.
func TestRiskyAssumptionsSkipPartitionsThatNoSettingEndangers(t *testing.T) {
	// Broker 3 is down and has the only replica, so not even an unclean election finds a leader.
	onlyOnBroker3 := smallCluster(leaderless, withISR(3))
	onlyOnBroker3 = withZnode(onlyOnBroker3, znode.TopicPath("t"), `{"version":2,"partitions":{"0":[3]}}`)

	tests := []struct {
		name     string
		snap     *state.Snapshot
		election Election
	}{
		{name: "the partition is online", snap: smallCluster(ledBy(1), withISR(1)), election: Election{Partition: t0}},
		{
			name:     "the partition doesn't exist",
			snap:     smallCluster(leaderless, withISR(3)),
			election: Election{Partition: model.TP("t", 7)},
		},
		{name: "no replica is up", snap: onlyOnBroker3, election: Election{Partition: t0}},
		{name: "an in-sync replica is up", snap: smallCluster(ledBy(3), withISR(3, 1)), election: Election{Partition: t0}},
		{
			name:     "the preview shows the loss already",
			snap:     smallCluster(leaderless, withISR(3)),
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

func TestPreviewDoesNotCallRunningCandidateDown(t *testing.T) {
	e := Election{
		Why:        "broker 3 is down",
		Reason:     "broker 3 is down",
		Candidates: []Candidate{{Candidate: model.Candidate{Broker: 3}}},
	}

	e.rewordRunningCandidates(&model.View{SeenRunning: []int32{3}})

	if want := "broker 3 is not registered"; e.Why != want || e.Reason != want {
		t.Errorf("got %q and %q, want %q for both", e.Why, e.Reason, want)
	}
}

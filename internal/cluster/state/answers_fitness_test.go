package state

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests check whether the brokers' responses make a broker or a replica unfit to lead. They
// start from a testTree (see fixture_test.go): brokers 1 to 3 are up, and each has a replica of t-0
// and u-0, which broker 1 leads.

// queryAllLogs records a healthy response from each broker, which lists its log of t-0.
func queryAllLogs(tree *testTree) {
	tree.queryBrokers()
	tree.reportLog("t", 1, 2, 3)
}

// checkFitness compares the verdict and the defect. An objection must come with each defect.
func checkFitness(t *testing.T, got, want Fitness) {
	t.Helper()
	checkEqual(t, "Verdict", got.Verdict, want.Verdict)
	checkEqual(t, "Defect", got.Defect, want.Defect)
	checkEqual(t, "has an Objection", got.Objection() != "", want.Defect != NoDefect)
}

// A failure to reach a broker counts against it only if kstate can reach other brokers.
func TestMayLeadDependsOnContact(t *testing.T) {
	tests := []struct {
		name    string
		brokers []int32 // the others respond normally
		contact Contact
		want    Fitness // of broker 2
	}{
		{"responds", []int32{2}, Answered, Fitness{Verdict: Yes}},
		{"left during the query", []int32{2}, Left, Fitness{Verdict: Undecided, Defect: Leaving}},
		{"lacks kstate's listener", []int32{2}, NoListener, Fitness{Verdict: Undecided}},
		{"silent", []int32{2}, Silent, Fitness{Verdict: No, Defect: OutOfContact}},
		{"unreachable", []int32{2}, Unreachable, Fitness{Verdict: No, Defect: OutOfContact}},
		{"rejects kstate", []int32{2}, Rejected, Fitness{Verdict: No, Defect: OutOfContact}},
		{"all are silent", []int32{1, 2, 3}, Silent, Fitness{Verdict: Undecided}},
		{"all are unreachable", []int32{1, 2, 3}, Unreachable, Fitness{Verdict: Undecided}},
		{"all reject kstate", []int32{1, 2, 3}, Rejected, Fitness{Verdict: Undecided}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			queryAllLogs(tree)
			for _, id := range tt.brokers {
				tree.answer(id).Contact = tt.contact
			}

			checkFitness(t, tree.cluster().MayLead(2), tt.want)
		})
	}
}

// A Gap records a request to a broker that failed.
func TestMayLeadDependsOnFailedRequests(t *testing.T) {
	tests := []struct {
		name string
		gap  Gap
		want Fitness
	}{
		{"timeout", Gap{About: AboutLogs, Why: TimedOut}, Fitness{Verdict: Undecided, Defect: TimingOut}},
		{"still applying a change", Gap{About: AboutLeaders, Why: ChangeInProgress}, Fitness{Verdict: Undecided, Defect: Behind}},
		{"leaders are missing", Gap{About: AboutLeaders, Why: "not authorized"}, Fitness{Verdict: Undecided}},
		{"offsets are missing", Gap{About: AboutOffsets, Why: "not authorized"}, Fitness{Verdict: Undecided}},
		{"settings are missing", Gap{About: AboutSettings, Why: "not authorized"}, Fitness{Verdict: Yes}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			queryAllLogs(tree)
			tree.answer(2).Gaps = []Gap{tt.gap}

			checkFitness(t, tree.cluster().MayLead(2), tt.want)
		})
	}
}

func TestMayLead(t *testing.T) {
	tests := []struct {
		name  string
		setup treeChange // runs after the brokers have been queried
		want  Fitness    // of broker 2
	}{
		{
			name:  "no responses",
			setup: func(tree *testTree) { tree.Brokers = BrokerAnswers{} },
			want:  Fitness{Verdict: Undecided},
		},
		{
			name:  "restarted since the query",
			setup: func(tree *testTree) { tree.registerBroker(2) },
			want:  Fitness{Verdict: Undecided},
		},
		{
			name:  "shutting down",
			setup: func(tree *testTree) { tree.answer(2).Offline = map[string][]int32{"t": {0}} },
			want:  Fitness{Verdict: No, Defect: Stopping},
		},
		{
			name: "possibly shutting down",
			setup: func(tree *testTree) {
				tree.answer(2).Offline = map[string][]int32{"t": {0}}
				tree.answer(2).Dirs = nil
				tree.setLeaderAndISR("t", 1, "1")
				tree.setLeaderAndISR("u", 1, "1")
			},
			want: Fitness{Verdict: No, Defect: Stopping},
		},
		{
			name: "connecting timed out",
			setup: func(tree *testTree) {
				tree.answer(2).Contact = Unreachable
				tree.answer(2).Err = TimedOut
			},
			want: Fitness{Verdict: Undecided, Defect: TimingOut},
		},
		{
			name:  "stale metadata",
			setup: func(tree *testTree) { tree.answer(2).Stale = []ReportedPartition{{Observed: tree.observeT0()}} },
			want:  Fitness{Verdict: No, Defect: OutOfContact},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := clusterAfter(queryAllLogs, tt.setup)
			checkFitness(t, s.MayLead(2), tt.want)
		})
	}
}

func TestReplicaMayLead(t *testing.T) {
	stopFetching := func(tree *testTree) { tree.reportStall(2) }
	stopServingLog := func(tree *testTree) { tree.answer(2).Logs["t"][0].Unserved = true }
	dispute := func(tree *testTree) { tree.reportDispute() }
	shrinkISR := func(tree *testTree) { tree.setLeaderAndISR("t", 1, "1,3") }

	tests := []struct {
		name    string
		symptom treeChange // what the brokers report
		then    treeChange
		want    Fitness // of t-0's replica on broker 2
	}{
		{
			name: "healthy",
			want: Fitness{Verdict: Yes},
		},
		{
			name:    "not fetching",
			symptom: stopFetching,
			want:    Fitness{Verdict: No, Defect: NotFetching},
		},
		{
			name:    "another replica is not fetching",
			symptom: func(tree *testTree) { tree.reportStall(3) },
			want:    Fitness{Verdict: Yes},
		},
		{
			name:    "state has changed since the stall",
			symptom: stopFetching,
			then:    shrinkISR,
			want:    Fitness{Verdict: Yes},
		},
		{
			name:    "broker has restarted since the stall",
			symptom: stopFetching,
			then:    func(tree *testTree) { tree.registerBroker(2) },
			want:    Fitness{Verdict: Undecided},
		},
		{
			name:    "broker's defect takes precedence",
			symptom: stopFetching,
			then:    func(tree *testTree) { tree.answer(2).Contact = Silent },
			want:    Fitness{Verdict: No, Defect: OutOfContact},
		},
		{
			name:    "brokers contradict ZooKeeper",
			symptom: dispute,
			want:    Fitness{Verdict: No, Defect: Disputed},
		},
		{
			name:    "state has changed since the contradiction",
			symptom: dispute,
			then:    shrinkISR,
			want:    Fitness{Verdict: Yes},
		},
		{
			name:    "unserved log",
			symptom: stopServingLog,
			want:    Fitness{Verdict: No, Defect: NotServing},
		},
		{
			name:    "unserved log of an offline partition",
			symptom: stopServingLog,
			then:    func(tree *testTree) { tree.setLeaderAndISR("t", model.NoLeader, "1") },
			want:    Fitness{Verdict: Yes},
		},
		{
			name:    "unserved log of a former replica",
			symptom: stopServingLog,
			then:    func(tree *testTree) { tree.assign("t", `"0":[1,3]`) },
			want:    Fitness{Verdict: Yes},
		},
		{
			name:    "unserved log of a deleted topic",
			symptom: stopServingLog,
			then:    func(tree *testTree) { tree.Znodes.Remove(znode.TopicPath("t")) },
			want:    Fitness{Verdict: Yes},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := clusterAfter(queryAllLogs, tt.symptom, tt.then)
			checkFitness(t, s.ReplicaMayLead(t0, 2), tt.want)
		})
	}
}

func TestUnfitReplicasOmitsDefectsOfWholeBrokers(t *testing.T) {
	tree := newTestTree()
	queryAllLogs(tree)
	tree.reportDispute()
	tree.answer(3).Contact = Silent

	got := tree.cluster().UnfitReplicas()

	checkEqual(t, "number of unfit replicas", len(got), 2)
	checkEqual(t, "objection to broker 1", got[model.Replica{TopicPartition: t0, Broker: 1}], WhyDisputed)
	checkEqual(t, "objection to broker 2", got[model.Replica{TopicPartition: t0, Broker: 2}], WhyDisputed)
}

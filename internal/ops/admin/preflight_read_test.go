package admin

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
	"kstate/model/znode"
)

// The preflight simulates a plan on a copy of the relevant part of the cluster. These tests cover what
// that copy must include, and which znodes must be stable: they must not keep changing while they are
// read. In testCluster (see cluster_test.go), t-0 is on brokers 1,2, t-1 on 2,3, and u-0 on 3.

func TestPreflightNeedsOnlyRelevantZnodesToBeStable(t *testing.T) {
	tests := []struct {
		name         string
		unstablePath string
		planTopics   []string // nil means all
		wantErr      bool
	}{
		{
			name:         "partition of the plan's topic",
			unstablePath: znode.TopicPartitionPath(model.TP("t", 0)),
			planTopics:   []string{"t"},
			wantErr:      true,
		},
		{name: "topic in a plan for all topics", unstablePath: znode.TopicPath("t"), wantErr: true},
		{name: "broker list", unstablePath: znode.BrokerIDsPath, planTopics: []string{"t"}, wantErr: true},
		{name: "another topic", unstablePath: znode.TopicPath("u"), planTopics: []string{"t"}, wantErr: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := state.NewSnapshot("")
			snap.UnstablePaths = state.UnstablePaths{tt.unstablePath}
			plan := &Plan{Topics: tt.planTopics}

			err := checkStable(plan, state.ClusterOf(snap))

			if failed := err != nil; failed != tt.wantErr {
				t.Errorf("checkStable = %v, want an error: %t", err, tt.wantErr)
			}
		})
	}
}

// Brokers that come and go may be the very reason why the operator wants kstate to take over as the controller.
func TestTakeoverToleratesUnstableBrokerList(t *testing.T) {
	snap := state.NewSnapshot("")
	snap.UnstablePaths = state.UnstablePaths{znode.BrokerIDsPath}
	takeover := &Plan{failover: failoverDetails{kind: engineTakeover}}

	if err := checkStable(takeover, state.ClusterOf(snap)); err != nil {
		t.Errorf("checkStable = %v, want no error", err)
	}
}

// A new controller leaves partitions with a leader alone, so only offline topics matter.
func TestFailoverNeedsOfflineTopicsToBeStable(t *testing.T) {
	onlineTopic, offlineTopic := znode.TopicPath("t"), znode.TopicPath("u")
	tests := []struct {
		name         string
		unstable     state.UnstablePaths
		wantTryAgain bool
	}{
		{name: "online topic", unstable: state.UnstablePaths{onlineTopic}, wantTryAgain: false},
		{name: "offline topic", unstable: state.UnstablePaths{offlineTopic}, wantTryAgain: true},
		{
			name:         "broker list and offline topic",
			unstable:     state.UnstablePaths{znode.BrokerIDsPath, offlineTopic},
			wantTryAgain: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := testCluster(brokerDown(3)).Snapshot() // broker 3 has the only replica of u
			snap.UnstablePaths = tt.unstable

			_, err := prepare(t, snap, planControllerMove)

			tryAgain := strings.Contains(fmt.Sprint(err), "try again")
			if tryAgain != tt.wantTryAgain {
				t.Errorf("got the error %v, want advice to try again: %t", err, tt.wantTryAgain)
			}
		})
	}
}

func TestPreflightCopyIncludesTopicsOfPendingRequests(t *testing.T) {
	const requestForU = `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[1]}]}`
	for _, path := range []string{znode.ReassignPartitionsPath, znode.PreferredReplicaElectionPath} {
		admin := newOfflineAdmin(t, testCluster(znodes{path: requestForU}).Snapshot())

		copied, err := admin.readAffected(&Plan{Topics: []string{"t"}})
		if err != nil {
			t.Fatalf("with %s: %v", path, err)
		}

		if copied.Znodes.Find(znode.TopicPath("u")) == nil {
			t.Errorf("with %s: the copy lacks topic u", path)
		}
	}
}

// The preflight simulates only a sample of a large drain. The sample must include any partition that
// could make a controller fail, even if it comes last.
func TestPreflightSampleIncludesUnusualPartitions(t *testing.T) {
	const (
		sampleSize  = 200            // the sample has only this many ordinary partitions
		topicCount  = sampleSize + 2 // one ordinary partition too many, and then the unusual one
		stateFormat = `{"controller_epoch":%d,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`

		currentEpoch, futureEpoch = 7, 9
	)
	topics := znodes{}
	for i := range topicCount {
		controllerEpoch := currentEpoch
		if i == topicCount-1 {
			controllerEpoch = futureEpoch // the controller refuses to change this partition
		}
		tp := model.TP(fmt.Sprintf("m%03d", i), 0)
		topics[znode.TopicPath(tp.Topic)] = `{"version":2,"partitions":{"0":[1,2]}}`
		topics[znode.TopicPartitionStatePath(tp)] = fmt.Sprintf(stateFormat, controllerEpoch)
	}

	plan := mustPrepare(t, testCluster(topics).Snapshot(), planDrain(1, byZnode))

	if plan.Refused() == "" {
		t.Error("the drain is accepted, want it refused because of the last partition's future controller epoch")
	}
}

// The copy holds only the topics that a plan changes, but a plan may name partitions of other topics too.
// Here that is u-0, which needs no new write. Its absence from the copy must not keep the preflight from
// concluding "No leaders will change".
func TestPreflightDescribesLeadersWhenPartitionIsOutsideCopy(t *testing.T) {
	tests := []struct {
		name       string
		tree       *state.File
		change     PlanFunc
		wantSuffix string
	}{
		{
			name:       "reorder that leaves one topic as it is",
			tree:       testCluster(),
			change:     planReassignment(moveTo("t-0", 2, 1), moveTo("u-0", 3)), // u-0 is on broker 3 already
			wantSuffix: "1 reordered partition. No data will be copied. No leaders will change.",
		},
		{
			name:       "replacement that is already running in one topic",
			tree:       testCluster(u0MovingFrom3To1),
			change:     planRepair(placement.Goal{Replace: []int32{3}}),
			wantSuffix: "It will also wait for 1 running reassignment. No leaders will change.",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.tree.Snapshot(), tt.change)

			if !strings.HasSuffix(plan.Outcome, tt.wantSuffix) {
				t.Errorf("got the outcome %q, want it to end with %q", plan.Outcome, tt.wantSuffix)
			}
		})
	}
}

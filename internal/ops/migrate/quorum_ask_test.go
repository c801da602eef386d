package migrate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// These tests query fake controllers over TCP (see fake_node_test.go). A quorumScenario (see
// quorum_scenario_test.go) gives the role of each controller, and whether it has the migration flag.

func TestAskQuorumMatchesScenario(t *testing.T) {
	skipElectionWait(t)
	migration := &model.MigrationState{
		KRaftControllerEpoch: claimedEpoch,
		KRaftMetadataOffset:  writtenOffset,
		KRaftMetadataEpoch:   claimedEpoch,
	}
	tests := map[string]quorumScenario{
		"leader responds": {
			controllers: [3]trueController{{follower, withoutFlag}, {active, withFlag}, {stopped, withFlag}},
			brokerMode:  HybridMode,
		},
		"quorum is lost": {
			controllers: [3]trueController{{follower, withFlag}, {stopped, withFlag}, {stopped, withFlag}},
			brokerMode:  KRaftMode,
		},
		"leader refuses the login": {
			controllers: [3]trueController{{follower, withFlag}, {refusingActive, withFlag}, {stopped, withFlag}},
			brokerMode:  HybridMode,
		},
		"only the broker names the leader": {
			controllers: [3]trueController{
				{refusingFollower, withFlag}, {refusingActive, withoutFlag}, {refusingFollower, withFlag},
			},
			brokerMode: KRaftMode,
		},
		"finalized by an earlier leader": {
			controllers:      [3]trueController{{follower, withoutFlag}, {follower, withFlag}, {active, withFlag}},
			finalizedEarlier: true,
			brokerMode:       KRaftMode,
		},
	}
	for name, scenario := range tests {
		t.Run(name, func(t *testing.T) {
			got := AskQuorum(t.Context(), newSASLClient(t), scenario.start(t), nil, migration)

			want := scenario.quorum()
			if got.Leaderless != want.Leaderless {
				t.Errorf("Leaderless = %t, want %t", got.Leaderless, want.Leaderless)
			}
			if (got.Leader == nil) != (want.Leader == nil) {
				t.Errorf("Leader = %+v, want %+v", got.Leader, want.Leader)
			}
			if got.isFinalized() != scenario.isFinalized() {
				t.Errorf("isFinalized() = %t, want %t", got.isFinalized(), scenario.isFinalized())
			}
			if len(got.Controllers) != len(want.Controllers) {
				t.Fatalf("got %d controllers, want %d", len(got.Controllers), len(want.Controllers))
			}
			for i, controller := range got.Controllers {
				checkQueriedController(t, controller, want.Controllers[i])
			}
		})
	}
}

func checkQueriedController(t *testing.T, got, want Controller) {
	t.Helper()
	describe := func(c Controller) string {
		return fmt.Sprintf("controller %d: contact %s, active %t, flag %s", c.ID, c.Contact, c.Active, formatOptional(c.Flag))
	}
	if describe(got) != describe(want) {
		t.Errorf("got %s; want %s", describe(got), describe(want))
	}
	if wantProblem := got.Contact != Answered; (got.Problem != "") != wantProblem {
		t.Errorf("%s: Problem = %q, want one exactly if it didn't answer", describe(got), got.Problem)
	}
}

// A controller that replies with a TLS alert is running, although kstate can't query it.
func TestAskQuorumCountsTLSAlertAsRefusal(t *testing.T) {
	tlsAlert := []byte{0x15, 3, 3, 0, 2, 2, 0x50}
	settings := map[string]string{"controller.quorum.voters": "3001@" + startClosingServer(t, tlsAlert)}
	nodes := map[int32]*Node{1: {Settings: settings}}

	got := AskQuorum(t.Context(), newSASLClient(t), nodes, nil, nil).Controllers[0]

	if got.Contact != Refused {
		t.Errorf("Contact = %s, want %s", got.Contact, Refused)
	}
	if got.Flag != nil {
		t.Errorf("Flag = %t, want nil", *got.Flag)
	}
	checkInOrder(t, got.Problem, "TLS")
}

// A controller that has never had a leader responds with UNKNOWN_SERVER_ERROR. Here only a config
// file gives its address, in two settings.
func TestAskQuorumRecognizesQuorumThatNeverHadLeader(t *testing.T) {
	skipElectionWait(t)
	controller := startFakeNode(t, func(_ kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.DescribeQuorum)
		case *kmsg.DescribeQuorumResponse:
			resp.ErrorCode = int16(model.ErrUnknownServerError)
		}
	})
	fileSettings := map[string]string{votersSetting: "3001@" + controller, quorumBootstrapSetting: controller}

	got := AskQuorum(t.Context(), newPlaintextClient(t, controller), nil, fileSettings, nil)

	if !got.Leaderless {
		t.Error("Leaderless = false, want true")
	}
	if len(got.Controllers) != 1 {
		t.Errorf("got %d controllers, want 1: %v", len(got.Controllers), got.Controllers)
	}
}

// start starts the scenario's controllers and its broker, and returns the broker as AskBrokers would.
func (s quorumScenario) start(t *testing.T) map[int32]*Node {
	t.Helper()
	var voters []string
	for i, controller := range s.controllers {
		var address string
		if controller.role == stopped {
			address = startClosingServer(t, nil)
		} else {
			address = s.startNode(t, controller, controller.isLeader())
		}
		voters = append(voters, fmt.Sprintf("%d@%s", firstControllerID+i, address))
	}

	return map[int32]*Node{1: {
		ID:       1,
		Mode:     s.brokerMode,
		Address:  s.startNode(t, trueController{}, s.hasLeader()), // it forwards requests to the leader
		Settings: map[string]string{"controller.quorum.voters": strings.Join(voters, ",")},
	}}
}

// startNode starts one fake node. Unless describesQuorum is set, it rejects DescribeQuorum as a
// follower does.
func (s quorumScenario) startNode(t *testing.T, node trueController, describesQuorum bool) (address string) {
	leaderID, _ := s.leader()
	return startFakeNode(t, func(req kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.DescribeQuorum, kmsg.DescribeCluster, kmsg.Fetch)
			resp.ZkMigrationReady = node.flag

		case *kmsg.SASLHandshakeResponse:
			if node.refusesLogin() {
				resp.ErrorCode = kerr.UnsupportedSaslMechanism.Code
				resp.SupportedMechanisms = []string{"GSSAPI"}
			}

		case *kmsg.DescribeQuorumResponse:
			var partition kmsg.DescribeQuorumResponseTopicPartition
			if describesQuorum {
				partition.LeaderID = leaderID
				partition.LeaderEpoch = s.leaderEpoch()
				partition.HighWatermark = writtenOffset + 2
			} else {
				partition.ErrorCode = int16(model.ErrNotLeaderOrFollower)
			}
			resp.Topics = []kmsg.DescribeQuorumResponseTopic{{
				Partitions: []kmsg.DescribeQuorumResponseTopicPartition{partition},
			}}

		case *kmsg.DescribeClusterResponse:
			resp.ControllerID = leaderID

		case *kmsg.FetchResponse:
			// The log starts at writtenOffset, because a snapshot has replaced the earlier records.
			partition := kmsg.NewFetchResponseTopicPartition()
			if offset := req.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset; offset == writtenOffset {
				partition.RecordBatches = slices.Concat(noOpBatch(offset), migrationStateBatch(offset+1, stateFinalized))
			}
			resp.Topics = []kmsg.FetchResponseTopic{{
				Topic:      metadataTopicName,
				Partitions: []kmsg.FetchResponseTopicPartition{partition},
			}}
		}
	})
}

// newSASLClient returns a client that logs in with PLAIN. Its bootstrap server never responds.
func newSASLClient(t *testing.T) *client.Client {
	t.Helper()
	login := &security.Credential{Mechanism: "PLAIN", User: "ops", Password: "secret"}
	channel := security.Channel{Protocol: "SASL_PLAINTEXT", Credential: login}
	c, err := client.New([]string{startClosingServer(t, nil)}, channel)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

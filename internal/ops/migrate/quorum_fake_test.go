package migrate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This file plays a quorumScenario (see quorum_scenario_test.go) with fake nodes that speak Kafka's protocol.

// start starts the scenario's controllers and its broker, and returns the broker as AskBrokers would.
func (s quorumScenario) start(t *testing.T) map[int32]*Node {
	t.Helper()
	var voters []string
	for i, controller := range s.controllers {
		voters = append(voters, fmt.Sprintf("%d@%s", firstControllerID+i, s.startController(t, controller)))
	}

	return map[int32]*Node{1: {
		ID:       1,
		Mode:     s.brokerMode,
		Address:  s.startBroker(t),
		Settings: map[string]string{"controller.quorum.voters": strings.Join(voters, ",")},
	}}
}

func (s quorumScenario) startController(t *testing.T, c trueController) (address string) {
	if c.role == stopped {
		return startClosingServer(t, nil)
	}
	return s.startNode(t, nodeBehavior{hasFlag: c.flag, refusesLogin: c.refusesLogin(), describesQuorum: c.isLeader()})
}

// A broker forwards DescribeQuorum to the leader, if there is one.
func (s quorumScenario) startBroker(t *testing.T) (address string) {
	return s.startNode(t, nodeBehavior{describesQuorum: s.hasLeader()})
}

type nodeBehavior struct {
	hasFlag         bool // the migration flag
	refusesLogin    bool
	describesQuorum bool // otherwise it rejects DescribeQuorum, as a follower does
}

func (s quorumScenario) startNode(t *testing.T, node nodeBehavior) (address string) {
	// The metadata log has two records: the last one that ZooKeeper has seen, and then the migration's end.
	// A snapshot has replaced the earlier ones. kstate fetches from that offset only if there has been a
	// new leader since, which in a scenario means that the migration is finalized.
	const logStart, logEnd = writtenOffset, writtenOffset + 2
	log := slices.Concat(noOpBatch(logStart), migrationStateBatch(logStart+1, stateFinalized))

	leaderID, _ := s.leader()
	return startFakeNode(t, func(req kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.DescribeQuorum, kmsg.DescribeCluster, kmsg.Fetch)
			resp.ZkMigrationReady = node.hasFlag

		case *kmsg.SASLHandshakeResponse:
			if node.refusesLogin {
				resp.ErrorCode = kerr.UnsupportedSaslMechanism.Code
				resp.SupportedMechanisms = []string{"GSSAPI"}
			}

		case *kmsg.DescribeQuorumResponse:
			var partition kmsg.DescribeQuorumResponseTopicPartition
			if node.describesQuorum {
				partition.LeaderID = leaderID
				partition.LeaderEpoch = s.leaderEpoch()
				partition.HighWatermark = logEnd
			} else {
				partition.ErrorCode = int16(model.ErrNotLeaderOrFollower)
			}
			resp.Topics = []kmsg.DescribeQuorumResponseTopic{{
				Partitions: []kmsg.DescribeQuorumResponseTopicPartition{partition},
			}}

		case *kmsg.DescribeClusterResponse:
			resp.ControllerID = leaderID

		case *kmsg.FetchResponse:
			partition := kmsg.NewFetchResponseTopicPartition()
			if req.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset == logStart {
				partition.RecordBatches = log
			}
			resp.Topics = []kmsg.FetchResponseTopic{{
				Topic:      metadataTopicName,
				Partitions: []kmsg.FetchResponseTopicPartition{partition},
			}}
		}
	})
}

package migrate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/model"
)

// This file sends the requests that show which KRaft controller leads the quorum.

// describeQuorumAt requests the quorum's state from a controller, or from a broker in KRaft mode,
// which forwards the request to the leader. It returns nil, and no error, if a controller responds
// that it isn't the leader.
func describeQuorumAt(ctx context.Context, c *client.Client, address string) (*Leader, error) {
	request := kmsg.NewPtrDescribeQuorumRequest()
	request.Topics = []kmsg.DescribeQuorumRequestTopic{{
		Topic:      metadataTopicName,
		Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{Partition: 0}},
	}}
	r, err := c.AskAt(ctx, address, request)
	if err != nil {
		return nil, fmt.Errorf("DescribeQuorum: %w", err)
	}

	response := r.(*kmsg.DescribeQuorumResponse)
	if response.ErrorCode != 0 {
		return nil, &client.NodeError{Request: kmsg.DescribeQuorum, Code: model.KafkaError(response.ErrorCode)}
	}
	if len(response.Topics) == 0 || len(response.Topics[0].Partitions) == 0 {
		return nil, errors.New("DescribeQuorum: the answer is empty")
	}

	p := &response.Topics[0].Partitions[0]
	code := model.KafkaError(p.ErrorCode)
	if code == model.ErrNotLeaderOrFollower {
		return nil, nil
	}
	if code != model.ErrNone {
		return nil, &client.NodeError{Request: kmsg.DescribeQuorum, Code: code}
	}

	leader := &Leader{ID: p.LeaderID, Epoch: p.LeaderEpoch, Offset: p.HighWatermark}
	for _, observer := range p.Observers { // brokers replicate the metadata log, but don't vote
		leader.Brokers = append(leader.Brokers, observer.ReplicaID)
	}
	slices.Sort(leader.Brokers)
	return leader, nil
}

// outdatedEpoch is a leader epoch that is lower than that of any elected leader.
const outdatedEpoch = 0

// leaderKnownTo returns the ID of the leader that a controller follows, which is negative if there
// is none. It tries two requests, because they need different permissions: DescribeCluster needs
// Alter, which operators have, and Fetch needs ClusterAction, which brokers have. Kafka: ControllerApis.
func leaderKnownTo(ctx context.Context, c *client.Client, address string) (int32, error) {
	if described := tryDescribeClusterAt(ctx, c, address); described != nil {
		return described.ControllerID, nil
	}

	// The controller rejects a fetch with an outdated epoch, and names the leader in its response.
	r, err := c.AskAt(ctx, address, newFetchRequest(outdatedEpoch, logPosition{}))
	if err != nil {
		return unknownID, fmt.Errorf("request Fetch: %w", err)
	}

	response := r.(*kmsg.FetchResponse)
	if response.ErrorCode != 0 || len(response.Topics) == 0 || len(response.Topics[0].Partitions) == 0 {
		return unknownID, &client.NodeError{Request: kmsg.Fetch, Code: model.KafkaError(response.ErrorCode)}
	}
	p := &response.Topics[0].Partitions[0]
	if p.CurrentLeader.LeaderEpoch < 0 { // the response omits the leader
		return unknownID, &client.NodeError{Request: kmsg.Fetch, Code: model.KafkaError(p.ErrorCode)}
	}
	return p.CurrentLeader.LeaderID, nil
}

// tryDescribeClusterAt returns a controller's response to DescribeCluster, or nil if the request fails.
func tryDescribeClusterAt(ctx context.Context, c *client.Client, address string) *kmsg.DescribeClusterResponse {
	const controllerEndpoints = 2 // Kafka: EndpointType.CONTROLLER
	request := kmsg.NewPtrDescribeClusterRequest()
	request.EndpointType = controllerEndpoints
	r, err := c.AskAt(ctx, address, request)
	if err != nil {
		return nil
	}

	response := r.(*kmsg.DescribeClusterResponse)
	if response.ErrorCode != 0 {
		return nil
	}
	return response
}

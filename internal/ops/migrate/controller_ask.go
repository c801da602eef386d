package migrate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/model/znode"
)

// This file queries a single KRaft controller: whether it runs and accepts kstate's login, whether it
// has the migration flag, and which leader it follows. quorum_ask.go combines the responses.

// ask queries the controller and fills in k. It returns the quorum's state if k is the leader, and
// otherwise nil.
func (k *Controller) ask(ctx context.Context, c *client.Client, migration *znode.MigrationState) *Leader {
	// A controller reveals its migration flag without a login, unless it insists on TLS.
	var tlsErr error
	versions, err := c.APIVersionsBeforeLogin(ctx, k.Address)
	switch {
	case err == nil:
		k.Flag = &versions.ZkMigrationReady
	case errors.Is(err, client.ErrTLSOnly):
		tlsErr = err
	default:
		k.Contact = NoAnswer
		k.Problem = err.Error()
		return nil
	}

	if _, loginErr := c.APIVersions(ctx, k.Address); loginErr != nil {
		k.Contact, k.Problem = contactAfter(loginErr, tlsErr)
		return nil
	}
	k.Contact = Answered

	leader, err := describeQuorumAt(ctx, c, k.Address)
	if leader != nil {
		k.ID = leader.ID
		leader.readLog(ctx, c, k, migration)
		return leader
	}
	if err == nil {
		k.followsNoLeader, err = k.askWhetherLeaderless(ctx, c)
	}
	if err != nil {
		k.Problem = err.Error()
	}

	// Until a controller has followed a leader, its authorizer fails for all but super users.
	// Kafka: AuthorizerNotReadyException.
	if nodeErr, ok := errors.AsType[*client.NodeError](err); ok && nodeErr.Code == model.ErrUnknownServerError {
		k.unready = true
	}
	return nil
}

// contactAfter classifies a controller that responded before the login but not after it, and
// describes the problem. tlsErr is nil unless the earlier response was only a TLS alert.
func contactAfter(loginErr, tlsErr error) (Contact, string) {
	login, isLogin := errors.AsType[*security.LoginError](loginErr)
	switch {
	case tlsErr != nil:
		return Refused, fmt.Sprintf("%v (%v)", tlsErr, loginErr)
	case errors.Is(loginErr, context.DeadlineExceeded): // it is only slow
		return Answered, loginErr.Error()
	case isLogin:
		return Refused, login.Error()
	}
	return Refused, "it requires another login or protocol: " + loginErr.Error()
}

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
	for _, observer := range p.Observers {
		leader.Brokers = append(leader.Brokers, observer.ReplicaID)
	}
	slices.Sort(leader.Brokers)
	return leader, nil
}

// askWhetherLeaderless reports whether k, which isn't the leader, follows no leader either. A
// controller that has resigned names itself as the leader.
func (k *Controller) askWhetherLeaderless(ctx context.Context, c *client.Client) (bool, error) {
	leader, err := leaderKnownTo(ctx, c, k.Address)
	return err == nil && (leader < 0 || leader == k.ID), err
}

// outdatedEpoch is a leader epoch that is lower than that of any elected leader.
const outdatedEpoch = 0

// leaderKnownTo returns the ID of the leader that a controller follows, which is negative if there
// is none. It tries two requests, because they need different permissions: DescribeCluster needs
// Alter, which operators have, and Fetch needs ClusterAction, which brokers have. Kafka: ControllerApis.
func leaderKnownTo(ctx context.Context, c *client.Client, address string) (int32, error) {
	if described := describeClusterAt(ctx, c, address); described != nil {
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
	if p.CurrentLeader.LeaderEpoch < 0 {
		return unknownID, &client.NodeError{Request: kmsg.Fetch, Code: model.KafkaError(p.ErrorCode)}
	}
	return p.CurrentLeader.LeaderID, nil
}

// describeClusterAt returns a controller's response to DescribeCluster, or nil if the request fails.
func describeClusterAt(ctx context.Context, c *client.Client, address string) *kmsg.DescribeClusterResponse {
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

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
// has the migration flag (zookeeper.metadata.migration.enable), and which leader it follows.
// quorum_ask.go combines the responses.

// ask queries the controller at ctrl.Address and fills in ctrl, including any problem. It returns the
// quorum's state if ctrl is the leader, and otherwise nil. migration is the content of /migration, or nil.
func (ctrl *Controller) ask(ctx context.Context, c *client.Client, migration *znode.MigrationState) *Leader {
	if !ctrl.logIn(ctx, c) {
		return nil
	}

	leader, err := describeQuorumAt(ctx, c, ctrl.Address)
	if err != nil {
		ctrl.recordRequestError(err)
		return nil
	}
	if leader != nil {
		ctrl.ID = leader.ID
		leader.readLog(ctx, c, ctrl, migration)
		return leader
	}

	leaderID, err := leaderKnownTo(ctx, c, ctrl.Address)
	if err != nil {
		ctrl.recordRequestError(err)
		return nil
	}
	hasResigned := leaderID == ctrl.ID // it isn't the leader, but still names itself
	ctrl.followsNoLeader = leaderID < 0 || hasResigned
	return nil
}

// logIn reports whether the controller accepts kstate's login. It records in ctrl how far the
// connection got, and the migration flag if the controller reveals it.
func (ctrl *Controller) logIn(ctx context.Context, c *client.Client) bool {
	// ApiVersions shows the migration flag without a login, unless the controller insists on TLS.
	var tlsErr error
	versions, err := c.APIVersionsBeforeLogin(ctx, ctrl.Address)
	switch {
	case err == nil:
		ctrl.Flag = &versions.ZkMigrationReady
	case errors.Is(err, client.ErrTLSOnly):
		tlsErr = err
	default:
		ctrl.Contact = NoAnswer
		ctrl.Problem = err.Error()
		return false
	}

	// The controller runs. Repeat the request, this time with the login.
	if _, loginErr := c.APIVersions(ctx, ctrl.Address); loginErr != nil {
		ctrl.Contact, ctrl.Problem = classifyFailedLogin(loginErr, tlsErr)
		return false
	}
	ctrl.Contact = Answered
	return true
}

// classifyFailedLogin says whether a running controller has rejected the login or is only slow, and
// describes the problem. tlsErr is the TLS alert that it sent before the login, if any.
func classifyFailedLogin(loginErr, tlsErr error) (contact Contact, problem string) {
	if tlsErr != nil {
		return Refused, fmt.Sprintf("%v (%v)", tlsErr, loginErr)
	}
	if errors.Is(loginErr, context.DeadlineExceeded) {
		return Answered, loginErr.Error()
	}
	if rejection, ok := errors.AsType[*security.LoginError](loginErr); ok {
		return Refused, rejection.Error()
	}
	return Refused, "it requires another login or protocol: " + loginErr.Error()
}

// recordRequestError records that a request has failed after the login.
func (ctrl *Controller) recordRequestError(err error) {
	ctrl.Problem = err.Error()

	// Until a controller has followed a leader, its authorizer fails for all but super users.
	// Kafka: AuthorizerNotReadyException.
	if nodeErr, ok := errors.AsType[*client.NodeError](err); ok && nodeErr.Code == model.ErrUnknownServerError {
		ctrl.unready = true
	}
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
	if p.CurrentLeader.LeaderEpoch < 0 { // the response omits the leader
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

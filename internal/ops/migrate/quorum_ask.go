package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// electionTime is how long to wait before rechecking a quorum that has no leader. With Kafka's
// defaults, an election takes one to two seconds.
var electionTime = 3 * time.Second

// AskQuorum queries the KRaft controllers. It finds their addresses in the settings of the brokers
// in nodes. If those name no controllers, it uses the given settings instead. The written argument
// is the content of the /migration znode, or nil.
func AskQuorum(ctx context.Context, c *client.Client, nodes map[int32]*Node, given map[string]string, written *model.MigrationState) Quorum {
	known := controllersOf(nodes)
	if len(known) == 0 {
		known = controllersOf(map[int32]*Node{unknownID: {Settings: given}})
	}

	q := queryControllers(ctx, c, known, written)
	if q.Leader == nil {
		q.askThroughBroker(ctx, c, nodes)
	}
	if !q.appearsLeaderless() {
		return q
	}

	// An election may be in progress, so check again before calling the quorum leaderless.
	select {
	case <-ctx.Done():
		return q
	case <-time.After(electionTime):
	}
	q = queryControllers(ctx, c, known, written)
	q.Leaderless = q.appearsLeaderless()
	return q
}

// controllersOf returns the controllers that the brokers' settings list as voters or, failing that,
// as bootstrap servers.
func controllersOf(nodes map[int32]*Node) Controllers {
	controllers := controllersInSetting(nodes, votersSetting)
	if len(controllers) == 0 {
		controllers = controllersInSetting(nodes, quorumBootstrapSetting)
	}
	slices.SortFunc(controllers, func(a, b Controller) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Address, b.Address))
	})
	return controllers
}

// controllersInSetting merges the brokers' values of a setting whose entries are ID@HOST:PORT or
// HOST:PORT. If brokers know a controller under different addresses, the first broker's counts.
func controllersInSetting(nodes map[int32]*Node, setting string) Controllers {
	var controllers Controllers
	for _, broker := range slices.Sorted(maps.Keys(nodes)) {
		for _, entry := range splitList(nodes[broker].Settings[setting]) {
			c := Controller{ID: unknownID, Address: entry}
			if idText, address, ok := strings.Cut(entry, "@"); ok {
				c.Address = address
				if id, ok := model.ParseID(idText); ok {
					c.ID = id
				}
			}
			if !controllers.has(func(other Controller) bool { return other.name() == c.name() }) {
				controllers = append(controllers, c)
			}
		}
	}
	return controllers
}

// queryControllers queries the known controllers concurrently.
func queryControllers(ctx context.Context, c *client.Client, known Controllers, written *model.MigrationState) Quorum {
	q := Quorum{Controllers: slices.Clone(known)}
	leaders := make([]*Leader, len(known))
	var all sync.WaitGroup
	for i := range q.Controllers {
		all.Go(func() { leaders[i] = q.Controllers[i].ask(ctx, c, written) })
	}
	all.Wait()

	// A controller that is cut off still believes that it leads, so the highest epoch wins.
	for _, l := range leaders {
		if l != nil && (q.Leader == nil || l.Epoch > q.Leader.Epoch) {
			q.Leader = l
		}
	}
	if q.Leader != nil {
		q.markActive(q.Leader.ID)
	}
	return q
}

// appearsLeaderless reports whether this check found that the quorum has no leader.
func (q *Quorum) appearsLeaderless() bool {
	isReady := func(c Controller) bool { return c.runs() && !c.unready }
	noneIsReady := q.runs() && !q.Controllers.has(isReady)
	return q.Leader == nil && (noneIsReady || q.Controllers.has(func(c Controller) bool { return c.followsNoLeader }))
}

// ask queries the controller and fills in k. It returns the quorum's state if k is the leader, and
// otherwise nil.
func (k *Controller) ask(ctx context.Context, c *client.Client, written *model.MigrationState) *Leader {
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
		leader.readLog(ctx, c, k.Address, written)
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

// askWhetherLeaderless reports whether k, which isn't the leader, follows no leader either. A controller
// that has resigned names itself as the leader.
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

// markForeignControllers marks the controllers whose cluster ID isn't id. It tries the same two
// requests as leaderKnownTo. Kafka: KafkaRaftClient.hasValidClusterId.
func (q *Quorum) markForeignControllers(ctx context.Context, c *client.Client, id string) {
	for i := range q.Controllers {
		k := &q.Controllers[i]
		if k.Contact != Answered {
			continue
		}
		if described := describeClusterAt(ctx, c, k.Address); described != nil {
			if described.ClusterID != id {
				k.foreignClusterID = described.ClusterID
			}
			continue
		}

		fetch := newFetchRequest(outdatedEpoch, logPosition{})
		fetch.ClusterID = &id
		r, err := c.AskAt(ctx, k.Address, fetch)
		if err == nil && model.KafkaError(r.(*kmsg.FetchResponse).ErrorCode) == model.ErrInconsistentClusterID {
			k.foreignClusterID = hiddenID
		}
	}
}

// askThroughBroker asks the first broker in KRaft mode for the leader. That works with the login for the
// brokers, and without a route to the controllers.
func (q *Quorum) askThroughBroker(ctx context.Context, c *client.Client, nodes map[int32]*Node) {
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		if nodes[id].Mode != KRaftMode {
			continue
		}
		leader, err := describeQuorumAt(ctx, c, nodes[id].Address)
		if err != nil {
			q.BrokerProblem = fmt.Sprintf("broker %d does not name the active controller (%v)", id, err)
		}
		if leader != nil {
			q.Leader = leader
			q.markActive(leader.ID)
		}
		return
	}
}

// readLog sets l.Copied and l.Finalized from the metadata log. The written argument is the content
// of /migration, or nil.
func (l *Leader) readLog(ctx context.Context, c *client.Client, address string, written *model.MigrationState) {
	node, err := c.At(address)
	if err != nil {
		return
	}
	defer node.Close()

	l.Copied = l.logHas(ctx, node, logPosition{}, stateCopied, stateFinalized)

	// If only an earlier leader has written to ZooKeeper, the migration may have been finalized since.
	if written != nil && written.KRaftMetadataOffset > 0 && l.Epoch > written.KRaftControllerEpoch {
		lastWritten := logPosition{offset: written.KRaftMetadataOffset, epoch: written.KRaftMetadataEpoch}
		l.Finalized = l.logHas(ctx, node, lastWritten, stateFinalized)
	}
}

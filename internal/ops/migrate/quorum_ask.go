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
	if !q.seesNoLeader() {
		return q
	}
	select {
	case <-ctx.Done():
		return q
	case <-time.After(electionTime):
	}
	q = queryControllers(ctx, c, known, written)
	q.Leaderless = q.seesNoLeader()
	return q
}

// controllersOf are the controllers in the brokers' settings. Brokers may know one under different addresses:
// then that of the first broker counts.
func controllersOf(nodes map[int32]*Node) (all Controllers) {
	for _, setting := range []string{votersSetting, quorumBootstrapSetting} {
		for _, broker := range slices.Sorted(maps.Keys(nodes)) {
			for _, entry := range splitList(nodes[broker].Settings[setting]) {
				c := Controller{ID: unknownID, Address: entry}
				if text, address, ok := strings.Cut(entry, "@"); ok {
					c.Address = address
					if id, ok := model.ParseID(text); ok {
						c.ID = id
					}
				}
				if !all.has(func(other Controller) bool { return other.name() == c.name() }) {
					all = append(all, c)
				}
			}
		}
		if len(all) > 0 {
			break
		}
	}
	slices.SortFunc(all, func(a, b Controller) int { return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Address, b.Address)) })
	return all
}

// queryControllers asks all controllers at once.
func queryControllers(ctx context.Context, c *client.Client, known Controllers, written *model.MigrationState) Quorum {
	q := Quorum{Controllers: slices.Clone(known)}
	leaders := make([]*Leader, len(known))
	var all sync.WaitGroup
	for i := range q.Controllers {
		all.Go(func() { leaders[i] = q.Controllers[i].ask(ctx, c, written) })
	}
	all.Wait()
	for _, l := range leaders {
		if l != nil && (q.Leader == nil || l.Epoch > q.Leader.Epoch) { // one that is cut off still believes that it leads
			q.Leader = l
		}
	}
	if q.Leader != nil {
		q.markActive(q.Leader.ID)
	}
	return q
}

// seesNoLeader reports whether this check found that the quorum has no leader.
func (q *Quorum) seesNoLeader() bool {
	isReady := func(c Controller) bool { return c.runs() && !c.unready }
	noneIsReady := q.runs() && !q.Controllers.has(isReady)
	return q.Leader == nil && (noneIsReady || q.Controllers.has(func(c Controller) bool { return c.seesNoLeader }))
}

// ask fills in what the controller says. It returns nil unless that is the leader.
func (k *Controller) ask(ctx context.Context, c *client.Client, written *model.MigrationState) *Leader {
	versions, err := c.APIVersionsBeforeLogin(ctx, k.Address)
	switch {
	case err == nil:
		k.Flag = &versions.ZkMigrationReady
	case !errors.Is(err, client.ErrTLSOnly):
		k.Contact, k.Problem = NoAnswer, err.Error()
		return nil
	}
	if _, loginErr := c.APIVersions(ctx, k.Address); loginErr != nil {
		k.Contact, k.Problem = contactAfter(loginErr, err)
		return nil
	}
	k.Contact = Answered
	leader, err := describeQuorumAt(ctx, c, k.Address)
	if err == nil && leader == nil {
		k.seesNoLeader, err = k.knowsNoLeader(ctx, c)
	}
	if err != nil {
		k.Problem = err.Error()
	}
	// Until it has followed a leader, its authorizer fails for all but super users. Kafka: AuthorizerNotReadyException.
	if refusal, ok := errors.AsType[*client.NodeError](err); ok && refusal.Code == model.ErrUnknownServerError {
		k.unready = true
	}
	if leader != nil {
		k.ID = leader.ID
		leader.readLog(ctx, c, k.Address, written)
	}
	return leader
}

// contactAfter says why a node that answers before the login does not answer after it. tlsErr is nil unless it
// answered only with a TLS alert.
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

// describeQuorumAt asks a controller, or a broker in KRaft mode, which passes the question on to the leader. A
// controller that is not the leader says only that: then the result is nil.
func describeQuorumAt(ctx context.Context, c *client.Client, address string) (*Leader, error) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: metadataTopicName, Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}}}
	r, err := c.AskAt(ctx, address, req)
	if err != nil {
		return nil, fmt.Errorf("DescribeQuorum: %w", err)
	}
	answer := r.(*kmsg.DescribeQuorumResponse)
	if answer.ErrorCode != 0 {
		return nil, &client.NodeError{Request: kmsg.DescribeQuorum, Code: model.KafkaError(answer.ErrorCode)}
	}
	if len(answer.Topics) == 0 || len(answer.Topics[0].Partitions) == 0 {
		return nil, errors.New("DescribeQuorum: the answer is empty")
	}
	p := &answer.Topics[0].Partitions[0]
	switch code := model.KafkaError(p.ErrorCode); {
	case code == model.ErrNotLeaderOrFollower:
		return nil, nil
	case code != 0:
		return nil, &client.NodeError{Request: kmsg.DescribeQuorum, Code: code}
	}
	l := &Leader{ID: p.LeaderID, Epoch: p.LeaderEpoch, Offset: p.HighWatermark}
	for _, o := range p.Observers {
		l.Brokers = append(l.Brokers, o.ReplicaID)
	}
	slices.Sort(l.Brokers)
	return l, nil
}

// knowsNoLeader asks a controller that is not the leader whom it follows. One that has resigned names itself.
func (k *Controller) knowsNoLeader(ctx context.Context, c *client.Client) (bool, error) {
	leader, err := leaderKnownTo(ctx, c, k.Address)
	return err == nil && (leader < 0 || leader == k.ID), err
}

// leaderKnownTo tries two requests, because they need different rights: DescribeCluster needs Alter, which
// operators have, and Fetch needs ClusterAction, which brokers have. Kafka: ControllerApis.
func leaderKnownTo(ctx context.Context, c *client.Client, address string) (int32, error) {
	if described := describeClusterAt(ctx, c, address); described != nil {
		return described.ControllerID, nil
	}
	r, err := c.AskAt(ctx, address, newFetchRequest(0, logPosition{})) // the refusal of the old epoch names the leader
	if err != nil {
		return unknownID, fmt.Errorf("request Fetch: %w", err)
	}
	answer := r.(*kmsg.FetchResponse)
	if answer.ErrorCode != 0 || len(answer.Topics) == 0 || len(answer.Topics[0].Partitions) == 0 {
		return unknownID, &client.NodeError{Request: kmsg.Fetch, Code: model.KafkaError(answer.ErrorCode)}
	}
	p := &answer.Topics[0].Partitions[0]
	if p.CurrentLeader.LeaderEpoch < 0 {
		return unknownID, &client.NodeError{Request: kmsg.Fetch, Code: model.KafkaError(p.ErrorCode)}
	}
	return p.CurrentLeader.LeaderID, nil
}

// describeClusterAt returns nil if a controller does not answer that.
func describeClusterAt(ctx context.Context, c *client.Client, address string) *kmsg.DescribeClusterResponse {
	const ofControllers = 2 // Kafka: EndpointType.CONTROLLER
	describe := kmsg.NewPtrDescribeClusterRequest()
	describe.EndpointType = ofControllers
	r, err := c.AskAt(ctx, address, describe)
	if err != nil || r.(*kmsg.DescribeClusterResponse).ErrorCode != 0 {
		return nil
	}
	return r.(*kmsg.DescribeClusterResponse)
}

// markForeignControllers tries the same two requests as leaderKnownTo. Kafka: KafkaRaftClient.hasValidClusterId.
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
		fetch := newFetchRequest(0, logPosition{})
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

// readLog finds out whether the metadata was copied and, if this leader has not written to ZooKeeper, whether
// the migration was finalized since the last one did.
func (l *Leader) readLog(ctx context.Context, c *client.Client, address string, written *model.MigrationState) {
	node, err := c.At(address)
	if err != nil {
		return
	}
	defer node.Close()
	l.Copied = l.logHas(ctx, node, logPosition{}, stateCopied, stateFinalized)
	if written != nil && written.KRaftMetadataOffset > 0 && l.Epoch > written.KRaftControllerEpoch {
		l.Finalized = l.logHas(ctx, node, logPosition{written.KRaftMetadataOffset, written.KRaftMetadataEpoch}, stateFinalized)
	}
}

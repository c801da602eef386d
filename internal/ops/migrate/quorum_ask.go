package migrate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/model"
	"kstate/model/znode"
)

// This file finds the KRaft controllers, queries them all (see controller_ask.go), and works out from
// their responses which one is the leader.

// electionTime is how long to wait before rechecking a quorum that has no leader. With Kafka's
// defaults, an election takes one to two seconds.
var electionTime = 3 * time.Second

// AskQuorum queries the KRaft controllers. It finds their addresses in the settings of the brokers
// in nodes. If those name no controllers, it uses fileSettings instead. The migration argument
// is the content of the /migration znode, or nil.
func AskQuorum(
	ctx context.Context, c *client.Client, nodes map[int32]*Node, fileSettings map[string]string,
	migration *znode.MigrationState,
) Quorum {
	known := controllersOf(nodes)
	if len(known) == 0 {
		known = controllersOf(map[int32]*Node{unknownID: {Settings: fileSettings}})
	}

	q := queryControllers(ctx, c, known, migration)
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
	q = queryControllers(ctx, c, known, migration)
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
				if id, ok := znode.ParseID(idText); ok {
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
func queryControllers(
	ctx context.Context, c *client.Client, known Controllers, migration *znode.MigrationState,
) Quorum {
	q := Quorum{Controllers: slices.Clone(known)}
	leaders := make([]*Leader, len(known))
	var all sync.WaitGroup
	for i := range q.Controllers {
		all.Go(func() { leaders[i] = q.Controllers[i].ask(ctx, c, migration) })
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
	oneFollowsNoLeader := q.Controllers.has(func(c Controller) bool { return c.followsNoLeader })
	return q.Leader == nil && (noneIsReady || oneFollowsNoLeader)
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

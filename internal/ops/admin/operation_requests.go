package admin

import (
	"context"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/order"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The plan of an election or a reassignment depends on the route by which it reaches the controller: a znode, a
// request sent to the brokers, or a call to kstate's own controller (the Engine). If the route is ZooKeeper but no
// znode can express the change, a fallback client sends a request instead (see Administrator.withFallbackRoute).
//
// This file chooses the route, and prepares the changes of leaders. Reassignments are in operation_reassign.go.

// Elect prepares a preferred or unclean election (see Planner.Elect).
func (a *Administrator) Elect(s model.Strategy, topic string, partitions []int32) (*Operation, error) {
	return a.prepareLeaderChange(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.Elect(s, topic, partitions, via)
	})
}

// ElectListed prepares an election for the listed partitions (see Planner.ElectListed).
func (a *Administrator) ElectListed(s model.Strategy, list []model.TopicPartition) (*Operation, error) {
	return a.prepareLeaderChange(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.ElectListed(s, list, via)
	})
}

// MoveLeaders prepares an operation that changes partition leaders (see Planner.MoveLeaders).
func (a *Administrator) MoveLeaders(cmd command.MoveLeaders, saveTo string) (*Operation, error) {
	return a.prepareLeaderChange(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.MoveLeaders(cmd, via, saveTo)
	})
}

// Restore prepares an operation that restores the replica order saved in f (see Planner.Restore).
func (a *Administrator) Restore(f *order.File) (*Operation, error) {
	return a.prepareLeaderChange(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.Restore(f, via)
	})
}

// prepareLeaderChange prepares an election or a replica reorder, once any recent one has had time to finish.
func (a *Administrator) prepareLeaderChange(makePlan routedPlanFunc) (*Operation, error) {
	a.awaitRecentRequestZnodes()
	return a.prepareRouted(makePlan)
}

// via returns the name of the configured route, as a plan shows it to the operator: viaEngine, the addresses of the
// brokers that get the requests, or viaZooKeeper.
func (a *Administrator) via() changeRoute {
	switch {
	case a.Engine != nil:
		return viaEngine
	case a.Brokers != nil:
		return a.Brokers.Via
	}
	return viaZooKeeper
}

// prepareRouted is like Prepare, but for a plan that depends on the route. If kstate is going to send
// requests to the brokers, the plan is refused unless they belong to the same cluster as ZooKeeper.
func (a *Administrator) prepareRouted(makePlan routedPlanFunc) (*Operation, error) {
	op, err := a.Prepare(a.withFallbackRoute(makePlan))
	if err != nil {
		return nil, err
	}

	isLive := a.Conn != nil
	usesBrokers := a.Brokers != nil || op.plan.usesFallbackClient
	if isLive && usesBrokers {
		if err := a.compareClusterIDs(op.plan); err != nil {
			return nil, err
		}
	}
	return op, nil
}

// compareClusterIDs asks the brokers for their cluster ID, and adds a check to p that it is ZooKeeper's.
// A mismatch refuses the plan, and is not an error.
func (a *Administrator) compareClusterIDs(p *Plan) error {
	brokers := a.requestClient()
	ctx, cancel := context.WithTimeout(a.Ctx, brokers.Timeout)
	defer cancel()

	id, err := brokers.ClusterID(ctx)
	if err != nil {
		return source.Unknown(err)
	}
	p.checkSameCluster(id, brokers.Via)
	return nil
}

// maxRequestZnodeAge is how long the controller may need for a batch of elections or replica reorders. An
// older request znode is not worth waiting for.
const maxRequestZnodeAge = 10 * time.Second

// awaitRecentRequestZnodes waits for recently written request znodes to disappear. A kstate that was killed may
// have left one behind, which would keep the operator from rerunning the command at once. It ignores
// errors, because the plan reports a znode that is still there.
func (a *Administrator) awaitRecentRequestZnodes() {
	if a.Conn == nil {
		return
	}

	const purpose = "plan" // names the read in the connection's log
	znodes, _ := model.ReadZnodes(a.Conn.Do, purpose, znode.ReassignPartitionsPath, znode.PreferredReplicaElectionPath)
	for _, z := range znodes {
		age := max(time.Since(time.UnixMilli(z.Stat.Ctime)), 0) // ZooKeeper's clock may be ahead
		if z.Missing || age >= maxRequestZnodeAge {
			continue
		}

		ctx, cancel := context.WithTimeout(a.Ctx, maxRequestZnodeAge-age)
		_, _ = awaitZnodeGone(ctx, a.Conn, z.Path)
		cancel()
	}
}

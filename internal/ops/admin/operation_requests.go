package admin

import (
	"context"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/order"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// This file prepares elections and reassignments. Their plans depend on the route, called via, by which
// they reach the controller: a znode, a request sent to the brokers, or a call to kstate's own controller
// (the Engine). If the route is ZooKeeper but no znode can express the change, a fallback client sends
// a request instead (see Administrator.withFallbackRoute).

// Elect prepares a preferred or unclean election (see Planner.Elect).
func (a *Administrator) Elect(s model.Strategy, topic string, partitions []int32) (*Operation, error) {
	a.awaitRecentRequests()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) {
		return p.Elect(s, topic, partitions, via)
	})
}

// ElectListed prepares an election for the listed partitions (see Planner.ElectListed).
func (a *Administrator) ElectListed(s model.Strategy, list []model.TopicPartition) (*Operation, error) {
	a.awaitRecentRequests()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) {
		return p.ElectListed(s, list, via)
	})
}

// MoveLeaders prepares an operation that changes partition leaders (see Planner.MoveLeaders).
func (a *Administrator) MoveLeaders(cmd command.MoveLeaders, saveTo string) (*Operation, error) {
	a.awaitRecentRequests()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) {
		return p.MoveLeaders(cmd, via, saveTo)
	})
}

// Restore prepares an operation that restores the replica order saved in f (see Planner.Restore).
func (a *Administrator) Restore(f *order.File) (*Operation, error) {
	a.awaitRecentRequests()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) {
		return p.Restore(f, via)
	})
}

// Reassign prepares the reassignment of partitions to the replicas in list.
func (a *Administrator) Reassign(list []znode.PartitionReassignment) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via string) (*Plan, error) {
		return p.reassignVia(list, via)
	}))
}

// Cancel prepares the cancellation of the reassignments of the partitions in list.
func (a *Administrator) Cancel(list []znode.PartitionReassignment) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via string) (*Plan, error) {
		return p.AskReassignment(Targets(list, true /* cancel */), via)
	}))
}

// via returns the route for an election or a reassignment: viaEngine, the brokers' addresses, or
// else viaZooKeeper.
func (a *Administrator) via() string {
	switch {
	case a.Engine != nil:
		return viaEngine
	case a.Brokers != nil:
		return a.Brokers.Via
	}
	return viaZooKeeper
}

// prepareRequest is like Prepare, but for a plan that depends on the route. If kstate is going to send
// requests to the brokers, the plan is refused unless they belong to the same cluster as ZooKeeper.
func (a *Administrator) prepareRequest(makePlan routedPlanFunc) (*Operation, error) {
	op, err := a.Prepare(a.withFallbackRoute(makePlan))
	if err != nil {
		return nil, err
	}

	isLive := a.Conn != nil
	usesBrokers := a.Brokers != nil || op.plan.usesFallback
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

// prepareReassignment is like prepareRequest. If the plan has an AlterPartitionReassignments
// request, it also sets up the operation to send it.
func (a *Administrator) prepareReassignment(makePlan routedPlanFunc) (*Operation, error) {
	op, err := a.prepareRequest(makePlan)
	if err != nil {
		return nil, err
	}
	if op.plan.batches != nil {
		return op, nil // each batch sends its own request
	}

	if _, ok := op.plan.ControllerRequest.(*model.AlterPartitionReassignments); ok {
		call := &reassignmentCall{operation: op}
		op.callController = call.send
		op.rejection = call.rejection
	}
	return op, nil
}

// A reassignmentCall sends an AlterPartitionReassignments request and remembers the partitions that
// the controller has rejected.
type reassignmentCall struct {
	operation *Operation
	rejected  []client.ReassignResult
}

// targets returns the entries of the request. They must come from the operation's current plan, because
// the plan is made again after the confirmation, and may then have fewer reassignments to cancel.
func (c *reassignmentCall) targets() []model.ReassignmentTarget {
	return c.operation.plan.ControllerRequest.(*model.AlterPartitionReassignments).Partitions
}

// send sends the request, and returns a summary of the response.
func (c *reassignmentCall) send(ctx context.Context) (string, error) {
	results, err := c.operation.admin.alterReassignments(ctx, c.targets())
	for _, r := range results {
		if r.Error != model.ErrNone {
			c.rejected = append(c.rejected, r)
		}
	}

	accepted := len(results) - len(c.rejected)
	return fmt.Sprintf("%d of %d accepted", accepted, len(results)), err
}

// rejection returns the final progress of a request with rejected partitions, or nil if there were none.
func (c *reassignmentCall) rejection() *Progress {
	if len(c.rejected) == 0 {
		return nil
	}

	first := &c.rejected[0]
	text := fmt.Sprintf("%d of %d rejected, starting with %s: %s %s",
		len(c.rejected), len(c.targets()), first.TopicPartition, first.Error, first.Message)
	if len(c.rejected) == len(c.targets()) {
		return &Progress{State: "refused", Result: Refused, Text: text, Denied: c.rejected}
	}
	return &Progress{State: "partly", Result: Partly, Text: text, Denied: c.rejected}
}

// maxRequestAge is how long the controller may need for a batch of elections or replica reorders. An
// older request znode is not worth waiting for.
const maxRequestAge = 10 * time.Second

// awaitRecentRequests waits for recently written request znodes to disappear. A kstate that was killed may
// have left one behind, which would keep the operator from rerunning the command at once. It ignores
// errors, because the plan reports a request that is still there.
func (a *Administrator) awaitRecentRequests() {
	if a.Conn == nil {
		return
	}

	requests, _ := model.ReadZnodes(a.Conn.Do, "plan", znode.ReassignPartitionsPath, znode.PreferredReplicaElectionPath)
	for _, z := range requests {
		age := max(time.Since(time.UnixMilli(z.Stat.Ctime)), 0) // ZooKeeper's clock may be ahead
		if z.Missing || age >= maxRequestAge {
			continue
		}

		ctx, cancel := context.WithTimeout(a.Ctx, maxRequestAge-age)
		_, _ = awaitZnodeGone(ctx, a.Conn, z.Path)
		cancel()
	}
}

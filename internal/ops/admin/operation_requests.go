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

// These methods prepare the operations that may send a request to the controller instead of writing
// znodes. Which of the two they do depends on Administrator.routed.

// Elect prepares a preferred or unclean election (see Planner.Elect).
func (a *Administrator) Elect(s model.Strategy, topic string, partitions []int32) (*Operation, error) {
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) { return p.Elect(s, topic, partitions, via) })
}

// ElectListed prepares an election for the listed partitions (see Planner.ElectListed).
func (a *Administrator) ElectListed(s model.Strategy, list []model.TopicPartition) (*Operation, error) {
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) { return p.ElectListed(s, list, via) })
}

// MoveLeaders prepares an operation that changes partition leaders (see Planner.MoveLeaders).
func (a *Administrator) MoveLeaders(c command.MoveLeaders, saveTo string) (*Operation, error) {
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) { return p.MoveLeaders(c, via, saveTo) })
}

// Restore prepares an operation that restores the replica order saved in f (see Planner.Restore).
func (a *Administrator) Restore(f *order.File) (*Operation, error) {
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) { return p.Restore(f, via) })
}

// Reassign prepares the reassignment of partitions to the replicas in list.
func (a *Administrator) Reassign(list []znode.PartitionReassignment) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via string) (*Plan, error) {
		return p.reassignVia(list, via)
	}))
}

// Cancel prepares the cancellation of the reassignments of the partitions in list.
func (a *Administrator) Cancel(list []znode.PartitionReassignment) (*Operation, error) {
	const cancel = true
	return a.prepareReassignment(withThrottle(func(p *Planner, via string) (*Plan, error) {
		return p.AskReassignment(Targets(list, cancel), via)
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

// prepareRequest is like Prepare, and chooses the route. For a live cluster, it also checks that the brokers
// which get a request belong to the same cluster as the znodes, and adds the result to the plan.
func (a *Administrator) prepareRequest(plan routedPlanFunc) (*Operation, error) {
	op, err := a.Prepare(a.routed(plan))
	if err != nil {
		return nil, err
	}
	usesBrokers := a.Brokers != nil || op.plan.usesFallback
	if a.Conn == nil || !usesBrokers {
		return op, nil
	}

	brokers := a.requestClient()
	ctx, cancel := context.WithTimeout(a.Ctx, brokers.Timeout)
	defer cancel()
	id, err := brokers.ClusterID(ctx)
	if err != nil {
		return nil, source.Unknown(err)
	}
	op.plan.SameCluster(id, brokers.Via)
	return op, nil
}

// prepareReassignment is like prepareRequest. If the plan has an AlterPartitionReassignments
// request, it sets up the operation to send it. A batch run sends its own requests instead.
func (a *Administrator) prepareReassignment(plan routedPlanFunc) (*Operation, error) {
	op, err := a.prepareRequest(plan)
	if err != nil || op.plan.batches != nil {
		return op, err
	}

	if _, ok := op.plan.Ask.(*model.AlterPartitionReassignments); ok {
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

// targets returns the entries of the request. A recheck may leave fewer (see excuseEndedMoves).
func (c *reassignmentCall) targets() []model.ReassignmentTarget {
	return c.operation.plan.Ask.(*model.AlterPartitionReassignments).Partitions
}

func (c *reassignmentCall) send(ctx context.Context) (string, error) {
	results, err := c.operation.admin.alterReassignments(ctx, c.targets())
	for _, r := range results {
		if r.Error != model.ErrNone {
			c.rejected = append(c.rejected, r)
		}
	}
	return fmt.Sprintf("%d of %d accepted", len(results)-len(c.rejected), len(results)), err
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

// lastBatchWait is how long the controller may still be working on the batch of a killed kstate.
const lastBatchWait = 10 * time.Second

// awaitLastBatch waits for recently written request znodes to disappear, so that an interrupted run
// can be restarted at once. It ignores errors, because the plan reports a request that is still there.
func (a *Administrator) awaitLastBatch() {
	if a.Conn == nil {
		return
	}

	requests, _ := model.ReadZnodes(a.Conn.Do, "plan", znode.ReassignPartitionsPath, znode.PreferredReplicaElectionPath)
	for _, z := range requests {
		age := max(time.Since(time.UnixMilli(z.Stat.Ctime)), 0) // ZooKeeper's clock may be ahead
		if z.Missing || age >= lastBatchWait {
			continue
		}

		ctx, cancel := context.WithTimeout(a.Ctx, lastBatchWait-age)
		_, _ = awaitGone(ctx, a.Conn, z.Path)
		cancel()
	}
}

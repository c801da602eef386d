package admin

import (
	"context"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/order"
	"kstate/model"
)

// prepareRequest is Prepare for a request. For a live cluster, it also checks that the brokers
// belong to the same cluster as the znodes, and adds the result to the plan.
func (a *Administrator) prepareRequest(plan PlanFunc) (*Operation, error) {
	return a.prepareRequestVia(a.Brokers, plan)
}

// prepareRequestVia is requested for the brokers of a client, which may be nil.
func (a *Administrator) prepareRequestVia(brokers *client.Client, plan PlanFunc) (*Operation, error) {
	ch, err := a.Prepare(plan)
	if err != nil || a.Conn == nil || brokers == nil {
		return ch, err
	}
	ctx, cancel := context.WithTimeout(a.Ctx, brokers.Timeout)
	defer cancel()
	id, err := brokers.ClusterID(ctx)
	if err != nil {
		return nil, source.Unknown(err)
	}
	ch.plan.SameCluster(id, brokers.Via)
	return ch, nil
}

// AskReassignment prepares an operation that sends an AlterPartitionReassignments request.
func (a *Administrator) AskReassignment(targets []model.ReassignmentTarget) (*Operation, error) {
	return a.prepareReassignment(func(p *Planner) (*Plan, error) { return p.AskReassignment(targets, a.via()) })
}

// prepareReassignment is Prepare for a plan that may have such a request.
func (a *Administrator) prepareReassignment(plan PlanFunc) (*Operation, error) {
	ch, err := a.prepareRequest(plan)
	if err != nil || ch.plan.batches != nil {
		return ch, err
	}
	request, asks := ch.plan.Ask.(*model.AlterPartitionReassignments)
	if !asks {
		return ch, nil
	}
	targets := request.Partitions
	var refused []client.ReassignResult
	ch.request = func(ctx context.Context) (string, error) {
		results, err := a.reassign(ctx, targets)
		for _, r := range results {
			if r.Error != model.ErrNone {
				refused = append(refused, r)
			}
		}
		return fmt.Sprintf("%d of %d accepted", len(results)-len(refused), len(results)), err
	}
	ch.rejection = func() *Progress {
		if len(refused) == 0 {
			return nil
		}
		first := &refused[0]
		end := &Progress{State: "partly", Result: Partly, Denied: refused,
			Text: fmt.Sprintf("%d of %d rejected, "+
				"starting with %s: %s %s", len(refused), len(targets), first.TopicPartition, first.Error, first.Message)}
		if len(refused) == len(targets) {
			end.State, end.Result = "refused", Refused
		}
		return end
	}
	return ch, nil
}

// via names the brokers that get requests; it is empty if kstate can only write znodes.
func (a *Administrator) via() string {
	if a.Engine != nil {
		return viaEngine
	}
	if a.Brokers == nil {
		return ""
	}
	return a.Brokers.Via
}

// Elect prepares a preferred or unclean election (see Planner.Elect). If a.Brokers or a.Engine is
// set, the operation sends a request to the controller instead of writing a znode.
func (a *Administrator) Elect(s model.Strategy, topic string, partitions []int32) (*Operation, error) {
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner) (*Plan, error) { return p.Elect(s, topic, partitions, a.via()) })
}

// ElectListed prepares an election for the listed partitions (see Planner.ElectListed).
func (a *Administrator) ElectListed(s model.Strategy, list []model.TopicPartition) (*Operation, error) {
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner) (*Plan, error) { return p.ElectListed(s, list, a.via()) })
}

// MoveLeaders prepares an operation that changes partition leaders (see Planner.MoveLeaders).
func (a *Administrator) MoveLeaders(c model.MoveLeaders, saveTo string) (*Operation, error) {
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner) (*Plan, error) { return p.MoveLeaders(c, a.via(), saveTo) })
}

// Restore prepares an operation that restores the replica order saved in f (see Planner.Restore).
func (a *Administrator) Restore(f *order.File) (*Operation, error) {
	a.awaitLastBatch()
	return a.prepareRequest(func(p *Planner) (*Plan, error) { return p.Restore(f, a.via()) })
}

// lastBatchWait is how long the controller may still work on the batch of a kstate that was killed.
const lastBatchWait = 10 * time.Second

// awaitLastBatch waits for requests that have just been written, so that a run can be started again at once.
// The plan reports one that is still there.
func (a *Administrator) awaitLastBatch() {
	if a.Conn == nil {
		return
	}
	requests, _ := model.ReadZnodes(a.Conn.Do, "plan", model.ReassignPartitionsPath, model.PreferredReplicaElectionPath)
	for _, z := range requests {
		if left := lastBatchWait - time.Since(time.UnixMilli(z.Stat.Ctime)); !z.Missing && left > 0 {
			ctx, cancel := context.WithTimeout(a.Ctx, min(left, lastBatchWait))
			_, _ = awaitGone(ctx, a.Conn, z.Path)
			cancel()
		}
	}
}

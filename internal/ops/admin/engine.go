package admin

import (
	"context"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// An Engine is kstate's own controller, which can stand in for the cluster's ("control mode"). The
// operator can pause it and step through its work, as in a debugger. Admin requests go directly to it
// instead of being sent to a broker.
type Engine interface {
	// ID returns the engine's broker ID.
	ID() int32

	// Urgent returns a problem that affects clients and can't be handled while the engine is paused,
	// such as "broker 2 is down". It returns "" if there is none.
	Urgent(context.Context) (problem string, err error)

	// Ask submits an admin request and waits for the response, however long the engine stays paused.
	Ask(context.Context, model.Request) (model.Response, error)

	takeoverCandidate
	writeCoordinator
}

// A takeoverCandidate is an Engine before it becomes the controller.
type takeoverCandidate interface {
	// Settings returns the broker config that applies while the engine is the controller.
	Settings() *config.Broker

	// Fixes returns the fixes for Kafka's bugs that are enabled in the engine.
	Fixes() engine.Fixes

	// Terms returns the conditions that the operator accepts with a takeover: notes on where the
	// engine's settings come from, and warnings about how it differs from the cluster's own
	// controller. A non-nil refusal means that the engine can't act as the controller.
	Terms() (notes, warnings []string, refusal error)

	// TakeOver starts taking over from the controller with the given broker ID.
	TakeOver(from int32)
}

// A writeCoordinator is an Engine that must hear of each plan before it is written to ZooKeeper. Call
// AnnounceWrite first, and go on according to its result:
//   - an error: don't write the plan
//   - mustStep: the plan deletes a topic during a pause, so call RequestStepped instead of writing it
//   - neither: write the plan, and call RetractWrite if nothing was written
type writeCoordinator interface {
	// AnnounceWrite takes the paths of the znodes that a plan creates, and the time at which it was made.
	AnnounceWrite(ctx context.Context, created []string, plannedAt time.Time) (mustStep bool, err error)

	// RetractWrite undoes AnnounceWrite.
	RetractWrite(created []string)

	// RequestStepped begins a topic's deletion in the engine's memory only, so that the operator can
	// step through it. The engine creates the znode in /admin/delete_topics once the operator has
	// confirmed the loss of the records.
	RequestStepped(ctx context.Context, topic string) error
}

// checkEngineUrgentWork refuses a plan if the paused Engine has urgent work. ZooKeeper doesn't show the
// effects of that work yet, so the plan can't have taken them into account.
func (a *Administrator) checkEngineUrgentWork(p *Plan) error {
	if a.Engine == nil {
		return nil
	}
	if p.failover.isByEngine() {
		return nil // the plan starts a new term of the Engine, which reads the whole cluster afresh
	}

	const precondition = "the controller has nothing urgent to do"
	problem, err := a.Engine.Urgent(a.Ctx)
	if problem != "" {
		p.refuseAndClear(precondition,
			fmt.Sprintf("%s, and the paused controller has not handled that yet; let it continue first", problem))
	}
	return err
}

// electLeaders sends an ElectLeaders request to the Engine, or else to the cluster's controller.
func (a *Administrator) electLeaders(ctx context.Context, r *model.ElectLeaders) ([]model.ElectionResult, error) {
	if a.Engine == nil {
		c := a.requestClient()
		return c.ElectLeaders(ctx, r.Type, r.Partitions, c.Timeout)
	}

	response, err := a.Engine.Ask(ctx, r)
	if err != nil {
		return nil, err
	}
	return response.(*model.ElectLeadersResponse).Results, nil
}

// alterReassignments sends an AlterPartitionReassignments request to the Engine, or else to the
// cluster's controller.
func (a *Administrator) alterReassignments(
	ctx context.Context, targets []model.ReassignmentTarget,
) ([]client.ReassignResult, error) {
	if a.Engine == nil {
		c := a.requestClient()
		return c.Reassign(ctx, targets, c.Timeout)
	}

	response, err := a.Engine.Ask(ctx, &model.AlterPartitionReassignments{Partitions: targets})
	if err != nil {
		return nil, err
	}
	altered := response.(*model.AlterPartitionReassignmentsResponse)
	if altered.Error != model.ErrNone {
		return nil, fmt.Errorf("the controller rejected the reassignment: %s", altered.Error)
	}

	var results []client.ReassignResult
	for _, p := range altered.Partitions {
		results = append(results, client.ReassignResult{TopicPartition: p.TopicPartition, Error: p.Error})
	}
	return results, nil
}

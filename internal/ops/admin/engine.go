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

// An Engine is the interface to kstate's own controller in control mode. Admin requests go directly
// to it instead of being sent to a broker.
type Engine interface {
	// ID returns the engine's broker ID.
	ID() int32
	// Settings returns the broker config that applies while the engine is the controller.
	Settings() *config.Broker
	// Fixes returns which of Kafka's bugs the engine doesn't have.
	Fixes() engine.Fixes
	// Terms returns notes on where the engine's settings come from and warnings about how it
	// differs from the cluster's own controller. A non-nil refusal means that the engine can't act
	// as the controller.
	Terms() (notes, warnings []string, refusal error)
	// Urgent describes any urgent work that a pause is holding up (see frame.Pause.Urgent).
	Urgent(context.Context) (string, error)
	// TakeOver starts taking over from the controller with the given broker ID.
	TakeOver(from int32)
	// Ask submits a request and waits for the response, however long the controller stays paused.
	Ask(context.Context, model.Request) (model.Response, error)
	// AnnounceWrite notifies the engine of the znodes that a plan is about to create and of when
	// the plan was made. If it returns an error, the plan must not be written. If it returns true, the
	// plan is a deletion that must be passed to RequestStepped instead.
	AnnounceWrite(ctx context.Context, created []string, planned time.Time) (mustStep bool, err error)
	// RequestStepped begins a topic's deletion in the engine's memory. The engine writes the marker
	// once the operator has confirmed the loss of the records.
	RequestStepped(ctx context.Context, topic string) error
	// RetractWrite undoes AnnounceWrite if nothing was written.
	RetractWrite(created []string)
}

// viaEngine is the route of a request to the Engine, as plans show it.
const viaEngine = "kstate's own controller"

// checkEngine refuses a plan if the paused controller has urgent work. ZooKeeper doesn't show the
// effects of that work yet, so the plan can't have taken them into account.
func (a *Administrator) checkEngine(p *Plan) error {
	if a.Engine == nil || p.failover.isByEngine() {
		return nil
	}

	urgent, err := a.Engine.Urgent(a.Ctx)
	if urgent != "" {
		p.refuseAndClear("the controller has nothing urgent to do",
			urgent+", and the paused controller has not handled that yet; let it continue first")
	}
	return err
}

// dashboardStepTimeout returns how long the dashboard waits for one step of a batch. It is long in
// control mode, where the operator may be stepping through the controller's work.
func (a *Administrator) dashboardStepTimeout() time.Duration {
	if a.Engine != nil {
		return time.Hour
	}
	return batchTimeout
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
func (a *Administrator) alterReassignments(ctx context.Context, targets []model.ReassignmentTarget) ([]client.ReassignResult, error) {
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

package app

import (
	"context"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/env"
	"kstate/internal/lab"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// labEnvironment is what the debugger sees of a lab. It implements debugger.Environment, which carries
// out the controller's steps, and debugger.Lab, which carries out the operator's commands. Most of
// the methods come from its two embedded parts.
//
// It lasts only as long as one controller. Restart gives the session a new one.
type labEnvironment struct {
	*env.Live // the controller's connections
	*simulatedCluster
	owner *Lab
}

// simulatedCluster is the ZooKeeper and the brokers of a Lab.
type simulatedCluster = lab.Lab

// Perform implements debugger.Environment. If the lab uses an external ZooKeeper, Perform rejects
// controller writes that would exceed hosted.MaxPartitions. The check is needed because clients can
// create topics through the controller.
func (e *labEnvironment) Perform(s model.Step) model.Result {
	if call, ok := s.(*model.Call); ok && e.owner.host != nil {
		return e.owner.host.WithinLimit(call, func() model.Result { return e.Live.Perform(s) })
	}
	return e.Live.Perform(s)
}

// Brokers implements debugger.Environment. The simulated cluster knows more than the connections.
func (e *labEnvironment) Brokers(v *model.View) []history.BrokerStatus {
	return e.simulatedCluster.Brokers(v)
}

// ExpireSession implements debugger.Environment.
func (e *labEnvironment) ExpireSession() error {
	return e.simulatedCluster.Expire(e.Connection().Session)
}

// LoseConnection implements debugger.Lab.
func (e *labEnvironment) LoseConnection(op model.Op, after bool) {
	e.simulatedCluster.DropConnectionAt(e.Connection().Session, op, after)
}

// Scenario implements debugger.Lab.
func (e *labEnvironment) Scenario(f *frame.Frame) *frame.Scenario {
	if s := e.owner.scenario.Load(); s != nil {
		return s.onFrame(f)
	}
	return nil
}

// Restart implements debugger.Lab.
func (e *labEnvironment) Restart(ctx context.Context, c command.Command) (*engine.Engine, debugger.Environment, error) {
	controller, err := e.owner.restart(ctx, c, e.simulatedCluster)
	if err != nil {
		return nil, nil, err
	}
	return controller.engine, controller.environment, nil
}

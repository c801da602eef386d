package debugger

import (
	"context"

	"kstate/engine"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// An Environment gives a controller access to ZooKeeper and the brokers.
type Environment interface {
	// Perform carries out a step that has an effect outside the controller (see HasExternalEffect). A
	// ZooKeeper call may block for as long as ZooKeeper needs. All other steps are only queued.
	Perform(s model.Step) model.Result

	// EventEnded is called after each event, with the controller's in-memory state and whether it is
	// the active controller. After an Expire event, the next ZooKeeper session may begin.
	EventEnded(e model.Event, v *model.View, active bool)

	// ExpireSession ends the controller's ZooKeeper session, to simulate a failure.
	ExpireSession() error

	// Connection, Channels and Brokers return the current status of the ZooKeeper connection, of the
	// controller's request queues and of the brokers. They must not block.
	Connection() frame.Connection
	Channels() []model.Channel
	Brokers(v *model.View) []history.BrokerStatus
}

// A Lab is an Environment simulated by kstate, in which the operator can reproduce what happens to
// real clusters, such as broker failures.
type Lab interface {
	Environment

	// Operate carries out a command on the cluster, such as killing a broker, and returns a description
	// of what was done. It may take a long time. If it returns both a description and an error, the
	// command was carried out, but not as intended.
	Operate(ctx context.Context, c command.Command) (string, error)

	// Restart stops the controller and returns a new one with its environment. A ResetLab command also
	// replaces the cluster, and a ChangeSetting command changes the setting first.
	Restart(ctx context.Context, c command.Command) (*engine.Engine, Environment, error)

	// LoseConnection breaks the controller's ZooKeeper connection at its next request that contains op,
	// either before or after ZooKeeper has applied the request.
	LoseConnection(op model.Op, after bool)

	// Scenario returns the progress of the current exercise, or nil if there is none. It judges by f,
	// the frame that is about to be shown. It must not block.
	Scenario(f *frame.Frame) *frame.Scenario
}

// labOf returns e as a Lab, or nil if it isn't one.
func labOf(e Environment) Lab {
	l, _ := e.(Lab)
	return l
}

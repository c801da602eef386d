package debugger

import (
	"context"

	"kstate/engine"
	"kstate/model"
)

// An Environment gives a controller access to ZooKeeper and the brokers.
type Environment interface {
	// Perform carries out a step for which something outside is done (see Performed). A Call
	// may take as long as ZooKeeper needs; all other steps are only queued.
	Perform(s model.Step) model.Result
	// EventEnded is called after each event, with what the controller remembers then. After
	// an Expire event the next ZooKeeper session may begin.
	EventEnded(e model.Event, v *model.View, active bool)
	// ExpireSession ends the controller's ZooKeeper session, as a fault.
	ExpireSession() error
	// Connection, Channels and Brokers describe the present state. They must not block.
	Connection() model.Connection
	Channels() []model.Channel
	Brokers(v *model.View) []model.BrokerStatus
}

// A Lab is an Environment simulated by kstate, in which the operator can reproduce what happens to
// real clusters, such as broker failures.
type Lab interface {
	Environment
	// Operate carries out a command on the cluster, such as killing a broker. It may take
	// long. The text says what was done; with an error, it was done, but not as it should be.
	Operate(ctx context.Context, c model.Command) (string, error)
	// Restart ends the controller and returns a new one with its environment: on a new
	// cluster for a ResetLab, else on the same one. With a ChangeSetting it changes the
	// setting first.
	Restart(ctx context.Context, c model.Command) (*engine.Engine, Environment, error)
	// LoseConnection breaks the controller's connection to ZooKeeper at its next request
	// with that operation, before or after ZooKeeper has done it.
	LoseConnection(op model.Op, after bool)
	// Scenario is how far the exercise is, judged by the frame that is about to be shown;
	// nil if there is none. It must not block.
	Scenario(f *model.Frame) *model.Scenario
}

// labOf returns e as a Lab, or nil if it isn't one.
func labOf(e Environment) Lab {
	l, _ := e.(Lab)
	return l
}

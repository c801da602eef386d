package shadow

import (
	"errors"

	"kstate/engine"
	"kstate/internal/util/progress"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Adopted is the result of Adopt. Its engine behaves as if it had been the cluster's controller for
// a long time.
type Adopted struct {
	Engine *engine.Engine

	Watches znodes.Watches // the watches that the engine has set
	Gen     uint64         // the copy-on-write generation to pass to the methods of Watches

	// Unanswered holds the engine's outstanding requests to delete replicas. ZooKeeper doesn't show
	// whether the brokers have carried them out.
	Unanswered []model.Send
}

// Adopt returns an engine whose in-memory state mirrors that of the active controller, as inferred
// from the znodes in t. It doesn't modify any znodes. cfg is the controller's config. The progress
// task may be nil. Adopt returns an error if t has no controller or controller epoch, or if the
// engine fails to take over.
//
// The engine can't know about state that isn't in ZooKeeper, such as queued events, failed log
// directories and controlled shutdowns.
func Adopt(t znodes.Tree, cfg engine.Config, steps *progress.Task) (*Adopted, error) {
	tr := newTracker()
	tr.forSimulation = true
	tr.tree = t
	tr.synced = true

	_, epoch, ok := tr.controller()
	if !ok {
		return nil, errors.New("there is no controller")
	}

	// Run the engine until it has caught up. The tracker stops it if it fails to take over.
	tr.startEngineWith(cfg, epoch, catchUp)
	for tr.run.isRunning() && tr.run.catchingUp && tr.step() {
		steps.Add(1)
	}
	if !tr.run.isRunning() {
		return nil, errors.New(tr.obstacle.reason)
	}

	adopted := &Adopted{Engine: tr.run.engine, Watches: tr.run.watches, Gen: tr.tree.Gen()}
	for _, pending := range tr.run.stopReplicas {
		adopted.Unanswered = append(adopted.Unanswered, model.Send{Broker: pending.broker, Request: pending.request})
	}
	return adopted, nil
}

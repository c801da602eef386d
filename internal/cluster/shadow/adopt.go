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
	Engine  *engine.Engine
	Watches znodes.Watches
	Gen     uint64 // see znodes.Watches
	// Unanswered are requests to delete replicas. Whether the brokers have carried them out
	// can't be seen.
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
	tr.tree, tr.synced, tr.forSimulation = t, true, true
	_, epoch, ok := tr.controller()
	if !ok {
		return nil, errors.New("there is no controller")
	}
	tr.startEngineWith(cfg, epoch, true)
	for tr.run.engine != nil && tr.run.catchingUp && tr.step() {
		steps.Add(1)
	}
	if tr.run.engine == nil {
		return nil, errors.New(tr.obstacle.reason)
	}
	a := &Adopted{Engine: tr.run.engine, Watches: tr.run.watches, Gen: tr.tree.Gen()}
	for _, h := range tr.run.stopReplicas {
		a.Unanswered = append(a.Unanswered, model.Send{Broker: h.broker, Request: h.request})
	}
	return a, nil
}

package shadow

import (
	"errors"

	"kstate/engine"
	"kstate/internal/util/progress"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Adopted is an engine that is the controller of a tree, as if it had been for long.
type Adopted struct {
	Engine  *engine.Engine
	Watches znodes.Watches
	Gen     uint64 // see znodes.Watches
	// Unanswered are requests to delete replicas. Whether the brokers have carried them out
	// can't be seen.
	Unanswered []model.Send
}

// Adopt returns an engine that remembers what the controller in the tree must remember, and
// has changed nothing. The config is that of the controller. The tree must have a controller
// and its epoch. An error says why no engine can follow it.
//
// It can't know what the real controller has seen that the tree does not show: failed log
// directories, brokers that are shutting down, events that wait in its queue. steps may be nil.
func Adopt(t znodes.Tree, cfg engine.Config, steps *progress.Task) (*Adopted, error) {
	tr := newTracker()
	tr.tree, tr.synced, tr.forSimulation = t, true, true
	_, epoch, ok := tr.controller()
	if !ok {
		return nil, errors.New("there is no controller")
	}
	tr.startEngineWith(cfg, epoch, true)
	for tr.run.engine != nil && tr.run.quiet && tr.step() {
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

package engine

import (
	"fmt"

	"kstate/internal/cow"
	"kstate/model"
)

// call performs ZooKeeper operations without a fence. Without operations there is no
// step. An error means that there are no results at all; otherwise each result has its
// own code.
// Kafka: KafkaZkClient.retryRequestsUntilConnected.
func (e *Engine) call(purpose string, ops []model.Op) ([]model.OpResult, error) {
	if len(ops) == 0 {
		return nil, nil
	}
	return e.perform(&model.Call{Purpose: purpose, Ops: ops})
}

func (e *Engine) perform(c *model.Call) ([]model.OpResult, error) {
	r := e.step(c)
	e.now = max(e.now, r.At)
	if len(r.Ops) != len(c.Ops) {
		code := r.Code
		if code == model.CodeOK {
			code = model.CodeRuntimeInconsistency
		}
		return nil, &keeperError{code, c.Purpose}
	}
	return r.Ops, nil
}

// fenced performs writes. Each one fails if another controller has taken over. As in
// Kafka, the first such failure is the error, even if other writes succeeded
// (KafkaZkClient.unwrapResponseWithControllerEpochCheck, which is not yet on the stack at the write).
func (e *Engine) fenced(purpose string, ops []model.Op) ([]model.OpResult, error) {
	return e.fencedCall(&model.Call{Purpose: purpose, Ops: ops, Epoch: e.ctx.EpochZkVersion})
}

// fencedCall is fenced for a call that has its own Epoch, or an Intent.
func (e *Engine) fencedCall(c *model.Call) ([]model.OpResult, error) {
	if len(c.Ops) == 0 {
		return nil, nil
	}
	c.Fenced = true
	results, err := e.perform(c)
	if err != nil {
		return nil, err
	}
	for i := range results {
		switch results[i].Check {
		case model.CodeOK:
		case model.CodeBadVersion:
			return nil, ErrControllerMoved
		default:
			return nil, &keeperError{results[i].Check, c.Purpose + ": check of " + model.ControllerEpochPath}
		}
	}
	return results, nil
}

// getOp is the operation that reads a znode. It sets a watch if a handler is registered
// for the path.
func (e *Engine) getOp(path string) model.Op {
	return model.Op{Kind: model.OpGet, Path: path, Watch: e.nodeHandlers.Has(path)}
}

// get reads one znode. present is false if it does not exist.
func (e *Engine) get(purpose, path string) (data []byte, stat model.Stat, present bool, err error) {
	r, err := e.call(purpose, []model.Op{e.getOp(path)})
	if err != nil {
		return nil, model.Stat{}, false, err
	}
	switch r[0].Code {
	case model.CodeOK:
		return r[0].Data, r[0].Stat, true, nil
	case model.CodeNoNode:
		return nil, model.Stat{}, false, nil
	}
	return nil, model.Stat{}, false, &keeperError{r[0].Code, "get " + path}
}

// exists tells whether a znode exists. It sets a watch if a handler is registered for the
// path.
// Kafka: KafkaZkClient.registerZNodeChangeHandlerAndCheckExistence, pathExists.
func (e *Engine) exists(path string) (bool, error) {
	r, err := e.call("exists", []model.Op{{Kind: model.OpExists, Path: path, Watch: e.nodeHandlers.Has(path)}})
	if err != nil {
		return false, err
	}
	switch r[0].Code {
	case model.CodeOK:
		return true, nil
	case model.CodeNoNode:
		return false, nil
	}
	return false, &keeperError{r[0].Code, "exists " + path}
}

// children lists the children of a znode; a missing znode has none. With watch, it sets a
// watch if a handler is registered for the path.
// Kafka: KafkaZkClient.getChildren.
func (e *Engine) children(path string, watch bool) ([]string, error) {
	r, err := e.call("children", []model.Op{{Kind: model.OpChildren, Path: path, Watch: watch && e.childHandlers.Has(path)}})
	if err != nil {
		return nil, err
	}
	switch r[0].Code {
	case model.CodeOK:
		return r[0].Children, nil
	case model.CodeNoNode:
		return nil, nil
	}
	return nil, &keeperError{r[0].Code, "children " + path}
}

func (e *Engine) listenNode(path string)  { e.listen(&e.nodeHandlers, path, false) }
func (e *Engine) listenChild(path string) { e.listen(&e.childHandlers, path, true) }

func (e *Engine) listen(handlers *cow.Map[struct{}], path string, child bool) {
	e.step(&model.Watch{Path: path, Child: child, On: true})
	if !handlers.Has(path) {
		e.watching[model.ParsePath(path).Kind]++
	}
	handlers.Put(e.gen, path, struct{}{})
}

func (e *Engine) ignoreNode(path string)  { e.ignore(&e.nodeHandlers, path, false) }
func (e *Engine) ignoreChild(path string) { e.ignore(&e.childHandlers, path, true) }

func (e *Engine) ignore(handlers *cow.Map[struct{}], path string, child bool) {
	if handlers.Has(path) {
		e.step(&model.Watch{Path: path, Child: child})
		e.watching[model.ParsePath(path).Kind]--
		handlers.Remove(e.gen, path)
	}
}

const (
	controllerLogger  = "controller"
	stateChangeLogger = "state.change.logger"
)

func (e *Engine) logf(logger string, level model.Level, format string, args ...any) {
	l := &model.Log{Logger: logger, Level: level, Text: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		if err, ok := arg.(error); ok {
			l.Err = err
		}
	}
	e.step(l)
}

// mark adds a topic to a deletion set or removes it. If that changes nothing, there is no
// step.
func (e *Engine) mark(topic string, set model.DeletionSet, on bool, reason string, why model.IneligibleReason) {
	var has bool
	switch set {
	case model.ToBeDeleted:
		has = e.ctx.TopicsToBeDeleted.Has(topic)
	case model.DeletionStarted:
		has = e.ctx.TopicsWithDeletionStarted.Has(topic)
	case model.IneligibleForDeletion:
		has = e.ctx.TopicsIneligibleForDeletion.Has(topic) && (!on || e.ctx.IneligibleReason(topic) == why)
	}
	if has == on {
		return
	}
	e.step(&model.Mark{Topic: topic, Set: set, On: on, Reason: reason, Why: why})
	switch {
	case set == model.ToBeDeleted: // on is true here: topics leave this set in RemoveTopic
		e.ctx.QueueTopicDeletion(topic)
	case set == model.DeletionStarted:
		e.ctx.BeginTopicDeletion(topic)
	case on:
		e.ctx.MarkIneligible(topic, why)
	default:
		e.ctx.ClearIneligible(topic)
	}
}

// send queues a request for a broker. Kafka: ControllerChannelManager.sendRequest.
func (e *Engine) send(broker int32, r model.ControlRequest) {
	if !e.channels[broker] {
		e.logf(controllerLogger, model.Warn, "not sending %s to broker %d, since it is offline", r.Kind(), broker)
		return
	}
	e.step(&model.Send{Broker: broker, Request: r})
}

// linkUp opens the channel to a broker. Kafka: ControllerChannelManager.addBroker.
func (e *Engine) linkUp(b model.Broker) error {
	if e.channels[b.ID] {
		return nil
	}
	if _, ok := b.Endpoint(e.cfg.InterBrokerListener); !ok {
		return &noEndpoint{b.ID, e.cfg.InterBrokerListener}
	}
	e.step(&model.Link{Broker: b, Up: true})
	e.channels[b.ID] = true
	return nil
}

// linkDown closes the channel to a broker and drops the requests in it.
// Kafka: ControllerChannelManager.removeBroker.
func (e *Engine) linkDown(id int32) {
	if e.channels[id] {
		e.step(&model.Link{Broker: model.Broker{ID: id}})
		delete(e.channels, id)
		e.metadataLost(id)
	}
}

// reply answers a request. It does nothing if the request was answered before.
func (e *Engine) reply(id uint64, a model.Response) {
	ask, ok := e.asks[id]
	if !ok {
		return
	}
	delete(e.asks, id)
	e.step(&model.Reply{RequestID: id, Name: ask.RequestName(), Response: a})
}

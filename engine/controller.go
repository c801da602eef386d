package engine

import (
	"errors"

	"kstate/model"
)

// processStartup watches /controller and tries to become the controller.
// Kafka: KafkaController.processStartup.
func (e *Engine) processStartup() error {
	if on := e.cfg.Fix.String(); on != "" {
		e.logf(controllerLogger, model.Info, "known faults of Kafka's controller that are fixed here (--fix): %s", on)
	}
	e.listenNode(model.ControllerPath)
	if _, err := e.exists(model.ControllerPath); err != nil {
		return err
	}
	return e.elect()
}

// processReelect runs when /controller was deleted.
// Kafka: KafkaController.processReelect.
func (e *Engine) processReelect() error {
	if err := e.maybeResign(); err != nil {
		return err
	}
	return e.elect()
}

// processRegisterBrokerAndReelect runs when a new session has started.
// Kafka: KafkaController.processRegisterBrokerAndReelect.
func (e *Engine) processRegisterBrokerAndReelect() error {
	if e.cfg.Registration != nil {
		if err := e.registerBroker(); err != nil {
			return err
		}
	}
	return e.processReelect()
}

// registerBroker creates and sets the broker znode of this process in one transaction. If
// the znode exists, it depends on its session. If it is from this session, all is well:
// the answer to an earlier attempt was lost. If it is from the session before, it is
// deleted and created again. Otherwise it belongs to another broker, and that is an
// error.
// Kafka: KafkaZkClient.registerBroker, CheckedEphemeral.
func (e *Engine) registerBroker() error {
	path := model.BrokerIDPath(e.cfg.ID)
	for {
		r, err := e.perform(&model.Call{Purpose: "register_broker", Atomic: true, Ops: []model.Op{
			{Kind: model.OpCreate, Path: path, Ephemeral: true},
			{Kind: model.OpSet, Path: path, Data: e.cfg.Registration}}})
		if err != nil {
			return err
		}
		code := firstCode(r)
		if code == model.CodeNodeExists {
			var done bool
			if done, err = e.settleRegistration(path); err != nil {
				return err
			}
			if !done {
				continue
			}
		} else if code != model.CodeOK {
			return &keeperError{code, "register at " + path}
		}
		e.registeredIn = e.session
		return nil
	}
}

// settleRegistration finds out who owns an existing registration. If this process does,
// done is true. If another broker does, there is an error. Otherwise the znode is gone
// now.
func (e *Engine) settleRegistration(path string) (done bool, err error) {
	_, stat, present, err := e.get("get_broker", path)
	switch owner := stat.EphemeralOwner; {
	case err != nil || !present:
		return false, err
	case owner != 0 && owner == e.session:
		return true, nil
	case owner != e.registeredIn || owner == 0:
		return false, &keeperError{model.CodeNodeExists, "register at " + path}
	}
	e.logf(controllerLogger, model.Info, "%s is from the session before: it is deleted and created again", path)
	r, err := e.call("delete_broker", []model.Op{{Kind: model.OpDelete, Path: path, Version: model.AnyVersion}})
	if err == nil && r[0].Code != model.CodeOK && r[0].Code != model.CodeNoNode {
		err = &keeperError{r[0].Code, "delete " + path}
	}
	return false, err
}

// processExpire runs when the session has expired. The process is no longer the
// controller then.
// Kafka: KafkaController.processExpire.
func (e *Engine) processExpire() error {
	if e.registersForTerm() {
		e.cfg.Registration = nil // it has gone with the session
	}
	e.active = NoController
	e.resign()
	return nil
}

// formerSelf means that /controller has this process's id, but from another session.
// Kafka compares only ids. That is safe for a broker, because it could not have
// registered in that case. A process that does not register would believe that it is the
// controller, without a failover.
const formerSelf int32 = -3

// getControllerID reads /controller. Kafka: KafkaZkClient.getControllerId.
func (e *Engine) getControllerID() (int32, error) {
	data, stat, present, err := e.get("get_controller", model.ControllerPath)
	if err != nil || !present {
		return NoController, err
	}
	id, present, err := model.DecodeController(model.ControllerPath, data)
	switch {
	case err != nil || !present:
		return NoController, err
	case id == e.cfg.ID && e.session != 0 && stat.EphemeralOwner != e.session:
		return formerSelf, nil
	}
	return id, nil
}

// elect tries to become the controller, unless there is one.
// Kafka: KafkaController.elect.
func (e *Engine) elect() error {
	id, err := e.getControllerID()
	if err != nil {
		return err
	}
	e.active = id
	if id != NoController && !e.cfg.TakeOver {
		e.logf(controllerLogger, model.Debug, "broker %d has been elected as the controller, so stopping the election process", e.ActiveController())
		return nil
	}
	return e.claimRole(id, func() error { return nil })
}

// claimRole becomes the controller in place of id, which may be NoController. prepare runs between the election and
// the failover.
func (e *Engine) claimRole(id int32, prepare func() error) error {
	if id != e.cfg.ID { // a controller that replaces itself must not wait: it holds /controller, with an empty memory
		if wait, err := e.awaitsProtocol(); wait || err != nil {
			return err
		}
	}
	e.cfg.TakeOver = false // also if nobody had to be replaced, or a later election would replace a broker unasked
	register := e.registerController
	if id != NoController {
		register = func() (int32, int32, error) { return e.takeOver(id) }
	}
	err := e.tryToBecomeController(register, prepare)
	e.takeoverErr = err
	switch {
	case err == nil:
		return nil
	case moved(err):
		e.logf(controllerLogger, model.Warn, "a controller has been elected but just resigned, or another one was faster: %v", err)
		return e.maybeResign()
	}
	e.logf(controllerLogger, model.Error, "error while electing or becoming controller on broker %d, trigger controller movement immediately: %v", e.cfg.ID, err)
	if _, taken := errors.AsType[*idTaken](err); taken {
		return e.bar(err)
	}
	return e.triggerControllerMove()
}

func (e *Engine) tryToBecomeController(register func() (epoch, version int32, err error), prepare func() error) error {
	epoch, version, err := register()
	if err != nil {
		return err
	}
	e.ctx.Epoch, e.ctx.EpochZkVersion = epoch, version
	e.active = e.cfg.ID
	e.logf(controllerLogger, model.Info, "%d successfully elected as the controller: epoch incremented to %d and epoch zk version is now %d", e.cfg.ID, epoch, version)
	if err := prepare(); err != nil {
		return err
	}
	return e.failover()
}

// registerController creates /controller and raises /controller_epoch in one transaction.
// It returns the new epoch and the version of its znode. If ZooKeeper refuses, an earlier
// attempt may have succeeded and only its answer was lost, so this is checked.
// Kafka: KafkaZkClient.registerControllerAndIncrementControllerEpoch.
func (e *Engine) registerController() (epoch, version int32, err error) {
	current, version, err := e.controllerEpoch()
	if err != nil {
		return 0, 0, err
	}
	epoch = current + 1
	r, err := e.perform(&model.Call{Purpose: "controller_epoch", Atomic: true, Ops: []model.Op{
		{Kind: model.OpCreate, Path: model.ControllerPath, Ephemeral: true, Data: e.role()},
		{Kind: model.OpSet, Path: model.ControllerEpochPath, Version: version, Data: model.EncodeControllerEpoch(epoch)}}})
	if err != nil {
		return 0, 0, err
	}
	switch code := firstCode(r); code {
	case model.CodeOK:
		return epoch, r[1].Stat.Version, nil
	case model.CodeNodeExists, model.CodeBadVersion:
		return e.checkOwnRegistration(epoch)
	default:
		return 0, 0, &keeperError{code, "create " + model.ControllerPath}
	}
}

// firstCode is the code that made a transaction fail, or CodeOK. The other operations of
// a failed transaction have CodeRuntimeInconsistency.
func firstCode(rs []model.OpResult) model.Code {
	for _, r := range rs {
		if r.Code != model.CodeOK && r.Code != model.CodeRuntimeInconsistency {
			return r.Code
		}
	}
	return model.CodeOK
}

// controllerEpoch reads /controller_epoch, and creates it with 0 if it is missing.
// Kafka: KafkaZkClient.getControllerEpoch, maybeCreateControllerEpochZNode.
func (e *Engine) controllerEpoch() (epoch, version int32, err error) {
	data, stat, present, err := e.get("get_controller_epoch", model.ControllerEpochPath)
	if err != nil {
		return 0, 0, err
	}
	if !present {
		r, err := e.call("create_controller_epoch", []model.Op{{Kind: model.OpCreate, Path: model.ControllerEpochPath, Data: model.EncodeControllerEpoch(0)}})
		if err != nil {
			return 0, 0, err
		}
		switch r[0].Code {
		case model.CodeOK:
			return 0, 0, nil
		case model.CodeNodeExists:
			if data, stat, present, err = e.get("get_controller_epoch", model.ControllerEpochPath); err != nil {
				return 0, 0, err
			}
			if !present {
				return 0, 0, illegalf("%s existed before but goes away while trying to read it", model.ControllerEpochPath)
			}
		default:
			return 0, 0, &keeperError{r[0].Code, "create " + model.ControllerEpochPath}
		}
	}
	epoch, err = model.DecodeControllerEpoch(model.ControllerEpochPath, data)
	return epoch, stat.Version, err
}

// checkOwnRegistration finds out whether this process is the controller although
// ZooKeeper refused to register it.
func (e *Engine) checkOwnRegistration(epoch int32) (int32, int32, error) {
	id, err := e.getControllerID()
	if err != nil {
		return 0, 0, err
	}
	if id == e.cfg.ID {
		data, stat, present, err := e.get("get_controller_epoch", model.ControllerEpochPath)
		if err != nil {
			return 0, 0, err
		}
		if !present {
			return 0, 0, illegalf("%s existed before but goes away while trying to read it", model.ControllerEpochPath)
		}
		now, err := model.DecodeControllerEpoch(model.ControllerEpochPath, data)
		if err != nil {
			return 0, 0, err
		}
		if now == epoch {
			return epoch, stat.Version, nil
		}
	}
	return 0, 0, ErrControllerMoved
}

// maybeResign reads who the controller is, and resigns if it is no longer this process.
// It also sets the watch on /controller.
// Kafka: KafkaController.maybeResign.
func (e *Engine) maybeResign() error {
	was := e.IsActive()
	if _, err := e.exists(model.ControllerPath); err != nil {
		return err
	}
	id, err := e.getControllerID()
	if err != nil {
		return err
	}
	e.active = id
	if was && !e.IsActive() {
		e.resign()
	}
	return nil
}

// triggerControllerMove resigns and deletes /controller, so that all brokers try to
// become the controller. If there is another controller already, it does not resign. Then
// things stay in memory that make the next failover of this process fail once.
// Kafka: KafkaController.triggerControllerMove.
func (e *Engine) triggerControllerMove() error {
	id, err := e.getControllerID()
	if err != nil {
		return err
	}
	e.active = id
	if !e.IsActive() {
		e.unregisterOutsider()
		e.logf(controllerLogger, model.Warn, "controller has already moved when trying to trigger controller movement")
		return nil
	}
	version := e.ctx.EpochZkVersion
	e.active = NoController
	e.resign()
	if err = e.deleteController(version); moved(err) {
		e.logf(controllerLogger, model.Warn, "controller has already moved when trying to trigger controller movement")
		return nil
	}
	return err
}

// deleteController deletes /controller, unless the version of the controller epoch has
// changed.
// Kafka: KafkaZkClient.deleteController.
func (e *Engine) deleteController(epochVersion int32) error {
	op := model.Op{Kind: model.OpDelete, Path: model.ControllerPath, Version: model.AnyVersion}
	_, err := e.fencedCall(&model.Call{Purpose: "delete_controller", Ops: []model.Op{op}, Epoch: epochVersion})
	return err
}

// handleIllegalState resigns because the controller's own batch is in disorder.
// Kafka: KafkaController.handleIllegalState.
func (e *Engine) handleIllegalState(err error) error {
	e.logf(controllerLogger, model.Error, "forcing the controller to resign: %v", err)
	e.own.clear()
	if moveErr := e.triggerControllerMove(); moveErr != nil {
		return moveErr
	}
	return err
}

// resign undoes everything that a failover has set up, in Kafka's order. Unsent requests
// of the two state machines stay in their batches (KAFKA-12315), unless Fix.ClearBatches
// is on.
// Kafka: KafkaController.onControllerResignation.
func (e *Engine) resign() {
	e.logf(controllerLogger, model.Debug, "resigning")
	e.unregisterOutsider()
	e.ignoreChild(model.IsrChangeNotificationPath)
	e.ignoreNode(model.ReassignPartitionsPath)
	e.ignoreNode(model.PreferredReplicaElectionPath)
	e.ignoreChild(model.LogDirEventNotificationPath)
	e.ignoreAll(model.BrokerZnode)
	if e.rebalancing {
		e.cancelRebalance()
	}
	e.scheduling = false
	e.ignoreAll(model.PartitionStateZnode)
	e.logf(controllerLogger, model.Info, "stopped partition state machine")
	e.ignoreChild(model.TopicsPath)
	e.ignoreAll(model.TopicZnode)
	e.ignoreChild(model.DeleteTopicsPath)
	e.logf(controllerLogger, model.Info, "stopped replica state machine")
	e.ignoreChild(model.BrokerIDsPath)
	for _, id := range ids(e.channels) {
		e.linkDown(id)
	}
	for _, b := range []*batch{e.psm, e.rsm} {
		if !b.empty() && e.cfg.Fix.ClearBatches {
			b.clear()
		} else if !b.empty() {
			e.logf(controllerLogger, model.Warn, "%s keeps unsent requests, of %s: every later transition through it in this process fails (KAFKA-12315). Restart the process to remove them; --fix clear-batches drops them", b.machine, b.subjects())
		}
	}
	e.ctx.Reset()
	e.logf(controllerLogger, model.Info, "resigned")
}

func (e *Engine) ignoreAll(kind model.ZnodeKind) {
	for _, path := range e.nodeHandlers.Keys() {
		if model.ParsePath(path).Kind == kind {
			e.ignoreNode(path)
		}
	}
}

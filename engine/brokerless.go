package engine

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file supports a brokerless controller: one that is not a broker (Config.Self is set). Kafka has
// no such thing, so it must solve problems that Kafka's controller doesn't have:
//   - Unless it is told the inter-broker protocol, it must query the brokers for it.
//   - Brokers must be able to find it. Old ones need a registration in /brokers/ids for that, which
//     the controller must not mistake for a live broker.
//   - A real broker may register with the same ID. The controller then resigns permanently.
//   - A broker usually is the controller already, and must be replaced.

// firstProtocolWithoutLookup is the first release whose brokers learn the controller's address from
// UpdateMetadata. Older brokers look it up in /brokers/ids/ID when they shut down.
const firstProtocolWithoutLookup = model.IBP_3_0_IV0

// isBrokerless reports whether the controller runs outside any broker.
func (s *settings) isBrokerless() bool { return s.Self != nil }

// controllerZnodeData returns the data that this process writes to /controller when it is elected.
func (zk *zkClient) controllerZnodeData() []byte {
	if zk.cfg.isBrokerless() {
		return znode.EncodeBrokerless(zk.cfg.ID, zk.nowMillis)
	}
	const (
		formatVersion = 2
		noKRaftEpoch  = -1
	)
	return znode.EncodeController(formatVersion, zk.cfg.ID, zk.nowMillis, noKRaftEpoch)
}

// An idTaken error reports that a broker has registered with the same ID as this controller. It
// applies only to a controller that is not itself a broker.
type idTaken struct{ id int32 }

func (e *idTaken) Error() string {
	return fmt.Sprintf("a broker with id %d has registered: this controller runs under that id; run it under one that no broker has", e.id)
}

// Disqualified returns the error that made the engine stop trying to become the controller, or nil
// if it is still eligible.
func (e *Engine) Disqualified() error { return e.controller.disqualified }

// disqualify makes this process resign and stay out of all later controller elections. The brokers then
// elect another controller.
func (kc *controller) disqualify(reason error) error {
	kc.disqualified = reason
	kc.logf(controllerLogger, model.Error, "resigning forever: %v", reason)
	if !kc.isActive() {
		return nil
	}
	return kc.triggerControllerMove()
}

// probeProtocolIfUnknown queries the brokers for the inter-broker protocol if it is still unknown. The
// result arrives later, as a ProtocolSettled event.
//
// It reports whether the controller can go on to work with these brokers, which it can if the
// protocol is known or there are none. Otherwise the controller must act as if there were no brokers.
func (kc *controller) probeProtocolIfUnknown(brokers []model.Broker) (canProceed bool) {
	if kc.cfg.IBP != model.NoIBP {
		return true
	}
	kc.step(&model.Probe{Brokers: brokers})
	return len(brokers) == 0
}

// mustDeferElection reports whether this process must stay out of the controller election for now.
// Either it is disqualified, or it doesn't know yet which protocol the registered brokers speak. In
// the second case it queries them, and processProtocolSettled retries the election.
func (kc *controller) mustDeferElection() (bool, error) {
	if kc.disqualified != nil {
		return true, nil
	}
	if kc.cfg.IBP != model.NoIBP {
		return false, nil
	}

	brokers, err := kc.zk.getAllBrokerAndEpochsInCluster()
	if err != nil || len(brokers) == 0 {
		return false, err
	}
	canProceed := kc.probeProtocolIfUnknown(brokers)
	return !canProceed, nil
}

// processProtocolSettled adopts the inter-broker protocol that the brokers have reported, and does
// the work that had to wait for it.
func (kc *controller) processProtocolSettled(protocol model.InterBrokerProtocol) error {
	if kc.cfg.IBP != model.NoIBP {
		return nil
	}
	kc.cfg.IBP = protocol
	kc.logf(controllerLogger, model.Info,
		"the inter-broker protocol is %s: all registered brokers support it", protocol)

	if !kc.isActive() {
		return kc.elect()
	}

	// The failover has already run, but without the parts that depend on the protocol.
	if err := kc.maybeSetupFeatureVersioning(); err != nil {
		return err
	}
	if err := kc.processTopicIds(kc.knownTopicsWithoutID()); err != nil {
		return err
	}
	return kc.processBrokerChange()
}

// knownTopicsWithoutID returns the topics in memory that have no topic ID, with their assignments.
func (kc *controller) knownTopicsWithoutID() []topicZnode {
	var topics []topicZnode
	for topic := range kc.ctx.Topics() {
		if !topic.ID.IsZero() {
			continue
		}

		// With this fix, a topic without partitions may be one whose znode couldn't be read. That
		// znode must not be overwritten.
		unread := kc.cfg.Fix.HalfDeletedTopics && topic.PartitionCount() == 0
		withoutID := topicZnode{name: topic.Name, unreadable: unread}
		for number, p := range topic.Partitions() {
			assignment := znode.PartitionAssignment{Partition: number, ReplicaAssignment: *p.Assignment}
			withoutID.Partitions = append(withoutID.Partitions, assignment)
		}
		topics = append(topics, withoutID)
	}
	return topics
}

// registersForTerm reports whether this process registers in /brokers/ids only while it is the
// controller, unlike a broker, which stays registered.
func (kc *controller) registersForTerm() bool {
	return kc.cfg.isBrokerless() && kc.cfg.RegisterForOldBrokers
}

// registerBrokerless registers this process in /brokers/ids if old brokers look for the controller
// there. It replaces an existing registration only if its rack must change (see selfWithRack).
func (kc *controller) registerBrokerless() error {
	brokersAreOld := kc.cfg.IBP != model.NoIBP && !kc.cfg.IBP.AtLeast(firstProtocolWithoutLookup)
	if !kc.registersForTerm() || !brokersAreOld {
		return nil
	}

	// Decoding fails if there is no registration yet.
	self := kc.cfg.selfWithRack(kc.ctx.Brokers())
	registered, err := znode.DecodeBroker(znode.BrokerIDPath(kc.cfg.ID), kc.cfg.Registration)
	if err == nil && registered.Rack == self.Rack {
		return nil
	}
	kc.unregisterBrokerless()

	const noJMXPort = -1
	kc.cfg.Registration = znode.EncodeBroker(&self, kc.cfg.IBP.BrokerZnodeVersion(), noJMXPort, kc.nowMillis)
	err = kc.zk.registerBroker()
	if keeperCode(err) == model.CodeNodeExists {
		return &idTaken{id: kc.cfg.ID}
	}
	return err
}

// unregisterBrokerless removes the registration, which the next controller would mistake for a live
// broker.
func (kc *controller) unregisterBrokerless() {
	if !kc.registersForTerm() || kc.cfg.Registration == nil {
		return
	}

	kc.cfg.Registration = nil
	if err := kc.deleteOwnRegistration(); err != nil {
		kc.logf(controllerLogger, model.Warn, "the registration stays until the session ends: %v", err)
	}
}

// deleteOwnRegistration deletes /brokers/ids/ID if this process's ZooKeeper session owns it.
func (kc *controller) deleteOwnRegistration() error {
	path := znode.BrokerIDPath(kc.cfg.ID)
	_, stat, exists, err := kc.zk.get("get_broker", path)
	if err != nil {
		return err
	}
	if !exists || stat.EphemeralOwner != kc.zk.session {
		return nil
	}

	ops := []model.Op{{Kind: model.OpDelete, Path: path, Version: stat.Version}}
	results, err := kc.zk.retryRequestsUntilConnected("delete_broker", ops)
	if err != nil {
		return err
	}
	if code := results[0].Code; code != model.CodeOK && code != model.CodeNoNode {
		return &keeperError{code: code, operation: "delete " + path}
	}
	return nil
}

// isOwnBrokerZnode reports whether a znode in /brokers/ids is this controller's own registration. It
// returns an idTaken error if a real broker has registered with the controller's ID.
func (zk *zkClient) isOwnBrokerZnode(id int32, stat model.Stat) (bool, error) {
	if !zk.cfg.isBrokerless() || id != zk.cfg.ID {
		return false, nil
	}
	if stat.EphemeralOwner != zk.session {
		return false, &idTaken{id: id}
	}
	return true, nil
}

// selfWithRack returns Self, placed in one of the brokers' racks, or in none if they have none.
// Brokers refuse to assign replicas if only some of the listed brokers have a rack. And if Self had
// a rack to itself, they would put a replica of every partition there.
func (s *settings) selfWithRack(brokers []model.Broker) model.Broker {
	self := *s.Self
	sharesRack := slices.ContainsFunc(brokers, func(b model.Broker) bool { return b.Rack == self.Rack })
	if len(brokers) > 0 && !sharesRack {
		self.Rack = brokers[0].Rack
	}
	return self
}

// processOperatorTakeover runs a controller election in which this process replaces the current
// controller instead of yielding to it.
func (kc *controller) processOperatorTakeover() error {
	if kc.isActive() {
		return nil
	}
	kc.cfg.TakeOver = true
	return kc.elect()
}

// takeOver replaces the controller with the ID currentID. It returns the new controller epoch and
// the version of the /controller_epoch znode.
func (kc *controller) takeOver(currentID int32) (epoch, epochZkVersion int32, err error) {
	data, controllerStat, exists, err := kc.zk.get("get_controller", znode.ControllerPath)
	if err != nil {
		return 0, 0, err
	}
	if !exists {
		// The controller has gone in the meantime, so an ordinary election will do.
		return kc.zk.registerControllerAndIncrementControllerEpoch()
	}

	registration, err := znode.DecodeControllerRegistration(znode.ControllerPath, data)
	if err != nil {
		return 0, 0, err
	}
	if currentID == kc.cfg.ID && registration.Broker != currentID {
		// This process only meant to succeed itself, but another broker has been elected since.
		return 0, 0, ErrControllerMoved
	}
	if registration.IsKRaft() {
		return 0, 0, illegalStatef("%s belongs to the KRaft controller %d, which is not replaced",
			znode.ControllerPath, registration.Broker)
	}

	oldEpoch, oldZkVersion, err := kc.zk.getControllerEpoch()
	if err != nil {
		return 0, 0, err
	}
	epoch = oldEpoch + 1
	kc.logf(controllerLogger, model.Warn, "taking over from controller %d, epoch %d", currentID, oldEpoch)

	// Replace /controller in one transaction, so that no broker gets a chance to be elected. The
	// transaction fails if another controller has been elected since the epoch was read.
	epochData := znode.EncodeControllerEpoch(epoch)
	ops := []model.Op{
		{Kind: model.OpCheck, Path: znode.ControllerEpochPath, Version: oldZkVersion},
		{Kind: model.OpDelete, Path: znode.ControllerPath, Version: controllerStat.Version},
		{Kind: model.OpCreate, Path: znode.ControllerPath, Ephemeral: true, Data: kc.zk.controllerZnodeData()},
		{Kind: model.OpSet, Path: znode.ControllerEpochPath, Version: oldZkVersion, Data: epochData},
	}
	results, err := kc.zk.perform(&model.Call{Purpose: "take_over", Atomic: true, Ops: ops})
	if err != nil {
		return 0, 0, err
	}

	switch code := transactionErrorCode(results); code {
	case model.CodeOK:
		epochWrite := results[len(ops)-1]
		return epoch, epochWrite.Stat.Version, nil
	case model.CodeNoNode, model.CodeNodeExists, model.CodeBadVersion:
		// Either another broker was faster, or the transaction succeeded and was then retried
		// because its response was lost.
		return kc.zk.checkOwnRegistration(epoch)
	default:
		return 0, 0, &keeperError{code: code, operation: "replace " + znode.ControllerPath}
	}
}

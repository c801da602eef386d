package engine

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file is for a controller that is not a broker (Config.Self is set), which Kafka
// does not have. Brokers must be able to find it, and must not treat it as a broker.

// firstProtocolWithoutLookup is the first release whose brokers know the controller's
// address from UpdateMetadata. Older ones look it up in /brokers/ids/ID when they shut
// down.
const firstProtocolWithoutLookup = model.IBP_3_0_IV0

func (e *Engine) outside() bool { return e.cfg.Self != nil }

// role is what this process writes into /controller.
func (e *Engine) role() []byte {
	if e.outside() {
		return model.EncodeOutsider(e.cfg.ID, e.now)
	}
	return model.EncodeController(2, e.cfg.ID, e.now, -1)
}

// idTaken means that a broker has registered with the id of this process.
type idTaken struct{ id int32 }

func (e *idTaken) Error() string {
	return fmt.Sprintf("a broker with id %d has registered: this controller runs under that id; run it under one that no broker has", e.id)
}

// Disqualified tells why this process no longer tries to become the controller. It is nil
// while it does.
func (e *Engine) Disqualified() error { return e.disqualified }

// bar makes this process resign for good. The brokers then elect another controller.
func (e *Engine) bar(why error) error {
	e.disqualified = why
	e.logf(controllerLogger, model.Error, "resigning forever: %v", why)
	if !e.IsActive() {
		return nil
	}
	return e.triggerControllerMove()
}

// settleProtocol tells whether the controller can talk to the brokers. If it does not
// know the inter-broker protocol yet, it asks them. Until they have answered, it must act
// as if there were no brokers.
func (e *Engine) settleProtocol(brokers []model.Broker) (known bool) {
	if e.cfg.IBP != model.NoIBP {
		return true
	}
	e.step(&model.Probe{Brokers: brokers})
	return len(brokers) == 0
}

// awaitsProtocol tells whether this process must not try to become the controller now.
// Either it is disqualified, or there are brokers and it does not know yet which protocol
// they speak. In that case it tries again when they have answered.
func (e *Engine) awaitsProtocol() (bool, error) {
	if e.disqualified != nil || e.cfg.IBP != model.NoIBP {
		return e.disqualified != nil, nil
	}
	brokers, err := e.getBrokers()
	if err != nil || len(brokers) == 0 {
		return false, err
	}
	return !e.settleProtocol(brokers), nil
}

// processProtocolSettled runs when the inter-broker protocol is known. It does what the
// failover had to leave out without it.
func (e *Engine) processProtocolSettled(v model.InterBrokerProtocol) error {
	if e.cfg.IBP != model.NoIBP {
		return nil
	}
	e.cfg.IBP = v
	e.logf(controllerLogger, model.Info, "the inter-broker protocol is %s: all registered brokers support it", v)
	if !e.IsActive() {
		return e.elect()
	}
	if err := e.setUpFeatureVersioning(); err != nil {
		return err
	}
	if err := e.registerOutsider(); err != nil {
		return err
	}
	var without []newTopic
	for t := range e.ctx.Topics() {
		if !t.ID.IsZero() {
			continue
		}
		n := newTopic{topic: t.Name, unread: e.cfg.Fix.HalfDeletedTopics && t.PartitionCount() == 0}
		for p, part := range t.Partitions() {
			n.Partitions = append(n.Partitions, model.PartitionAssignment{Partition: p, ReplicaAssignment: *part.Assignment})
		}
		without = append(without, n)
	}
	if err := e.assignTopicIDs(without); err != nil {
		return err
	}
	return e.processBrokerChange()
}

// registerOutsider registers this process as a broker if old brokers look for the
// controller there. It does not count as a live broker.
func (e *Engine) registerOutsider() error {
	if !e.cfg.RegisterForOldBrokers || !e.outside() || e.cfg.IBP == model.NoIBP || e.cfg.IBP.AtLeast(firstProtocolWithoutLookup) {
		return nil
	}
	self := e.selfWithRack()
	e.cfg.Registration = model.EncodeBroker(&self, e.cfg.IBP.BrokerZnodeVersion(), -1, e.now)
	err := e.registerBroker()
	if keeperCode(err) == model.CodeNodeExists {
		return &idTaken{e.cfg.ID}
	}
	return err
}

// isOutsider tells whether a broker's registration is in fact the one of this process. If
// a real broker has registered with the same id, there is an error.
func (e *Engine) isOutsider(id int32, st model.Stat) (bool, error) {
	if !e.outside() || id != e.cfg.ID {
		return false, nil
	}
	if st.EphemeralOwner != e.session {
		return false, &idTaken{id}
	}
	return true, nil
}

// selfWithRack is Self with the rack of some broker. If one broker in the list had no
// rack, brokers would refuse to place replicas by rack.
func (e *Engine) selfWithRack() model.Broker {
	self := *e.cfg.Self
	if self.Rack != "" {
		return self
	}
	for _, b := range e.ctx.Brokers() {
		if b.Rack != "" {
			self.Rack = b.Rack
			break
		}
	}
	return self
}

// leaveOutSelf moves replicas away from this process. They can be here because brokers
// sometimes create topics by themselves, and choose among all listed brokers. Another
// live broker takes the replica, or nobody if there is none. This happens before the
// partitions leave NonExistent.
func (e *Engine) leaveOutSelf(ts []newTopic) error {
	if !e.outside() {
		return nil
	}
	for {
		var ops []model.Op
		var at []int
		for i := range ts {
			if e.replaceSelf(&ts[i]) {
				ops = append(ops, model.Op{Kind: model.OpSet, Path: model.TopicPath(ts[i].topic), Version: ts[i].version, Data: model.EncodeTopic(ts[i].TopicAssignment)})
				at = append(at, i)
			}
		}
		results, err := e.fenced("leave_out_controller", ops)
		if err != nil {
			return err
		}
		again := false
		for k, i := range at {
			switch results[k].Code {
			case model.CodeOK:
				ts[i].version = results[k].Stat.Version
			case model.CodeNoNode, model.CodeBadVersion:
				again = true
				if err := e.readTopicAgain(&ts[i]); err != nil {
					return err
				}
			default:
				return &keeperError{results[k].Code, "set " + ops[k].Path}
			}
		}
		if !again {
			return nil
		}
	}
}

func (e *Engine) readTopicAgain(t *newTopic) error {
	path := model.TopicPath(t.topic)
	data, stat, present, err := e.get("get_topic", path)
	if err != nil {
		return err
	}
	*t = newTopic{topic: t.topic}
	if !present {
		return nil
	}
	t.version = stat.Version
	t.TopicAssignment, _, err = model.DecodeTopic(path, data)
	return err
}

// replaceSelf changes the assignment of one topic in memory, and tells whether anything
// changed.
func (e *Engine) replaceSelf(t *newTopic) bool {
	load := map[int32]int{}
	named := false
	for _, p := range t.Partitions {
		named = named || slices.Contains(p.Replicas, e.cfg.ID)
		for _, b := range p.Replicas {
			load[b]++
		}
	}
	if !named {
		return false
	}
	live := model.Without(e.ctx.LiveOrShuttingDown(), e.ctx.ShuttingDown())
	t.Partitions = slices.Clone(t.Partitions)
	changed := false
	for i := range t.Partitions {
		p := &t.Partitions[i]
		at := slices.Index(p.Replicas, e.cfg.ID)
		if at < 0 {
			continue
		}
		p.Replicas = slices.Clone(p.Replicas)
		free := model.Without(live, p.Replicas)
		switch {
		case len(free) > 0:
			instead := slices.MinFunc(free, func(a, b int32) int { return load[a] - load[b] }) // the first one, if several have the same load
			load[instead]++
			p.Replicas[at] = instead
		case len(p.Replicas) > 1:
			p.Replicas = slices.Delete(p.Replicas, at, at+1)
		default:
			e.logf(controllerLogger, model.Warn, "%s-%d is assigned only to this controller, and no broker can replace it", t.topic, p.Partition)
			continue
		}
		changed = true
		e.logf(controllerLogger, model.Info, "%s-%d was assigned to this controller, which has no replicas; it is now on [%s]", t.topic, p.Partition, model.JoinIDs(p.Replicas))
	}
	return changed
}

// processOperatorTakeover is an election that does not yield to the current controller.
func (e *Engine) processOperatorTakeover() error {
	if e.IsActive() {
		return nil
	}
	e.cfg.TakeOver = true
	return e.elect()
}

// takeOver takes the place of the current controller. This is one transaction, which
// fails if another controller was elected since the epoch was read.
func (e *Engine) takeOver(holder int32) (epoch, version int32, err error) {
	data, stat, present, err := e.get("get_controller", model.ControllerPath)
	if err != nil {
		return 0, 0, err
	}
	if !present {
		return e.registerController()
	}
	reg, err := model.DecodeControllerRegistration(model.ControllerPath, data)
	switch {
	case err != nil:
		return 0, 0, err
	case reg.IsKRaft():
		return 0, 0, illegalf("%s belongs to the KRaft controller %d, which is not replaced", model.ControllerPath, reg.Broker)
	}
	current, version, err := e.controllerEpoch()
	if err != nil {
		return 0, 0, err
	}
	epoch = current + 1
	e.logf(controllerLogger, model.Warn, "taking over from controller %d, epoch %d", holder, current)
	r, err := e.perform(&model.Call{Purpose: "take_over", Atomic: true, Ops: []model.Op{
		{Kind: model.OpCheck, Path: model.ControllerEpochPath, Version: version},
		{Kind: model.OpDelete, Path: model.ControllerPath, Version: stat.Version},
		{Kind: model.OpCreate, Path: model.ControllerPath, Ephemeral: true, Data: e.role()},
		{Kind: model.OpSet, Path: model.ControllerEpochPath, Version: version, Data: model.EncodeControllerEpoch(epoch)}}})
	if err != nil {
		return 0, 0, err
	}
	switch code := firstCode(r); code {
	case model.CodeOK:
		return epoch, r[3].Stat.Version, nil
	case model.CodeNoNode, model.CodeNodeExists, model.CodeBadVersion:
		return e.checkOwnRegistration(epoch)
	default:
		return 0, 0, &keeperError{code, "replace " + model.ControllerPath}
	}
}

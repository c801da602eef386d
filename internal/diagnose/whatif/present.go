package whatif

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Adopt returns a Copy that continues with the cluster's current controller instead of electing a new one.
// The controller's in-memory state is reconstructed without changing any znodes. Brokers respond immediately,
// and a broker's replicas catch up when it starts. Adopt returns an error if the current controller can't be
// reconstructed, in which case a new one may still be able to take over.
//
// The snapshot f may hold just some of the cluster's topics. The cluster must not change while the
// Copy is in use.
func Adopt(f *state.Snapshot, whole *state.Cluster) (*Copy, error) { return adopt(f, whole, nil) }

func adopt(f *state.Snapshot, whole *state.Cluster, steps *progress.Task) (*Copy, error) {
	c, cfg, err := load(f, true)
	if err != nil {
		return nil, err
	}
	if data, _, _ := c.store.Get(model.ControllerPath); data != nil {
		reg, err := model.DecodeControllerRegistration(model.ControllerPath, data)
		if _, up := c.store.Exists(model.BrokerIDPath(reg.Broker)); err == nil && !reg.Outsider && !reg.IsKRaft() && up != model.CodeOK {
			return nil, fmt.Errorf("the controller, broker %d, is down", reg.Broker)
		}
	}
	readable := c.store.Znodes()
	for _, path := range c.unreadable {
		readable.Edit(path).Code = model.CodeOK
	}
	a, err := shadow.Adopt(readable, cfg, steps)
	if err != nil {
		return nil, err
	}
	c.engine = a.Engine
	c.engine.CoalesceWrites()
	c.world.Adopt(a.Watches, a.Gen)
	c.setBrokers(brokersOf(f, whole))
	c.membership = membershipOf(c.engine.View())
	for r := range c.outOfSync() {
		c.brokers.stuckOutOfSync[r] = true
	}
	for _, s := range a.Unanswered {
		if endsMove(s.Request, whole.View()) {
			continue
		}
		if answer, ok := c.brokers.respond(s.Broker, s.Request); ok {
			c.world.Push(&model.Responded{Broker: s.Broker, Request: s.Request, Response: answer})
		}
	}
	return c, nil
}

// endsMove reports whether request is a StopReplica request that completes a reassignment rather
// than a topic deletion. The simulated controller sends it on startup, but the real one can't have
// sent it yet because ZooKeeper still shows the reassignment. The simulated brokers must therefore
// not execute it.
func endsMove(request model.ControlRequest, v *model.View) bool {
	stop, ok := request.(*model.StopReplicaRequest)
	return ok && !slices.ContainsFunc(stop.Entries, func(e model.StopReplicaEntry) bool { return v.IsQueued(e.Topic) })
}

// setBrokers makes the simulated brokers b respond to the controller's requests.
func (c *Copy) setBrokers(b *brokers) { c.brokers, c.world.Respond = b, b.respond }

// Fork returns an independent Copy in the same state as c. It is very cheap. Call it only while c
// is idle, such as after Adopt, Change or another Fork.
func (c *Copy) Fork() *Copy {
	f := *c
	f.world, f.engine, f.generatedIDs = c.world.Fork(), c.engine.Fork(), maps.Clone(c.generatedIDs)
	f.store = f.world.Store
	if c.brokers != nil {
		f.setBrokers(c.brokers.fork())
	}
	return &f
}

// Change applies steps, in the format used by tree files, and runs the simulation until the
// controller is idle, the brokers have responded and their replicas have caught up.
func (c *Copy) Change(steps ...model.Change) error {
	for i := range steps {
		s := &steps[i]
		if err := c.applyStep(s, &After{}); err != nil {
			return fmt.Errorf("step %s: %w", s.Do, err)
		}
		if model.ParsePath(s.Path).Kind == model.ConfigEntityZnode && i < len(steps)-1 {
			continue // no controller watches it, and there may be a step for each topic
		}
		if err := c.runUntilIdle(); err != nil {
			return err
		}
	}
	return nil
}

// Write applies ops as if an external client had written them to ZooKeeper, then runs the
// simulation until it is idle. Paths must not include the chroot.
func (c *Copy) Write(ops []model.Op) error {
	c.brokers.operatorActed = true
	for i := range ops {
		if err := c.applyOp(server.OpOf(&ops[i])); err != nil {
			return err
		}
	}
	return c.runUntilIdle()
}

// Written returns a copy of f with ops applied, before any controller has reacted to them.
func Written(f *state.Snapshot, ops []model.Op) (*state.Snapshot, error) {
	c, _, err := load(f, true)
	for i := 0; err == nil && i < len(ops); i++ {
		err = c.applyOp(server.OpOf(&ops[i]))
	}
	if err != nil {
		return nil, err
	}
	return c.Snapshot(), nil
}

// Ask sends r to the controller and runs the simulation until it is idle. The response is nil if
// the controller sent none, as happens when it fails while handling r.
func (c *Copy) Ask(r model.Request) (model.Response, error) {
	switch r.(type) {
	case *model.ElectLeaders, *model.OperatorElects:
		c.brokers.operatorActed = true
	}
	response, err := c.sendRequest(r)
	if err == nil {
		err = c.runUntilIdle()
	}
	return response, err
}

// runUntilIdle runs the simulation until the controller is idle and no more replicas can catch up.
func (c *Copy) runUntilIdle() error {
	for tried := map[model.Replica]bool{}; ; {
		if err := c.runController(); err != nil {
			return err
		}
		c.updateOmitted()
		if !c.catchUp(tried) {
			return nil
		}
	}
}

// outOfSync returns an iterator over the live replicas that are missing from their ISR, along with
// their partitions. It skips offline partitions and topics queued for deletion.
func (c *Copy) outOfSync() func(yield func(model.Replica, *model.Partition) bool) {
	v := c.engine.View()
	return func(yield func(model.Replica, *model.Partition) bool) {
		for t := range v.Topics() {
			if v.IsQueued(t.Name) {
				continue
			}
			for n, p := range t.Partitions() {
				if p.State != model.OnlinePartition || p.Leadership == nil || len(p.Leadership.ISR) >= len(p.Assignment.Replicas) {
					continue
				}
				for _, id := range p.Assignment.Replicas {
					if v.IsLive(id) && !slices.Contains(p.Leadership.ISR, id) && !yield(model.Replica{TopicPartition: model.TP(t.Name, n), Broker: id}, p) {
						return
					}
				}
			}
		}
	}
}

// catchUp simulates lagging replicas catching up, and queues an AlterPartition request from each
// leader to add them to the ISR. It reports whether it queued any requests. It records each replica
// in the given map so that none is added twice.
func (c *Copy) catchUp(tried map[model.Replica]bool) bool {
	if !c.engine.IsActive() {
		return false
	}
	joined := map[int32][]model.AlterPartitionEntry{} // by leader
	for r, p := range c.outOfSync() {
		if tried[r] || !c.brokers.fetch(r, p.Leader()) {
			continue
		}
		tried[r] = true
		if was := c.brokers.original.View().Partition(r.TopicPartition); was != nil && was.IsObserver(r.Broker) {
			continue // it copies, and stays out of the ISR
		}
		l := p.Leadership
		list := joined[l.Leader]
		if n := len(list); n > 0 && list[n-1].TopicPartition == r.TopicPartition {
			list[n-1].ISR = append(list[n-1].ISR, r.Broker)
			continue
		}
		joined[l.Leader] = append(list, model.AlterPartitionEntry{TopicPartition: r.TopicPartition, ISR: append(slices.Clone(l.ISR), r.Broker),
			LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch})
	}
	for _, leader := range slices.Sorted(maps.Keys(joined)) {
		c.lastRequestID++
		c.world.Push(&model.Asked{ID: c.lastRequestID, From: "a leader", Request: &model.AlterPartition{Version: 1, BrokerID: leader, BrokerEpoch: c.brokerEpoch(leader), Partitions: joined[leader]}})
	}
	return len(joined) > 0
}

// Active reports whether c has an active controller.
func (c *Copy) Active() bool { return c.engine != nil && c.engine.IsActive() }

// Lost returns the partitions that have lost records in the simulation, or may have.
func (c *Copy) Lost() []model.TopicPartition { return partitionsOf(c.brokers.losses) }

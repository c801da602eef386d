package sim

import (
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// This file injects the faults that the plan enables, and ends them all when healing begins.
//
// Most faults take effect at once. Those that must hit a ZooKeeper write are only armed: they wait
// in controller.armedFaults until a write triggers them, and are counted then.

const maxArmedFaults = 3 // per controller

// injectFault injects a random fault, and schedules the next.
func (s *Sim) injectFault() {
	if s.phase != injectingFaults {
		return
	}
	s.after(s.around(s.plan.faultInterval), s.injectFault)
	if len(s.plan.faults) == 0 {
		return
	}

	fault := pick(s.rng, s.plan.faults)
	c := pick(s.rng, s.controllers)
	n := pick(s.rng, s.nodes)
	active := s.operator.pickController()
	if s.chance(50) { // faults of the active controller are the more interesting ones
		c = active
	}

	// Each of these ignores the faults of the other two.
	tookEffect := s.injectIntoController(fault, c) || s.injectIntoBroker(fault, n, c) || s.injectIntoZnodes(fault)
	if tookEffect {
		s.stats.countFault(fault)
		s.tracef("fault: %s", fault)
	}
}

func (s *Sim) injectIntoController(fault Fault, c *controller) bool {
	if !c.running() {
		return false
	}

	timeout := s.plan.sessionTimeout
	switch fault {
	case SessionExpiry:
		c.zk.expire()
	case MidCallExpiry, MidCallCrash, LostBefore, LostAfter:
		if len(c.armedFaults) < maxArmedFaults {
			c.armedFaults = append(c.armedFaults, fault)
		}
		return false // it takes effect in triggerArmedFault
	case ConnectionLost:
		c.zk.interrupt(s.upTo(timeout + timeout/4))
	case ControllerPause:
		c.pause(s.upTo(2 * timeout))
	case ControllerCrash:
		c.crash()
		s.after(s.upTo(10*time.Second), c.start)
	default:
		return false
	}
	return true
}

// triggerArmedFault is called just before and just after the server executes a request. If the
// request is a write, it triggers the first armed fault that is due at this point. It reports
// whether there was one, in which case the connection has broken.
func (c *controller) triggerArmedFault(call *zkCall, request *zkRequest) bool {
	if len(c.armedFaults) == 0 || !call.call.Ops[request.first].Kind.Writes() || c.heldBy != nil {
		return false
	}
	i := slices.IndexFunc(c.armedFaults, func(f Fault) bool { return f.isDue(call, request) })
	if i < 0 {
		return false
	}
	fault := c.armedFaults[i]
	c.armedFaults = slices.Delete(c.armedFaults, i, i+1)

	c.s.tracef("%s: %s at %s", c, fault, call.call)
	if fault != LostAfter { // recordLostResponse counts that one
		c.s.stats.countFault(fault)
	}

	switch fault {
	case MidCallExpiry:
		c.zk.expire()
	case MidCallCrash:
		c.crash()
		c.s.after(c.s.upTo(10*time.Second), c.start)
	case LostBefore, LostAfter:
		c.zk.interrupt(c.s.upTo(time.Second))
	}
	return true
}

// isDue reports whether an armed fault applies to a write, given how far the call has come.
func (f Fault) isDue(call *zkCall, write *zkRequest) bool {
	switch f {
	case LostBefore:
		return !write.executed
	case LostAfter:
		return write.executed
	case MidCallExpiry, MidCallCrash:
		return write.executed && len(call.inTransit) > 0
	}
	return false
}

func (s *Sim) injectIntoZnodes(fault Fault) bool {
	switch fault {
	case RoleTaken:
		return s.apply(server.Delete(znode.ControllerPath, server.AnyVersion)) == server.OK
	case OutsideWrite:
		return s.operator.overwrite()
	case HalfDeletion:
		return s.operator.halfDelete()
	}
	return false
}

// halfDelete injects the fault HalfDeletion by deleting one of a topic's znodes, with its children.
// It reports whether it did.
func (o *operator) halfDelete() bool {
	tp, _, ok := o.pickPartition()
	if !ok {
		return false
	}
	path := pick(o.s.rng, []string{
		znode.TopicPath(tp.Topic),
		znode.TopicPartitionStatePath(tp),
		znode.DeleteTopicPath(tp.Topic),
		znode.TopicPartitionsPath(tp.Topic),
	})
	if !o.s.hasZnode(path) {
		return false
	}

	o.recordAction("deletes %s", path)
	o.s.monitor.damagedTopics[tp.Topic] = true
	for _, c := range o.s.controllers {
		if c.running() {
			c.checker.Fault("znodes are deleted from outside")
		}
	}
	o.s.deleteRecursive(path)
	return true
}

// overwrite injects the fault OutsideWrite by writing a state znode again with the same data, so
// that only its version changes. It reports whether it did.
func (o *operator) overwrite() bool {
	tp, _, ok := o.pickPartition()
	if !ok {
		return false
	}
	path := znode.TopicPartitionStatePath(tp)
	data, _, code := o.s.store.Get(path)
	if code != server.OK {
		return false
	}

	o.recordAction("writes %s over", path)
	o.s.apply(server.Set(path, slices.Clone(data), server.AnyVersion))
	return true
}

// heal ends all faults and restarts the processes that are down.
func (s *Sim) heal() {
	s.tracef("healing begins")
	s.phase = healing
	s.recoveryStart = s.now
	s.markActivity()
	s.keepTimeRunning()

	for _, c := range s.controllers {
		c.armedFaults = nil
		c.resume()
		s.after(s.upTo(time.Second), c.start)
	}

	for _, n := range s.nodes {
		n.nodeFaults = noNodeFaults()
		if repaired := n.repairDirs(); repaired {
			n.stop()
		}
		s.after(s.upTo(10*time.Second), n.start)
	}

	if s.hasZnode(znode.ReassignPartitionsPath) {
		// If this znode was overwritten, the controller ignores it until its next term.
		s.after(60*time.Second, func() { s.deleteRecursive(znode.ReassignPartitionsPath) })
	}
}

// keepTimeRunning makes sure that virtual time goes on even if nothing else happens.
func (s *Sim) keepTimeRunning() { s.after(5*time.Second, s.keepTimeRunning) }

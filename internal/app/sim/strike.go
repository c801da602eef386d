package sim

import (
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
)

// injectFault lets one of the seed's faults happen, and schedules the next.
func (s *Sim) injectFault() {
	if s.phase != injectingFaults {
		return
	}
	s.after(s.around(s.plan.faultInterval), s.injectFault)
	if len(s.plan.faults) == 0 {
		return
	}
	f := s.plan.faults[s.rng.IntN(len(s.plan.faults))]
	c := s.controllers[s.rng.IntN(len(s.controllers))]
	n := s.nodes[s.rng.IntN(len(s.nodes))]
	if active := s.operator.pickController(); s.percent(50) {
		c = active
	}
	if s.strikeController(f, c) || s.strikeBroker(f, n, c) || s.strikeZnodes(f) {
		s.stats.countFault(f)
		s.tracef("fault: %s", f)
	}
}

// strikeController returns true if the fault has happened. Some faults wait for a write;
// they are counted when they strike.
func (s *Sim) strikeController(f Fault, c *controller) bool {
	if !c.running() {
		return false
	}
	switch f {
	case SessionExpiry:
		c.zk.expire()
	case MidCallExpiry, MidCallCrash, LostBefore, LostAfter:
		if len(c.armedFaults) < 3 {
			c.armedFaults = append(c.armedFaults, f)
		}
		return false
	case ConnectionLost:
		c.zk.interrupt(s.upTo(s.plan.sessionTimeout + s.plan.sessionTimeout/4))
	case ControllerPause:
		c.pause(s.upTo(2 * s.plan.sessionTimeout))
	case ControllerCrash:
		c.crash()
		s.after(s.upTo(10*second), c.start)
	default:
		return false
	}
	return true
}

// triggerArmedFault is called just before and just after the server executes a request. If the
// request is a write, it triggers the first armed fault that is due at this point. It reports
// whether there was one, in which case the connection has broken.
func (c *controller) triggerArmedFault(call *zkCall, request *zkRequest) bool {
	if len(c.armedFaults) == 0 || !call.call.Ops[request.first].Kind.Writes() || c.held != nil {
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
		c.s.after(c.s.upTo(10*second), c.start)
	case LostBefore, LostAfter:
		c.zk.interrupt(c.s.upTo(second))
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

func (s *Sim) strikeBroker(f Fault, n *node, c *controller) bool {
	switch f {
	case BrokerCrash:
		if !n.running() {
			return false
		}
		n.die(s.upTo(s.plan.sessionTimeout))
		s.after(s.upTo(30*second), n.start)
	case BrokerBounce:
		if !n.running() {
			return false
		}
		n.die(s.upTo(s.plan.latency))
		s.after(s.upTo(2*s.plan.latency), n.start)
	case BrokerShutdown:
		if !n.serving() || n.shuttingDown {
			return false
		}
		n.shutDown(func() { s.after(s.upTo(10*second), n.start) })
	case LogDirFailure:
		if !n.failDir() {
			return false
		}
		s.after(s.upTo(60*second), func() {
			if s.phase == injectingFaults && n.repairDirs() {
				n.stop()
				s.after(s.upTo(second), n.start)
			}
		})
	case SilentBroker:
		n.silentUntil = s.now + s.upTo(40*second)
	case SlowBroker:
		n.maxExtraDelay = s.upTo(2 * second)
		s.after(s.upTo(20*second), func() { n.maxExtraDelay = 0 })
	case BrokerReset:
		n.resetPercent = 5 + s.rng.IntN(40)
		s.after(s.upTo(20*second), func() { n.resetPercent = 0 })
		return false // each lost request is counted on its own
	case BrokerZooKeeperCut:
		if n.cutFromZooKeeper {
			return false
		}
		n.cutFromZooKeeper = true
		s.after(s.plan.sessionTimeout, func() {
			if n.cutFromZooKeeper {
				n.expire()
			}
		})
		s.after(s.upTo(2*s.plan.sessionTimeout), func() { n.cutFromZooKeeper = false })
	case BrokerControlCut:
		n.cutFromController[c.id] = true
		s.after(s.upTo(30*second), func() { delete(n.cutFromController, c.id) })
	default:
		return false
	}
	return true
}

func (s *Sim) strikeZnodes(f Fault) bool {
	switch f {
	case RoleTaken:
		return s.apply(server.Delete(model.ControllerPath, -1)) == server.OK
	case OutsideWrite:
		return s.operator.overwrite()
	case HalfDeletion:
		return s.operator.halfDelete()
	}
	return false
}

// heal ends all faults and restarts what is down.
func (s *Sim) heal() {
	s.tracef("healing begins")
	s.phase = healing
	s.recoveryStart = s.now
	s.markActivity()
	s.tick()
	for _, c := range s.controllers {
		c.armedFaults = nil
		c.resume()
		s.after(s.upTo(second), c.start)
	}
	for _, n := range s.nodes {
		n.cutFromZooKeeper, n.silentUntil, n.maxExtraDelay, n.resetPercent = false, 0, 0, 0
		clear(n.cutFromController)
		if n.repairDirs() && n.running() {
			n.stop()
		}
		s.after(s.upTo(10*second), n.start)
	}
	if s.hasZnode(model.ReassignPartitionsPath) {
		// If this znode was overwritten, the controller ignores it until its next term.
		s.after(60*second, func() { s.deleteRecursive(model.ReassignPartitionsPath) })
	}
}

// tick makes sure that virtual time goes on even if nothing else happens.
func (s *Sim) tick() { s.after(5*second, s.tick) }

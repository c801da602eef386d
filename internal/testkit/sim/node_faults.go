package sim

import (
	"time"

	"kstate/model/znode"
)

// nodeFaults holds the injected faults that a simulated broker suffers for a while.
type nodeFaults struct {
	cutFromController map[int32]bool // the controllers that it can't reach, nor they it
	cutFromZooKeeper  bool
	silentUntil       time.Duration // it sends no responses until this virtual time
	maxExtraDelay     time.Duration // added at random to the handling of each request
	resetPercent      int           // the chance that the connection breaks under a message
}

func noNodeFaults() nodeFaults { return nodeFaults{cutFromController: map[int32]bool{}} }

// injectIntoBroker injects a fault into n, schedules its end and reports whether it has taken effect.
// It ignores faults that aren't a broker's. Only BrokerControlCut involves c.
func (s *Sim) injectIntoBroker(fault Fault, n *node, c *controller) bool {
	switch fault {
	case BrokerCrash:
		if !n.running() {
			return false
		}
		n.die(s.upTo(s.plan.sessionTimeout))
		s.after(s.upTo(30*time.Second), n.start)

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
		n.shutDown(func() { s.after(s.upTo(10*time.Second), n.start) })

	case LogDirFailure:
		if !n.failDir() {
			return false
		}
		s.after(s.upTo(60*time.Second), func() { s.repairAndRestart(n) })

	case SilentBroker:
		n.silentUntil = s.now + s.upTo(40*time.Second)

	case SlowBroker:
		n.maxExtraDelay = s.upTo(2 * time.Second)
		s.after(s.upTo(20*time.Second), func() { n.maxExtraDelay = 0 })

	case BrokerReset:
		n.resetPercent = 5 + s.rng.IntN(40)
		s.after(s.upTo(20*time.Second), func() { n.resetPercent = 0 })
		return false // rollReset counts each reset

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
		s.after(s.upTo(30*time.Second), func() { delete(n.cutFromController, c.id) })

	default:
		return false
	}
	return true
}

// repairAndRestart ends a broker's log directory failures, unless heal has taken care of them.
func (s *Sim) repairAndRestart(n *node) {
	if s.phase != injectingFaults {
		return
	}
	if repaired := n.repairDirs(); repaired {
		n.stop()
		s.after(s.upTo(time.Second), n.start)
	}
}

// failDir makes a random log directory fail, and reports whether one could. The broker dies if it
// was the last good one.
func (n *node) failDir() bool {
	var good []string
	for _, dir := range n.disk.Dirs() {
		if !dir.Failed {
			good = append(good, dir.Path)
		}
	}
	if !n.serving() || len(good) == 0 {
		return false
	}

	path := pick(n.s.rng, good)
	n.s.tracef("broker %d: log directory %s fails", n.id, path)
	if _, fatal := n.replicas.FailDir(path); fatal {
		n.die(n.s.upTo(n.s.plan.sessionTimeout))
		return true
	}
	n.afterIfAlive(n.s.latency(), func() { n.notifyController(znode.LogDirEventPath(""), znode.EncodeLogDirEvent(n.id)) })
	return true
}

// repairDirs repairs the failed log directories, and reports whether there were any. The broker
// uses them again after a restart.
func (n *node) repairDirs() (repaired bool) {
	for _, dir := range n.disk.Dirs() {
		if dir.Failed {
			n.disk.Repair(dir.Path)
			repaired = true
		}
	}
	return repaired
}

// handlingTime returns a random time that the broker needs for a request.
func (n *node) handlingTime() time.Duration {
	return n.s.upTo(time.Millisecond) + n.s.upTo(n.maxExtraDelay)
}

// rollReset decides at random whether a connection to the broker breaks now. If so, it counts the
// fault and returns true.
func (n *node) rollReset() bool {
	if n.resetPercent == 0 || !n.s.chance(n.resetPercent) {
		return false
	}
	n.s.stats.countFault(BrokerReset)
	return true
}

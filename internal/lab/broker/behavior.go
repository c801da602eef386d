package broker

import "kstate/model/command"

// Behavior describes the ways in which a simulated broker misbehaves. The zero value is a healthy broker.
type Behavior struct {
	// Mode is one of command.Behaviors. A silent broker executes the controller's requests, but holds
	// back the responses until its mode changes. A frozen broker doesn't execute them until then.
	Mode command.Behavior

	// ControllerCut blocks all traffic between the broker and the controller. Clients are still served.
	ControllerCut bool

	// ZooKeeperCut drops the connection to ZooKeeper and prevents new ones. The session lasts until
	// ZooKeeper expires it.
	ZooKeeperCut bool

	// DiskFilled is the percentage of each disk that other files take.
	DiskFilled int

	// DiskBytes is the size of each disk, or 0 for 200 GB. The broker reports it, but writes on when it is full.
	DiskBytes int64
}

// Behavior returns the value last passed to SetBehavior.
func (b *Broker) Behavior() (behavior Behavior) {
	b.cluster.withLock(func() { behavior = b.behavior })
	return behavior
}

// SetBehavior replaces the broker's behaviour. The new value persists across restarts.
func (b *Broker) SetBehavior(behavior Behavior) {
	b.cluster.update(func() {
		wasMisadvertised := b.behavior.Mode == command.Misadvertised
		isMisadvertised := behavior.Mode == command.Misadvertised
		b.behavior = behavior

		if isMisadvertised != wasMisadvertised && b.process != nil {
			b.cluster.spawn(b.process.readvertise)
		}
		b.applyBehavior()
	})
}

// CutFromLeader stops the broker from fetching from the given leader, or lets it fetch again if cut
// is false. The setting persists across restarts.
func (b *Broker) CutFromLeader(leader int32, cut bool) {
	b.cluster.update(func() {
		b.cutFrom[leader] = cut
		b.applyBehavior()
	})
}

// applyBehavior closes the connections that the broker's new behaviour forbids, and releases the
// work that its old behaviour held up. The caller must hold the lock.
func (b *Broker) applyBehavior() {
	proc := b.process
	if proc == nil {
		return
	}

	if proc.session != nil {
		proc.session.dialer.setCut(b.behavior.ZooKeeperCut)
	}
	for c := range proc.sockets.accepted {
		cut := b.behavior.ControllerCut && c.usedByController
		if cut || b.behavior.Mode == command.Refusing {
			c.conn.Close()
		}
	}

	if b.behavior.Mode != command.Silent {
		for _, release := range proc.blocked.heldResponses {
			close(release)
		}
		proc.blocked.heldResponses = nil
	}
	if b.behavior.Mode != command.Frozen {
		proc.thaw()
	}

	if b.behavior.ControllerCut {
		for c := range proc.sockets.toController {
			c.Close()
		}
	}
	proc.touchAll()
}

// thaw resumes the requests and tasks that have been waiting while the broker was frozen, if any.
func (proc *process) thaw() {
	if proc.blocked.thawed != nil {
		close(proc.blocked.thawed)
		proc.blocked.thawed = nil
	}

	tasks := proc.blocked.deferredTasks
	proc.blocked.deferredTasks = nil
	for _, f := range tasks {
		f()
	}
}

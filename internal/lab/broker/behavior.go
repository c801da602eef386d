package broker

import "kstate/model"

// Behavior describes the ways in which a simulated broker misbehaves. The zero value is a healthy broker.
type Behavior struct {
	// Mode is one of model.Behaviors. A silent broker carries out the controller's
	// requests and holds the answers back until it is silent no more. A frozen one
	// carries them out only then.
	Mode model.Behavior
	// ControllerCut: nothing passes between broker and controller. Clients are
	// still served.
	ControllerCut bool
	// ZooKeeperCut: the connection to ZooKeeper is dropped and no new one can be
	// made. The session lives until ZooKeeper ends it.
	ZooKeeperCut bool
	// DiskFilled is the percentage of each disk that other files take.
	DiskFilled int
}

// Behavior returns the value last passed to SetBehavior.
func (b *Broker) Behavior() (x Behavior) {
	b.cluster.withLock(func() { x = b.behavior })
	return x
}

// SetBehavior replaces the broker's behaviour. The new value persists across restarts.
func (b *Broker) SetBehavior(x Behavior) {
	b.cluster.update(func() {
		moved := (x.Mode == model.Misadvertised) != (b.behavior.Mode == model.Misadvertised)
		if b.behavior = x; moved && b.process != nil {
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

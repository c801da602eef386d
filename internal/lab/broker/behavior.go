package broker

import "kstate/model"

// Behavior is what a broker does wrong. The zero value behaves well.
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

// Behavior returns what was last set.
func (b *Broker) Behavior() (x Behavior) {
	b.c.look(func() { x = b.behavior })
	return x
}

// SetBehavior replaces the behavior, which survives restarts.
func (b *Broker) SetBehavior(x Behavior) {
	b.c.do(func() {
		moved := (x.Mode == model.Misadvertised) != (b.behavior.Mode == model.Misadvertised)
		if b.behavior = x; moved && b.run != nil {
			b.c.spawn(b.run.readvertise)
		}
		b.behaviorChanged()
	})
}

// CutFromLeader keeps the broker from fetching from one other broker, or lets it again. That survives restarts.
func (b *Broker) CutFromLeader(leader int32, cut bool) {
	b.c.do(func() {
		b.cutFrom[leader] = cut
		b.behaviorChanged()
	})
}

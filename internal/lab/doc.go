// Package lab provides kstate's built-in cluster, which consists of an embedded ZooKeeper,
// simulated brokers and a few topics. It doesn't include a controller. Start creates a Lab, and
// Lab.Operate carries out operator commands such as killing a broker or creating a topic. If
// Options.Host is set, the lab runs in a chroot on an external ZooKeeper instead.
//
// So that it can't share the controller's bugs, the lab imports neither the engine nor
// kstate/internal/kafka/wire.
//
// The caller must close a Lab. Until then, its brokers and ZooKeeper listen on loopback ports.
package lab

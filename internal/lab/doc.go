// Package lab is the cluster that kstate brings along: an embedded ZooKeeper, simulated
// brokers and some topics. Operate changes it as an operator would: it kills a broker,
// creates a topic, and so on. The controller itself is not part of it. With a Host, it runs in
// a chroot of another ZooKeeper.
//
// The lab must not repeat the controller's mistakes, so it imports neither the engine nor
// kstate/internal/kafka/wire.
//
// Duties of the caller: Close a Lab. Its brokers and its ZooKeeper listen on loopback
// ports until then.
package lab

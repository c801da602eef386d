// Package sim simulates a whole cluster in one goroutine, with virtual time and a random
// seed. Two or three controllers (engines) compete for the role. There are a ZooKeeper
// (server.Store, called directly), brokers (broker.Replicas, which get real request
// frames), a network that delays and loses messages, operators, and many kinds of faults.
// After a while all faults end. Then the cluster must come to rest, in good order.
//
// The same seed always gives exactly the same trace, on any machine and under any load:
// there is no wall clock and no goroutine, and the order of map iteration never matters.
// The seed also decides what kind of cluster it is, and which faults can happen. Each
// seed uses only some of the faults, because a few at a time lead to deeper states than
// all at once (swarm testing).
//
// After each step of a controller, invariants.Checker checks it. After each ZooKeeper
// transaction and each request to a broker, watch.go checks invariants of the whole
// cluster. When all faults have ended, liveness.go checks that everything recovers. Kafka
// itself has some dead ends, from which it does not recover. These are recognized one by
// one, by name, and counted instead of reported as failures. docs/dev/sim.md lists all of
// this.
//
// It is not a lab: it opens no ports, and nobody can connect. It tests the engine, the
// encoding of requests, and the tree of the embedded ZooKeeper. It does not test sockets,
// zkwatch, or how zkserver expires sessions: here, the simulation decides when a session
// ends.
//
// Duties of the caller:
//   - Use a Sim from one goroutine at a time, and Close it.
//   - Sweep runs many seeds in parallel, because they are independent.
package sim

// Package sim runs a deterministic simulation of a whole cluster in one goroutine, using virtual
// time and a random seed. Two or three engines compete to be the controller. The cluster also has a
// ZooKeeper (a server.Store, called directly), brokers (broker.Replicas, which receive real request
// frames), operators and a network that delays and loses messages. Many kinds of faults are
// injected for a while. Once they stop, the cluster must settle into a healthy state.
//
// A seed always produces exactly the same trace, on any machine and under any load, because the simulation
// doesn't depend on the wall clock, goroutine scheduling or map iteration order. The seed also determines the
// cluster's shape and which faults can occur. Each seed enables only some of the faults, because a few at a
// time reach deeper states than all of them together (swarm testing).
//
// An invariants.Checker checks each controller after every step. A monitor checks
// cluster-wide invariants after every ZooKeeper transaction and broker request, and liveness.go
// checks that the cluster recovers once the faults have stopped. Kafka itself can't recover from a
// few known states. Each of these is recognized by name and counted instead of being reported as a
// failure. See docs/dev/sim.md for the full lists.
//
// Unlike a lab, a simulation opens no ports and accepts no clients. It tests the engine, request
// encoding and the embedded ZooKeeper's data tree. It doesn't test sockets, zkwatch or the embedded
// server's session expiry, because the simulation itself decides when a session ends.
//
// A Sim is not safe for concurrent use and must be closed. Seeds are independent of each other, so
// Sweep runs many in parallel.
package sim

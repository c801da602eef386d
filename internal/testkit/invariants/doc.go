// Package invariants checks the properties that must always hold for Kafka's controller. A Checker
// examines an engine's steps, its in-memory state and the znodes. Each violation is reported with
// its invariant's number. See docs/dev/kafka-map.md for where Kafka itself breaks the invariants
// and which ones only tests check.
//
// The package is used only by tests and the simulator. It may import model and engine.
//
// Callers must call Checker.CheckStep after each step and Checker.Fault after each fault. A fault is a
// ZooKeeper error that isn't retried, or the deletion of a partition state znode by another
// process. Some invariants hold only until the first fault.
package invariants

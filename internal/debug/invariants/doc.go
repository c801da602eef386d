// Package invariants checks what must be true for Kafka's controller at all times. It
// looks at the steps of an engine, at its memory and at the znodes. The invariants have
// numbers; docs/dev/kafka-map.md says where Kafka itself breaks them, and which only tests check.
//
// Only tests and the simulation use it. It may import model and engine.
//
// Duties of the caller:
//   - Call Checker.Took after each step, and Checker.Fault after each fault: a ZooKeeper
//     error that is not retried, or a state znode that somebody else has deleted. Some
//     invariants are true only until the first fault.
package invariants

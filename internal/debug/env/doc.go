// Package env connects a controller to the outside world. Its main type, Live, performs the
// controller's steps using ZooKeeper (through kstate/zkwatch), brokers and clients (through
// kstate/internal/kafka/wire), a clock for timers, and random numbers for topic IDs. The lab uses
// it too, with simulated brokers at the other end.
//
// The package makes no controller decisions and doesn't run an engine.
//
// Callers must follow these rules:
//   - Call Perform from a single goroutine for ZooKeeper calls, and from a single goroutine for all
//     other steps.
//   - Don't block in Options.OnInput.
//   - Call EventEnded after each event. It makes the event's changes visible to clients' metadata
//     requests and, after an Expire event, allows the next ZooKeeper session to start.
package env

// Package env connects a controller to the real world: to ZooKeeper by kstate/zkwatch, to
// brokers and clients by kstate/internal/kafka/wire, to a clock for alarms and to random numbers
// for topic ids. The lab uses it too, with simulated brokers at the other end.
//
// It decides nothing, and has no engine.
//
// Duties of the caller:
//   - Call Perform from one goroutine for calls, and from one for all other steps.
//   - Options.OnInput must not block.
//   - Call EventEnded after each event: clients' metadata requests see what it
//     changed, and after an Expire the next ZooKeeper session waits for it.
package env

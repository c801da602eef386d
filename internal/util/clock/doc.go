// Package clock provides the clock for kstate's simulated cluster, the lab. The clock follows wall
// time while the lab is waiting and almost stops while the lab is working or the process is
// suspended. A large cluster or a busy machine therefore doesn't cause timeouts that would change a
// run's result. The clock doesn't control goroutine scheduling, so the order of events can still
// vary between runs.
//
// Queries to real brokers also use a [Clock], so that a pause in this process isn't mistaken for an
// unresponsive broker. A nil *Clock uses wall time.
//
// Callers must follow these rules:
//   - Measure all of a lab's timeouts and delays with the same Clock.
//   - Wrap any work that grows with the cluster's size in [Clock.Work]. End the work before waiting
//     for anything that depends on time passing.
//   - Don't display or store the clock's times, because they lag behind wall time.
package clock

// Package clock provides the lab's clock. It follows the wall clock while the lab is waiting, and almost
// stops while the lab is working or the process is suspended. A large cluster or a busy machine therefore
// doesn't cause timeouts that would change a run's result. The clock doesn't control goroutine scheduling,
// so the order of events can still vary between runs.
//
// Queries to real brokers use a Clock too, so that a stall of this process is not taken for a silent broker.
// A nil *Clock is the wall clock.
//
// Duties of the caller:
//   - Measure every timeout and delay of a lab with its one Clock.
//   - Declare as Work whatever takes longer in a larger cluster. End it before waiting for something
//     that only time brings about.
//   - Don't show or store its times: they fall behind those of the wall.
package clock

// Package clock has the time of a lab. It passes as on the wall while the lab waits, and hardly at all
// while it works or its process is stopped. So what happens in a lab, and in which order, depends neither
// on the size of the cluster nor on how busy the machine is.
//
// Queries to real brokers use one too, so that a stall of this process is not taken for a silent broker.
// A nil *Clock is the wall clock.
//
// Duties of the caller:
//   - Measure every timeout and delay of a lab with its one Clock.
//   - Declare as Work whatever takes longer in a larger cluster. End it before waiting for something
//     that only time brings about.
//   - Don't show or store its times: they fall behind those of the wall.
package clock

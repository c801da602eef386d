// Package clock has the time of a lab. It passes as on the wall while the lab waits, and hardly at all
// while it works or its process is stopped. So what happens in a lab, and in which order, depends neither
// on the size of the cluster nor on how busy the machine is.
//
// A nil *Clock is the wall clock. Code that also serves real clusters needs no second path.
//
// Duties of the caller:
//   - Measure every timeout and delay of a lab with its one Clock.
//   - Declare as Work whatever takes longer in a larger cluster. End it before waiting for something
//     that only time brings about.
//   - Don't show or store its times: they fall behind those of the wall.
package clock

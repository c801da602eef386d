// Package progress lets long work say how far it has come, without knowing who looks.
//
// The work calls Begin with its context, counts with Set or Add, and must End the task. Whoever wants to
// show it puts a Board into the context. Without one, all of this does nothing.
package progress

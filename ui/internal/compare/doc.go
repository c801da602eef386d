// Package compare lists the differences between a simulated copy of a cluster and the current state
// of its original, most important first. It doesn't draw anything itself.
package compare

// Package property checks properties with random cases that are always the same, so that a failure
// comes from the last change. -rapid.seed N tries others.
//
// Only tests use it.
package property
